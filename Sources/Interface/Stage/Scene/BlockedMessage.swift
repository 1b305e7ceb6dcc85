import Engine
import Figures

/// A message that a partition or a cut has stopped, as the stage shows it: sliding up to the wall, or resting
/// against it. A value rests against a crashed node in the same way.
///
/// The engine loses such a message the moment that it's sent, so all of this is read from the trace. Every
/// value slides, but not its retries. Of the other messages, only a link's first loss to each fault does.
package struct BlockedMessage: Sendable {
  /// How much of the recent past is searched, so that a long outage can't slow down a frame.
  private static let maxRecords = 2_000
  private static let maxLosses = 128

  let loss: Loss

  /// The value that it carried, if any.
  var chip: Chip? { cargo?.chip }
  let cargo: Cargo?

  /// When it reaches the wall: one usual delay after it was sent, or at once if it doesn't slide.
  package let arrival: Instant

  /// Whether it's a value that its receiver lacks, and so stays at the wall.
  let stays: Bool

  /// Returns how far it has come toward the wall, from 0 to 1.
  func progress(at time: Instant) -> Double {
    time >= arrival ? 1 : max(0, (time - loss.time) / (arrival - loss.time))
  }

  /// Returns the messages that are sliding now, and the latest value on each link if it stays. Some may
  /// belong to a fault that has been repaired, so check `Loss.isCurrent(in:)` before drawing one.
  package static func all(in world: any WorldView, captions: MessageCaptions) -> [BlockedMessage] {
    let mayMeetCrash = captions.cargo != nil && world.roster.ids.contains { world.condition(of: $0) == .down }
    guard !world.hasDefaultLinks || mayMeetCrash, let source = world as? any MessageSource else { return [] }
    let records = world.losses(since: .zero, inLast: maxRecords)
    guard !records.isEmpty else { return [] }
    let search = Search(world: world, source: source, captions: captions, faults: world.latestFaults)
    return search.messages(among: records)
  }

  /// Finds the blocked messages among a run's latest losses.
  private struct Search {
    /// A loss in the trace, and the value that went with it.
    private typealias Record = (index: Int, time: Instant, name: MessageName, cargo: Cargo?)

    /// The messages of one kind that a link lost at the same instant.
    private struct Burst: Hashable {
      let time: Instant
      let link: Direction
      let kind: String
    }

    /// How many of the latest losses can slide. On a link that busy, the first one has long since arrived.
    private static let maxSliding = 32

    let world: any WorldView
    let source: any MessageSource
    let captions: MessageCaptions
    let faults: [(traceIndex: Int, fault: Fault)]

    /// - Parameter indices: The records of the losses, newest first.
    func messages(among indices: [Int]) -> [BlockedMessage] {
      // Without values, there's nothing to look for once the latest loss has had time to reach the wall.
      guard captions.cargo != nil || indices.prefix(Self.maxSliding).contains(where: isWithinDelay) else {
        return []
      }
      var links: [(link: Direction, records: [Record])] = []
      for record in records(among: indices).reversed() {
        let link = Direction(of: record.name)
        if let index = links.firstIndex(where: { $0.link == link }) {
          links[index].records.append(record)
        } else {
          links.append((link, [record]))
        }
      }
      return links.flatMap { messages(onLink: $0.records) }
    }

    /// Reads the latest losses, newest first. A node that's cut off may retry hundreds of queries at once, so
    /// one stands for them all, or they would push the values out of sight.
    private func records(among indices: [Int]) -> [Record] {
      var records: [Record] = []
      var bursts: Set<Burst> = []
      for index in indices where records.count < maxLosses {
        let event = world.traceEvent(index)
        guard let name = event.message else { continue }
        let burst = Burst(time: event.time, link: Direction(of: name), kind: name.kind)
        if bursts.contains(burst) { continue }
        let record: Record = (index, event.time, name, cargo(ofLoss: index))
        records.append(record)
        if record.cargo == nil { bursts.insert(burst) }
      }
      return records
    }

    /// - Parameter records: One link's losses, oldest first.
    private func messages(onLink records: [Record]) -> [BlockedMessage] {
      guard let last = records.last, let latest = blockedLoss(at: last.index) else { return [] }
      let start = faults.last { latest.isCaused(by: $0.fault) }?.traceIndex ?? 0
      let records = records.filter { $0.index > start }
      var messages: [BlockedMessage?] = []
      if let first = records.first, first.cargo == nil, !latest.isAtCrashedNode {
        messages.append(message(for: first, stays: false))
      }
      let newest = records.compactMap(\.cargo?.operation).max()
      var operations: Set<Int> = []
      for record in records {
        guard let cargo = record.cargo, operations.insert(cargo.operation).inserted else { continue }
        messages.append(message(for: record, stays: cargo.operation == newest && cargo.isAwaited))
      }
      return messages.compactMap(\.self)
    }

    private func cargo(ofLoss index: Int) -> Cargo? {
      guard let cargo = captions.cargo, let send = source.send(ofRecord: index) else { return nil }
      return source.message(ofRecord: send).flatMap(cargo)
    }

    /// Returns nil if the message is no longer on the stage, or something other than a wall stopped it.
    private func message(for record: Record, stays: Bool) -> BlockedMessage? {
      // One that was already in flight when the fault came has made its own way to the wall.
      let isFresh = isWithinDelay(record.index) && source.send(ofRecord: record.index) == record.index - 1
      guard isFresh || stays, let loss = blockedLoss(at: record.index) else { return nil }
      // So has any that a crashed node stopped, since the engine loses those as they arrive.
      let slides = isFresh && !loss.isAtCrashedNode
      guard slides || stays else { return nil }
      let arrival = slides ? loss.time + usualDelay(of: loss.link) : loss.time
      return BlockedMessage(loss: loss, cargo: record.cargo, arrival: arrival, stays: stays)
    }

    private func blockedLoss(at index: Int) -> Loss? {
      let entry = world.traceView(index)
      guard let name = world.traceEvent(index).message, let reason = entry.lossReason,
        [.partition, .cut, .messageKindCut, .receiverDown].contains(reason)
      else { return nil }
      return Loss(message: name, time: entry.time, reason: reason)
    }

    private func isWithinDelay(_ index: Int) -> Bool {
      let event = world.traceEvent(index)
      return event.message.map { world.now < event.time + usualDelay(of: Direction(of: $0)) } == true
    }

    private func usualDelay(of link: Direction) -> Duration {
      .microseconds(world.link(from: link.from, to: link.to).defaultDelay.typical)
    }
  }
}
