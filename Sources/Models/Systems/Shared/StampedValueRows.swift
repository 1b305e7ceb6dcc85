import Engine
import Figures

/// The replicas that have answered a request so far.
struct QuorumProgress: Sendable {
  let callNumber: Int
  let isWrite: Bool
  let coordinator: NodeID
  let members: [NodeID]
  let isComplete: Bool
}

/// The quorums of the latest read and the latest write.
struct LatestQuorums: Sendable {
  private(set) var read: QuorumProgress?
  private(set) var write: QuorumProgress?

  init() {}

  /// Keeps the latest read and write from among several coordinators.
  init(merging others: [LatestQuorums]) {
    for progress in others.flatMap({ [$0.read, $0.write] }) { progress.map { record($0) } }
  }

  mutating func record(_ progress: QuorumProgress) {
    guard progress.callNumber >= (progress.isWrite ? write : read)?.callNumber ?? 0 else { return }
    if progress.isWrite { write = progress } else { read = progress }
  }

  /// Returns the write quorum and the read quorum for a diagram, given the sizes that they need.
  func columns(w: Int, r: Int) -> [ReplicaTable.Quorum] {
    [Self.column(write, name: "write", size: w), Self.column(read, name: "read", size: r)]
  }

  /// Names a quorum. The name goes on an outline around its members, so it has to say how many there are.
  private static func title(of progress: QuorumProgress?, name: String, size: Int) -> Caption {
    let letter = name.prefix(1).uppercased()
    let setting = "\(letter)=\(size)"
    let title = Caption("\(name) quorum \(setting)", or: "\(name) \(setting)", setting, state: .good)
    guard let progress else { return title.with(.muted) }
    let count = progress.members.count
    guard progress.isComplete else {
      let share = "\(count) of \(setting)"
      return Caption("\(name): \(share)", or: share, "\(letter) \(count)/\(size)", state: .waiting)
    }
    // The setting may have changed since the request completed.
    return count == size
      ? title : Caption("\(name) quorum of \(count)", or: "\(name): \(count)", name, state: .good)
  }

  private static func column(_ progress: QuorumProgress?, name: String, size: Int) -> ReplicaTable.Quorum {
    let answer: Caption =
      if let progress, !progress.isComplete {
        Caption("waiting", or: "wait")
      } else if name == "write" {
        Caption("stored it", or: "stored", "W")
      } else {
        Caption("answered", or: "read", "R")
      }
    return ReplicaTable.Quorum(
      title(of: progress, name: name, size: size),
      coordinator: progress?.coordinator, members: progress?.members ?? [], answer: answer)
  }

  /// Says which request is still waiting for its quorum, if any.
  func shortfall(w: Int, r: Int) -> Caption? {
    // A request that has enough answers may still be waiting for a particular one, such as the leader's.
    let waiting = [read, write].compactMap { $0 }.first {
      !$0.isComplete && $0.members.count < ($0.isWrite ? w : r)
    }
    guard let waiting else { return nil }
    let count = "\(waiting.members.count) of \(waiting.isWrite ? w : r)"
    return Caption(
      "The \(waiting.isWrite ? "write" : "read") is waiting for a quorum: \(count) so far",
      or: "No quorum yet",
      state: .waiting)
  }
}

/// Compares the disks of last-writer-wins replicas with the latest writes, for a diagram.
struct StampedValueRows<S: System> where S.Process.Disk == StampedDisk {
  /// A key, and the write that a replica needs in order to be up to date.
  private struct Column {
    let key: String
    let latestWrite: Operation?
    var isLost = false
  }

  @Boxed private var run: Simulation<S>

  /// Indexed by node.
  private let disks: [StampedDisk]

  /// Sorted by key.
  private let columns: [Column]
  private let focus: Int

  let chips: WriteChips

  init(_ run: Simulation<S>, recent: RecentRequests) {
    let disks = run.replicas.map { $0.disk ?? StampedDisk() }
    let lost = run.lostWrites
    let winners = disks.flatMap(\.values).reduce(into: [StampedValue]()) { $0.merge($1) }
    let keys = Set((recent.operations + lost).compactMap(\.key) + winners.map(\.key)).sorted()
    columns = keys.map { key in
      // The highest timestamp belongs to the latest write, unless that write lost to an older one or is gone.
      if let write = lost.last(where: { $0.key == key }) {
        return Column(key: key, latestWrite: write, isLost: true)
      }
      return Column(key: key, latestWrite: winners.first { $0.key == key }?.callNumber.map(run.operation))
    }
    focus = keys.firstIndex { $0 == recent.operations.last?.key } ?? 0
    chips = WriteChips(run, holdings: disks.map { $0.values.compactMap(WriteChips.Copy.init) })
    self.disks = disks
    self.run = run
  }

  /// Says how many of the first `replicaCount` nodes have the latest write to every key.
  func headline(replicaCount: Int) -> Headline {
    let count = disks.prefix(replicaCount).count { disk in columns.allSatisfy { isCurrent(disk, in: $0) } }
    return Headline(count, ofReplicas: replicaCount, "replicas up to date", in: run)
  }

  /// Returns a table with a row for each node and a column for each key.
  ///
  /// - Parameters:
  ///   - card: Returns a node's card.
  ///   - stampText: Formats a timestamp, to follow its value.
  func table(_ title: Caption, card: (NodeID) -> Card, stampText: (Stamp) -> String) -> ReplicaTable {
    let rows = disks.enumerated().map { index, disk in
      let cells = columns.map { column -> ReplicaTable.Cell? in
        let held = disk.value(of: column.key)
        guard let chip = WriteChips.Copy(held).map(chips.chip) else { return nil }
        let caption = Caption(chip.text + stampText(held.stamp), or: chip.text, state: .muted)
        return ReplicaTable.Cell(caption.showing(chip), isSettled: isCurrent(disk, in: column))
      }
      // The key that clients used last matters most.
      let missing = (columns[focus...] + columns[..<focus]).first { !isCurrent(disk, in: $0) }
      return ReplicaTable.Row(card(NodeID(index)), cells: cells, remark: missing.flatMap(remark))
    }
    let names = columns.isEmpty ? ["value"] : columns.map { Caption($0.key) }
    var table = ReplicaTable(title, columns: .named(names, focus: focus), rows: rows)
    table.namesLinks = false
    return table
  }

  /// Returns a system's captions, with chips for the messages that carry values.
  func addingChips(to captions: MessageCaptions = MessageCaptions()) -> MessageCaptions
  where S.Process.Message == ReplicaMessage {
    chips.adding(to: captions) { message in
      switch S.message(in: message) {
      case .store(let value), .response(let value, _): WriteChips.Copy(value)
      case .query, .stored, nil: nil
      }
    }
  }

  private func isCurrent(_ disk: StampedDisk, in column: Column) -> Bool {
    guard let latest = column.latestWrite else { return true }
    guard let held = disk.value(of: column.key).callNumber.map(run.operation) else { return false }
    // A later write with a lower timestamp doesn't count as lost until it's acknowledged.
    return held.input == latest.input || latest.returned.map { $0 < held.invoked } == true
  }

  private func remark(aboutMissing column: Column) -> Caption? {
    guard let write = column.latestWrite, let value = write.input?.unquotedText else { return nil }
    // Only missing an acknowledged write makes a copy stale.
    let word = write.isAcknowledged ? "stale" : "behind"
    // On its own, the word would seem to be about whichever value is next to it.
    let brief = columns.count > 1 ? "\(column.key) \(word)" : word
    let state: State = if column.isLost { .bad } else if write.isAcknowledged { .waiting } else { .muted }
    return Caption("◄ \(brief)", or: brief, state: state)
      .spoken(as: "\(word): doesn't have \(value)")
  }
}

extension Headline {
  /// Creates a headline that counts some of the first `total` nodes by what's on their disks. A disk says
  /// nothing about whether its node can answer, so the detail counts the nodes that are down.
  init(_ count: Int, ofReplicas total: Int, _ label: String, in world: some World) {
    let downCount = (0..<total).count { world.condition(of: NodeID($0)) == .down }
    let state: State = if downCount == total { .bad } else if count < total { .waiting } else { .normal }
    self.init(
      .part(count, of: total), label, detail: downCount == 0 ? "" : "\(downCount) down", state: state)
  }
}

extension MessageCaptions {
  /// Labels each message between replicas with where it's headed.
  ///
  /// - Parameter noun: Returns what to call a message that carries a write, or nil for any other.
  static func namingReceivers(in roster: Roster, noun: @escaping @Sendable (MessageSnapshot) -> String?)
    -> MessageCaptions
  {
    MessageCaptions { view in
      let name = view.name
      guard !roster.isClient(name.from), !roster.isClient(name.to) else { return nil }
      let receiver = roster.name(name.to)
      guard let noun = noun(view) else { return Caption("\(name.kind) to \(receiver)", or: name.kind) }
      return Caption("\(noun) on its way to \(receiver)", or: "\(noun) to \(receiver)", noun)
    }
  }
}

extension WriteChips.Copy {
  /// Returns nil for a key that was never written.
  init?(_ stamped: StampedValue) {
    guard let value = stamped.value else { return nil }
    self.init(key: stamped.key, value: value, write: stamped.callNumber)
  }
}
