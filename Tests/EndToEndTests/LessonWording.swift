import Foundation
import Testing

/// Reads a lesson's wording from its file, so that tests don't have to quote it.
struct LessonWording {
  static let first = "01-networks-and-messages/01-what-is-a-distributed-system.lesson.md"
  static let networks = "01-networks-and-messages/02-unreliable-networks.lesson.md"
  static let splitBrain = "05-consensus/25-split-brain.lesson.md"
  static let german = "05-consensus/25-split-brain.de.md"

  let lines: [String]

  /// - Parameter path: An absolute path, or a path relative to the `lessons` folder.
  init(_ path: String) throws {
    let file = path.hasPrefix("/") ? path : "\(Home.lessons)/\(path)"
    lines = try String(contentsOfFile: file, encoding: .utf8).components(separatedBy: "\n")
  }

  var title: String { value("title: ") }
  /// The IDs of the steps, in order.
  var steps: [String] { lines.filter { $0.hasPrefix("## ") }.map { $0.components(separatedBy: " ")[1] } }

  func title(ofStep id: String) -> String { value("## \(id) · ") }

  /// The step's position in the lesson, such as "3 of 10".
  func place(ofStep id: String) -> String {
    guard let index = steps.firstIndex(of: id) else { return missing(id) }
    return "\(index + 1) of \(steps.count)"
  }

  /// The first words of the step's prose.
  func opening(ofStep id: String) -> String { Self.words(2, of: block("## \(id) · ").first ?? missing(id)) }

  /// The rest of the first line that starts with this prefix.
  func value(_ prefix: String) -> String {
    guard let line = lines.first(where: { $0.hasPrefix(prefix) }) else { return missing(prefix) }
    return String(line.dropFirst(prefix.count))
  }

  /// The lines between the one that starts with this prefix and the next fence.
  func block(_ prefix: String) -> [String] {
    let rest: [String] = Array(lines.drop(while: { !$0.hasPrefix(prefix) }).dropFirst())
    return Array(rest.prefix(while: { !$0.hasPrefix("```") }))
  }

  /// The first words of the correct option, enough to distinguish it from the others.
  ///
  /// - Parameter fence: The question's kind and ID, such as "quiz why".
  func rightOption(_ fence: String) -> String {
    let options = block("```\(fence)").map { $0.replacingOccurrences(of: "`", with: "") }
    guard let correctLine = options.first(where: { $0.hasPrefix("- [x] ") }) else { return missing(fence) }
    let text = String(correctLine.dropFirst(6))
    for count in 3...12 {
      let opening = Self.words(count, of: text)
      if !options.contains(where: { $0.hasPrefix("- [ ] \(opening)") }) { return opening }
    }
    return text
  }

  /// The first words of a wrong option.
  func wrongOption(_ fence: String) -> String {
    let line = block("```\(fence)").first(where: { $0.hasPrefix("- [ ] ") })
    guard let line else { return missing(fence) }
    return Self.words(3, of: String(line.dropFirst(6)))
  }

  /// The first words of the correct option's explanation.
  func reason(_ fence: String) -> String {
    let rest: [String] = Array(block("```\(fence)").drop(while: { !$0.hasPrefix("- [x] ") }))
    guard let line = rest.first(where: { $0.contains("why: ") }) else { return missing(fence) }
    return Self.words(3, of: line.components(separatedBy: "why: ")[1])
  }

  /// The first words of the message that a watch shows when it pauses the run.
  func pause(_ watch: String) -> String {
    Self.words(4, of: value("\(watch): ").components(separatedBy: "pause \"").last ?? "")
  }

  private static func words(_ count: Int, of text: String) -> String {
    text.components(separatedBy: " ").prefix(count).joined(separator: " ")
  }

  /// Fails the test and returns a placeholder.
  private func missing(_ part: String) -> String {
    Issue.record("The lesson has no \(part)")
    return "(missing: \(part))"
  }
}
