import Documents
import Engine
import Lessons
import Sessions

/// A multiple-choice question that the interviewer asks once the design is done.
package struct FollowUpQuestion: Sendable {
  package struct Option: Sendable {
    package let text: String
    package let isRight: Bool
    package fileprivate(set) var reason = ""
  }

  package let title: String
  package let question: [String]
  package private(set) var options: [Option] = []
  /// The ID of the lesson to read.
  package let lesson: String
  private let line: Int

  init(_ section: ProseDocument.Section, question: [String]) throws(Diagnostic) {
    let fence = try section.fence("options")
    title = section.title
    self.question = question
    lesson = fence.arguments.last ?? ""
    line = fence.line
    for (number, text) in fence.lines where !text.isBlankOrComment {
      if let option = text.checkbox, !option.text.isEmpty {
        options.append(Option(text: option.text, isRight: option.isChecked))
      } else if text.hasKey("why"), options.last?.reason == "" {
        options[options.count - 1].reason = text.drop { $0 != ":" }.dropFirst().trimmed
      } else {
        throw Diagnostic(
          line: number, column: 1, "expected `- [ ] OPTION`, `- [x] OPTION` or its one `why:` line")
      }
    }
    guard fence.arguments == ["read", lesson] else {
      throw Diagnostic(line: line, column: 1, "name a lesson to read, as in `options read caching`")
    }
    guard (2...9).contains(options.count), options.count(where: \.isRight) == 1,
      options.allSatisfy({ !$0.reason.isEmpty })
    else {
      throw Diagnostic(
        line: line, column: 1, "give 2 to 9 options, each with a `why:`, and mark one with [x]")
    }
  }

  /// Returns the question with its options in an order that depends on the seed.
  package func reordered(seed: UInt64) -> FollowUpQuestion {
    var random = Random(seed: seed, stream: title)
    var copy = self
    copy.options = random.permutation(of: options)
    return copy
  }

  /// Returns a diagnostic if the lesson to read doesn't exist.
  package func problem(in library: LessonLibrary) -> Diagnostic? {
    guard library.path(of: lesson) == nil else { return nil }
    return Diagnostic(
      line: line, column: 1, "there's no lesson \(quotedForMessage(lesson)); `netsplit lessons` lists them")
  }
}
