import Documents
import Engine

/// Something that the course says, and that can be quoted on its own: a page, a paragraph or a definition.
package struct Passage: Equatable, Sendable {
  package enum Place: Hashable, Sendable {
    case step(String, lesson: String)
    case recap(lesson: String)
    /// The lab is named by its id, or by its path if it's a teacher's own.
    case labRecap(lab: String)
    case term(String, lesson: String)
    case example(id: String)
    case manual(name: String)
  }

  package let place: Place
  /// The title of the lesson, the lab, the example or the manual, or the term that's defined.
  package let title: String
  /// The heading that it comes under. It's empty if there is none.
  package var heading = ""
  package var lines: [ProseLine]
  /// The terms or titles that it goes by. It ranks first for a question that's just one of them.
  var names: [String] = []
  /// Other words for what it's about.
  var keywords: [String] = []

  /// Whether it's from the part of a recap that gives the short answer.
  package var isSummary: Bool { heading.spells("In a minute") }

  /// The text on one line, with its markup.
  package var text: String { lines.map(\.content).filter { !$0.isEmpty }.joined(separator: " ") }

  /// Where it's from, to follow the title: `Recap: In production`.
  package var context: String { heading.isEmpty ? kind : "\(kind): \(heading)" }

  package var kind: String {
    switch place {
    case .step: "Lesson"
    case .recap: "Recap"
    case .labRecap: "Lab"
    case .term: "Glossary"
    case .example: "Example"
    case .manual: "Manual"
    }
  }

  /// The id of the lesson in which to try out what it says.
  package var lesson: String? {
    switch place {
    case .step(_, let lesson), .recap(let lesson), .term(_, let lesson): lesson
    case .labRecap, .example, .manual: nil
    }
  }

  /// The shell command that opens it.
  package var command: String {
    switch place {
    case .step(let step, let lesson): "netsplit learn \(lesson) --step \(step)"
    case .recap(let lesson): "netsplit recap \(lesson)"
    case .labRecap(let lab): "netsplit lab \(shellQuoted(lab)) --recap"
    case .term(_, let lesson): "netsplit learn \(lesson)"
    case .example(let id): "netsplit play \(shellQuoted(id))"
    case .manual(let name): "netsplit help \(name)"
    }
  }

  package var document: TextIndex.Document {
    var labels = [title] + keywords + Array(names.dropFirst())
    switch place {
    // Every recap has the same headings.
    case .recap, .labRecap: break
    case .step, .term, .example, .manual: labels.append(heading)
    }
    return TextIndex.Document(text: text, labels: labels.joined(separator: " "), names: names)
  }

  /// Returns how likely this kind of passage is to answer a question, relative to a lesson's page.
  ///
  /// - Parameter isHowTo: Whether the question asks how to do something, which may mean in netsplit.
  package func weight(isHowTo: Bool) -> Double {
    if heading == "Further reading" { return 0.4 }
    if case .code = lines.first { return 0.8 }
    switch place {
    case .recap, .labRecap: return isSummary ? 1.4 : 1.15
    case .step: return 1
    case .term: return 0.9
    case .example: return 0.8
    case .manual(name: "keys"): return isHowTo ? 2 : 0.8
    case .manual: return isHowTo ? 1.1 : 0.7
    }
  }
}
