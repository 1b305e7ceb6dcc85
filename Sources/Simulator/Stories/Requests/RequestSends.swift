import Engine
import Figures

/// The records that send, forward or answer each operation, in one stretch of a trace.
///
/// Requests that time out together have waited over much the same records, so they share one pass.
struct RequestSends: Sendable {
  private var records: Range<Int> = 0..<0
  private var sendsByOperation: [Int: [Int]] = [:]

  /// Returns those of an operation's that are among the records of its wait.
  static func all(
    of operation: Int, during wait: Range<Int>, in world: any World, _ source: any MessageSource
  )
    -> [Int]
  {
    RunMemo.consult("request sends", blank: RequestSends()) { index in
      index.cover(wait, in: world, source)
      return index.sendsByOperation[operation, default: []].filter(wait.contains)
    }
  }

  private mutating func cover(_ wait: Range<Int>, in world: any World, _ source: any MessageSource) {
    // Starting over once most of it is out of date keeps it small, and at worst doubles the work.
    let outdatedCount = wait.lowerBound - records.lowerBound
    if outdatedCount < 0 || outdatedCount > records.count / 4 * 3 {
      self = RequestSends(records: wait.lowerBound..<wait.lowerBound)
    }
    guard wait.upperBound > records.upperBound else { return }
    let unread = records.upperBound..<wait.upperBound
    for send in world.records(matching: EventPattern(.send, from: nil), in: unread) {
      guard let role = source.role(ofRecord: send) else { continue }
      sendsByOperation[role.call.number, default: []].append(send)
    }
    records = records.lowerBound..<wait.upperBound
  }
}
