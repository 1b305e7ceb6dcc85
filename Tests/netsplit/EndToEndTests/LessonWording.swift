import Foundation
import TestSupport
import Testing

/// Reads a lesson's wording from its file, so that tests don't have to quote it.
struct LessonWording {
  static let first = SampleCourse.path(of: "what-is-a-distributed-system")
  static let networks = SampleCourse.path(of: "unreliable-networks")
  static let splitBrain = SampleCourse.path(of: "split-brain")

  let lines: [String]

  init(_ path: String) throws {
    lines = try String(contentsOfFile: path, encoding: .utf8).components(separatedBy: "\n")
  }

  var title: String { value(after: "title: ") }
  /// The IDs of the steps, in order.
  var steps: [String] { lines.filter { $0.hasPrefix("## ") }.map { $0.components(separatedBy: " ")[1] } }

  func title(ofStep id: String) -> String { value(after: "## \(id) · ") }

  /// The step's position in the lesson, such as "3 of 10".
  func position(ofStep id: String) -> String {
    guard let index = steps.firstIndex(of: id) else { return reportMissing(id) }
    return "\(index + 1) of \(steps.count)"
  }

  /// The first words of the step's prose.
  func opening(ofStep id: String) -> String {
    Self.firstWords(2, of: block(after: "## \(id) · ").first ?? reportMissing(id))
  }

  /// The rest of the first line that starts with this prefix.
  func value(after prefix: String) -> String {
    guard let line = lines.first(where: { $0.hasPrefix(prefix) }) else { return reportMissing(prefix) }
    return String(line.dropFirst(prefix.count))
  }

  /// The lines between the one that starts with this prefix and the next fence.
  func block(after prefix: String) -> [String] {
    let rest: [String] = Array(lines.drop(while: { !$0.hasPrefix(prefix) }).dropFirst())
    return Array(rest.prefix(while: { !$0.hasPrefix("```") }))
  }

  /// The first words of the correct option, enough to distinguish it from the others.
  ///
  /// - Parameter fence: The question's kind and ID, such as "quiz why".
  func correctOption(_ fence: String) -> String {
    let options = block(after: "```\(fence)").map { $0.replacingOccurrences(of: "`", with: "") }
    guard let correctLine = options.first(where: { $0.hasPrefix("- [x] ") }) else {
      return reportMissing(fence)
    }
    let text = String(correctLine.dropFirst(6))
    for count in 3...12 {
      let opening = Self.firstWords(count, of: text)
      if !options.contains(where: { $0.hasPrefix("- [ ] \(opening)") }) { return opening }
    }
    return text
  }

  /// The first words of a wrong option.
  func wrongOption(_ fence: String) -> String {
    let line = block(after: "```\(fence)").first(where: { $0.hasPrefix("- [ ] ") })
    guard let line else { return reportMissing(fence) }
    return Self.firstWords(3, of: String(line.dropFirst(6)))
  }

  /// The first words of the correct option's explanation.
  func explanation(_ fence: String) -> String {
    let rest: [String] = Array(block(after: "```\(fence)").drop(while: { !$0.hasPrefix("- [x] ") }))
    guard let line = rest.first(where: { $0.contains("why: ") }) else { return reportMissing(fence) }
    return Self.firstWords(3, of: line.components(separatedBy: "why: ")[1])
  }

  /// The first words of the message that a watch shows when it pauses the run.
  func pauseMessage(_ watch: String) -> String {
    Self.firstWords(4, of: value(after: "\(watch): ").components(separatedBy: "pause \"").last ?? "")
  }

  private static func firstWords(_ count: Int, of text: String) -> String {
    text.components(separatedBy: " ").prefix(count).joined(separator: " ")
  }

  /// Fails the test and returns a placeholder.
  private func reportMissing(_ part: String) -> String {
    Issue.record("The lesson has no \(part)")
    return "(missing: \(part))"
  }
}
