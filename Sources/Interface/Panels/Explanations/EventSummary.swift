import Engine
import Sessions

/// Sums up a stretch of a run that has too many events to read out, for plain mode.
///
/// It spells out the moves, the responses to them and a few of the nodes' notes, and counts the rest.
package struct EventSummary {
  private static let maxMoves = 16
  private static let maxNotes = 8
  /// How many times to quote notes that differ only in their numbers.
  private static let maxRepeats = 2

  private let world: any WorldView
  private let records: Range<Int>

  /// - Parameter records: Indices in the world's trace.
  package init(of records: Range<Int>, in world: any WorldView) {
    precondition(records.upperBound <= world.traceCount, "the records belong to another run")
    self.world = world
    self.records = records
  }

  package var sentences: [String] {
    let moves = movesAndResponses
    let notes = indices(of: .note)
    let quoted = moves.suffix(Self.maxMoves) + mostUnusual(of: notes)
    let omittedCount = moves.count + notes.count - quoted.count
    let deliveredCount = indices(of: .receive).count
    let lostCount = indices(of: .lost).count
    let totals = [
      deliveredCount + lostCount > 0 ? "\(counted(deliveredCount, "message")) delivered" : nil,
      lostCount > 0 ? "\(lostCount) lost" : nil,
      omittedCount > 0 ? "\(counted(omittedCount, "other event")) left out" : nil,
    ].compactMap(\.self)
    return quoted.sorted().map { Narrator.sentence(world.traceView($0), in: world.roster) }
      + (totals.isEmpty ? [] : [listed(totals) + "."]) + responseTotals
  }

  private func indices(of kind: TraceEntry.Kind) -> [Int] { records.filter { world.traceKind($0) == kind } }

  /// The commands and the responses that aren't part of the background traffic.
  private var movesAndResponses: [Int] {
    // A node can't tell the learner's requests from the others.
    guard world.audience == .everyone else { return indices(of: .outcome) }
    let commands = (0..<world.landmarkCount).map { world.traceView(world.traceIndex(ofLandmark: $0)) }
      .filter { $0.kind == .command }
    let commandsByTime = Dictionary(grouping: commands, by: \.time)
    let requests = world.history.filter { request in
      commandsByTime[request.invoked]?.contains { $0.command == .call(request.client, request.words) } == true
    }
    return (commands.map(\.index) + requests.compactMap(\.endTraceIndex)).filter(records.contains).sorted()
  }

  /// Prefers the rarest notes, since one election says more than a hundred commits.
  private func mostUnusual(of notes: [Int]) -> [Int] {
    guard notes.count > Self.maxNotes else { return notes }
    let groups = Dictionary(grouping: notes) { world.traceView($0).text.filter { !$0.isNumber } }
    let rarestFirst = groups.values.sorted { ($0.count, $0[0]) < ($1.count, $1[0]) }
    return Array(rarestFirst.flatMap { $0.suffix(Self.maxRepeats) }.prefix(Self.maxNotes))
  }

  private var responseTotals: [String] {
    let results: [String] = indices(of: .outcome).compactMap { index in
      guard case .outcome(_, let status, _, _) = world.traceView(index).content else { return nil }
      return status == .timeout ? "timed out" : status.text
    }
    guard !results.isEmpty else { return [] }
    let counts = results.uniqued().map { result in "\(results.count { $0 == result }) \(result)" }
    return ["\(counted(results.count, "request")) ended: \(listed(counts))."]
  }
}
