import Views
import Engine
import Wording

/// Reads the commands that ask why, find a text and filter events.
extension ViewCommand {
  /// Reads what ends in a text of any words; nil where it is none of these.
  static func searching(_ line: String) throws(Diagnostic) -> ViewCommand? {
    let words = line.split(separator: " ").map(String.init)
    guard words.count >= 2 else { return nil }
    let rest = words.dropFirst().joined(separator: " ")
    if words[0] == "save-scenario" { return .saveScenario(rest) }
    if words[0] == "save-run" { return .saveRun(rest) }
    if words[0] == "note" {
      _ = try TokenReader("note " + quotedText(rest))  // refuses what a recording could not hold
      return .note(rest)
    }
    if words[0] == "find" {
      if rest == "next" || rest == "previous" { return .findNext(isForward: rest == "next") }
      return .find(rest)
    }
    guard words[0] == "filter", let place = words.firstIndex(of: "text"), place + 1 < words.count else {
      return nil
    }
    var reader = try TokenReader(words[..<place].joined(separator: " "))
    _ = reader.take(word: "filter")
    var filter = reader.isAtEnd ? EventFilter.all : try filter(&reader)
    try reader.expectEnd(or: ["text"])
    filter.text = words[(place + 1)...].joined(separator: " ")
    return .panel(.filter(filter))
  }

  /// `why`, `why g1`, `why g1 2`
  static func why(_ reader: inout TokenReader) throws(Diagnostic) -> ViewCommand {
    reader.offer(.goal)
    guard !reader.isAtEnd else { return .why }
    let goal = try reader.name("the id of a goal such as g1").text
    return .whyGoal(goal, part: reader.isAtEnd ? nil : try reader.integer("the number of a part", in: 1...99))
  }

  /// `node n2 kind receive`, or `off`.
  static func filter(_ reader: inout TokenReader) throws(Diagnostic) -> EventFilter {
    var filter = EventFilter.all
    var left = ["node", "kind", "text", "off"]
    repeat {
      let part = try reader.choice(of: left)
      left.removeAll { $0 == part || $0 == "off" }
      switch part {
      case "off": return .all
      case "node":
        reader.offer(.endpoint)
        filter.node = try reader.name("a node such as n2").text
      case "kind":
        let kinds = EventFilter.kinds.map(\.rawValue)
        filter.kind = TraceView.Kind(rawValue: try reader.choice(of: kinds))
      default: throw reader.unexpected("the text to filter by")
      }
    } while !reader.isAtEnd
    reader.offer(words: left)
    return filter
  }
}
