import Documents
import Engine
import Lessons

extension Lab {
  /// Parses a lab's Markdown, which is a `ProseDocument` whose front matter names a `workload`, and
  /// optionally the lab that it `continues`.
  ///
  /// It has `## brief · Brief`, one `## ID · Title` per stage, and `## recap · Recap`. A stage has its task,
  /// a `test` fence with the options for `netsplit test`, and a `### Hint` for each hint.
  ///
  /// - Throws: A `Diagnostic` for the first part that doesn't fit this format.
  package init(parsing text: String) throws(Diagnostic) {
    let document = try ProseDocument(parsing: text, extraKeys: ["workload", "continues"])
    guard let workload = document.fields["workload"] else {
      throw Diagnostic(line: 1, column: 1, "the front matter has no \"workload\"")
    }
    self.workload = workload.lowercased()
    continues = document.fields["continues"]
    id = document.header.id
    title = document.header.title
    subtitle = document.header.subtitle
    summary = document.header.summary
    minutes = document.header.minutes
    prerequisites = document.header.prerequisites
    concepts = document.header.concepts

    // A document has at least one section.
    let sections = document.sections
    brief = try sections[0].text(expectingID: "brief")
    recap = try sections[sections.count - 1].text(expectingID: "recap")
    var stages: [Stage] = []
    for section in sections.dropFirst().dropLast() {
      stages.append(try section.stage(number: stages.count + 1))
    }
    guard !stages.isEmpty else { throw sections[1].error("expected a stage before the recap") }
    self.stages = stages
  }
}

extension ProseDocument.Section {
  fileprivate func text(expectingID expected: String) throws(Diagnostic) -> Lab.Prose {
    guard id == expected, !prose.isEmpty, fences.isEmpty else {
      throw error("expected the section \"\(expected)\", with only text in it")
    }
    return prose
  }

  fileprivate func stage(number: Int) throws(Diagnostic) -> Lab.Stage {
    guard fences.map(\.kind) == ["test"] else { throw error("a stage needs one test fence") }
    let parts = prose.split(omittingEmptySubsequences: false) { line in
      if case .heading(let text) = line { text.spells("Hint") } else { false }
    }
    .map(Array.init)
    guard !parts.contains(where: \.isEmpty) else {
      throw error("a stage's task and each of its hints need some text")
    }
    return Lab.Stage(
      id: id, number: number, title: title, line: line, task: parts[0], options: fences[0].words,
      hints: Array(parts.dropFirst()))
  }

  fileprivate func error(_ message: String) -> Diagnostic { Diagnostic(line: line, column: 1, message) }
}
