import Engine
import Figures

/// Shows the written values of a Raft cluster as chips: on the cards, in the logs and in the messages.
struct RaftValues<S: RaftSystem> {
  /// A write in a log, and its index there.
  private typealias Holding = (copy: WriteChips.Copy, index: Int)

  /// How many of a log's last entries are searched for writes, and how many writes are enough.
  private static var lookback: (entries: Int, writes: Int) { (64, 4) }

  @Boxed private var run: Simulation<S>
  private let commits: RaftCommits<S.Request>

  /// Each server's latest writes, newest first.
  private let holdings: [[Holding]]
  let chips: WriteChips

  init(_ run: Simulation<S>) {
    self.run = run
    commits = run.commits
    holdings = run.replicas.map { Self.latestWrites(in: $0.disk?.log ?? RaftLog()) }
    chips = WriteChips(run, holdings: holdings.map { $0.map(\.copy) })
  }

  private static func latestWrites(in log: RaftLog<S.Request>) -> [Holding] {
    var writes: [Holding] = []
    for index in (log.compactedCount + 1..<log.count + 1).suffix(lookback.entries).reversed() {
      if let copy = WriteChips.Copy(log[index]) { writes.append((copy, index)) }
      if writes.count == lookback.writes { break }
    }
    // A snapshot doesn't say which of its values is the newest, unless it has only one.
    guard writes.isEmpty, log.snapshot.state.values.count == 1 else { return writes }
    return log.snapshot.state.values.map { (WriteChips.Copy(key: $0, value: $1, write: nil), 0) }
  }

  // MARK: Cards

  /// Returns a cluster with each server's newest value on its card, and each client's on its own.
  func showing(on cluster: Cluster) -> Cluster {
    var cluster = cluster
    for server in run.replicas.compactMap(\.process?.raft) {
      show(valueOf: server, on: &cluster.nodes[server.id.index].card)
    }
    cluster.clients = cluster.clients.map { Cluster.Member(chips.card(of: $0.card.node)) }
    return cluster
  }

  private func show(valueOf server: RaftServer<S.Process>, on card: inout Card) {
    // Hues are for the values.
    card.tag = card.tag?.with(.normal)
    guard let shown = values(on: server, committedCount: commits.count(in: server.disk.log)),
      let known = values(on: server, committedCount: server.commitIndex)
    else { return }
    let role = card.lines[0].caption
    func line(state: State, _ caption: ([Chip]) -> Caption) -> Card.Line {
      var line = Card.Line(caption(shown).with(state))
      line.ownCaption = caption(known).with(state)
      line.mayTouchBorders = true
      return line
    }
    if server.role == .leader, !server.hasJustWon {
      let leader = Chip.leader("LEADER")
      card.lines[0] = line(state: .strong) {
        Caption(chips: [[leader] + $0, [leader, $0[0]], [leader]])
      }
    } else if server.role == .follower, server.mayCampaign,
      server.leader != nil || server.disk.votedFor == nil
    {
      card.lines[0] = line(state: .normal) { values in
        let caption = Caption(shortening: [values], or: values.suffix(1).map { $0.shortened(to: 6) })
        return caption.spoken(as: "\(role.spokenText), has \(caption.spokenText)")
      }
    } else {
      // During an election, the votes come first.
      if card.lines.last?.caption.state == .muted { card.lines.removeLast() }
      card.lines.append(line(state: .muted) { Caption(shortening: [$0]) })
    }
  }

  /// Returns a server's newest value and the one that it has just erased, or nil if it has neither.
  private func values(on server: RaftServer<S.Process>, committedCount: Int) -> [Chip]? {
    let newest = holdings[server.id.index].first.map {
      chips.chip(for: $0.copy).with($0.index <= committedCount ? .settled : .pending)
    }
    let victim = commits.erasures.recent(on: server.id, in: run)
    let values = [newest, victim.map { chips.chip(for: $0.copy).with(.erased) }].compactMap(\.self)
    return values.isEmpty ? nil : values
  }

  // MARK: Logs

  /// Returns what a packed log shows for an entry, or nil if it's a change of membership.
  func caption(for entry: RaftEntry<S.Request>, isCommitted: Bool) -> Caption? {
    guard entry.membership == nil else { return nil }
    guard let copy = WriteChips.Copy(entry) else {
      return Caption(entry.command == nil ? "·" : "read", state: .muted)
    }
    return Caption(shortening: [[chips.chip(for: copy).with(isCommitted ? .settled : .pending)]])
  }

  /// Returns what a server has erased from the slots that follow its log.
  func erasedCells(of node: NodeID, length: Int, in window: Range<Int>) -> [ReplicaTable.Cell?] {
    commits.erasures.cells(after: length, on: node, in: window, chips: chips)
  }

  // MARK: Messages

  /// Returns captions in which a message with a write is its chip. A batch is the last of its writes.
  func adding(to captions: MessageCaptions) -> MessageCaptions {
    chips.adding(
      to: captions,
      copy: { view in
        switch S.message(in: view) {
        case .appendEntries(let batch): batch.entries.reversed().lazy.compactMap { WriteChips.Copy($0) }.first
        case .forward(let request, let call): WriteChips.Copy(request, serial: call.number)
        default: nil
        }
      })
  }
}

extension WriteChips.Copy {
  /// Returns nil unless the entry is a write.
  init?(_ entry: RaftEntry<some RaftRequest>) {
    guard let request = entry.command else { return nil }
    self.init(request, serial: entry.serial)
  }

  fileprivate init?(_ request: some RaftRequest, serial: Int?) {
    guard request.effect == .write, let key = request.key, let value = request.input else { return nil }
    self.init(key: key, value: value.unquotedText, write: serial)
  }
}
