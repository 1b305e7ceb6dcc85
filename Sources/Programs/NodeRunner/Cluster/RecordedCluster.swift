import Engine
import Maelstrom
import Sessions

extension Catalog {
  /// This catalog, plus the ability to read recordings of programs. It lists no additional systems.
  package var readingProgramRecordings: Catalog {
    var catalog = self
    catalog.makeOutputLogReader = { RecordedClusterReader() }
    return catalog
  }
}

/// Rebuilds clusters from a recording. Their table has no program, so it can't start one.
private struct RecordedClusterReader: OutputLogReader {
  let table = BehaviorTable(program: nil)

  func system(named name: String, settings: inout TokenReader) throws(Diagnostic) -> SystemEntry? {
    guard let workload = Workload.allCases.first(where: { $0.systemName == name }) else { return nil }
    return SystemEntry(try ClusterOptions(workload: workload, reading: &settings), table: table)
  }

  func read(_ text: String, line: Int) throws(Diagnostic) {
    let (key, reaction) = try ReactionText.read(text, line: line)
    table.addRecorded(reaction, for: key)
  }
}

/// Writes the part of a behavior table that a run depends on.
struct ClusterOutputLog: OutputLog {
  /// Logs stop at this size. The events that follow then fill the file enough to start a new one, where they
  /// take the logs' place, before they run out of room themselves.
  static let maxBytesWithLogs: Int = 6 << 20

  let settings: [String]
  let table: BehaviorTable

  func lines(toReach world: any World, from cursor: inout OutputLogCursor) -> [String] {
    var unwritten: [(node: Int, boot: Int, step: HistoryStep)] = []
    for (node, keys) in world.programNodes.map(\.record.lastSteps).enumerated() {
      if node == cursor.lastSteps.count { cursor.lastSteps.append([]) }
      for (boot, key) in keys.enumerated() {
        // No step has the key 0, so it excludes nothing.
        if boot == cursor.lastSteps[node].count { cursor.lastSteps[node].append(0) }
        let steps = table.history(through: key, excluding: cursor.lastSteps[node][boot])
        unwritten += steps.map { (node, boot, $0) }
      }
    }
    // Write the steps in the order they happened, so that the limit cuts all nodes off at the same time.
    unwritten.sort { $0.step.serialNumber < $1.step.serialNumber }
    var lines: [String] = []
    for ((node, boot, step), line) in zip(unwritten, Self.lines(of: unwritten.map(\.step), after: cursor)) {
      cursor.byteCount += line.utf8.count + 1
      guard cursor.byteCount < Truncation.maxOutputBytes else { break }
      cursor.lastSteps[node][boot] = step.key
      lines.append(line)
    }
    guard let cutoff = unwritten[lines.count...].map(\.step.time).min() else { return lines }
    return lines + [Truncation(at: cutoff).line]
  }

  /// Returns a line for each step. A replay needs every event but no log, so logs get only the room that's
  /// left, starting with the latest.
  private static func lines(of steps: [HistoryStep], after cursor: OutputLogCursor) -> [String] {
    var lines = steps.map { ReactionText.line(of: $0.reaction.withoutLog, key: $0.key) }
    var room = lines.reduce(maxBytesWithLogs - cursor.byteCount) { $0 - $1.utf8.count - 1 }
    var notifiedNodes: Set<String> = []
    for (index, step) in steps.enumerated().reversed() where step.reaction.hasLog {
      var line = ""
      if room > 0 || step.reaction.hasEnded {
        line = ReactionText.line(of: step.reaction, key: step.key)
        room -= line.utf8.count - lines[index].utf8.count
      }
      // A program's last words are short, and say why it ended.
      if room > 0 || step.reaction.hasEnded {
        lines[index] = line
      } else if notifiedNodes.insert(step.boot.node).inserted {
        var reaction = step.reaction.withoutLog
        reaction.events.insert(.log("(the recording had no room for the log up to here)"), at: 0)
        lines[index] = ReactionText.line(of: reaction, key: step.key)
      }
    }
    return lines
  }
}
