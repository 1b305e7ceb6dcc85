import Documents
import Lessons
import Systems
import TestSupport
import Testing

/// Generates `lessons/syllabus.md`, which lets people browse the course without building it.
@Suite struct SyllabusTests {
  private static let folder = projectRoot.appending(path: "lessons").path(percentEncoded: false)
  private static let introduction = """
    # Syllabus

    <!-- Generated. To update it, run: UPDATE_GOLDEN=1 swift test --filter SyllabusTests -->

    Here's every lesson, followed by the shorter [tracks](#tracks) through them, and the \
    [examples](#examples) from papers and textbooks. A lesson's link opens its source, which includes the \
    answers. To take it instead, run `netsplit learn ID`. You need to know how to program, but nothing \
    about networks or distributed systems.
    """

  private let library = LessonLibrary(
    LessonSearchPaths(folder: folder, environment: [:], workingFolder: "/"), systems: .netsplit, panels: [])

  @Test func `the syllabus is up to date`() throws {
    try #require(library.problems + library.entries.compactMap(\.problem) == [])
    let blocks = [Self.introduction] + chapters + tracks + examples
    try GoldenFile(inProject: "lessons/syllabus.md").check(blocks.joined(separator: "\n\n") + "\n")
  }

  private var chapters: [String] {
    let groups = Dictionary(grouping: library.entries.compactMap(\.header), by: \.chapter)
    return groups.sorted { $0.key < $1.key }.flatMap { number, lessons in
      let rows = lessons.map { [link(to: $0), $0.summary, "\($0.minutes)", "`\($0.id)`"] }
      return [
        "## \(number). \(library.outline.chapter(number).title)",
        table(rows, under: "| Lesson | What you do | Minutes | ID |\n|---|---|--:|---|"),
      ]
    }
  }

  private var tracks: [String] {
    let sections = library.outline.tracks.filter { !$0.isWholeCourse }.flatMap { track in
      let items = zip(1..., library.entries(in: track).compactMap(\.header)).map { "\($0). \(link(to: $1))" }
      let parts = track.parts.map { part in
        let minutes = part.lessons.compactMap { library.header(of: $0)?.minutes }.reduce(0, +)
        return
          "\(part.heading) has \(part.lessons.count) lessons, and takes \(minutes) minutes. "
          + "After it, you can:\n\n" + part.skills.map { "- \($0)" }.joined(separator: "\n")
      }
      return ["### \(track.name)"] + parts + [items.joined(separator: "\n")]
    }
    return ["## Tracks"] + sections
  }

  private var examples: [String] {
    let rows = library.examples.map {
      [link($0.title, to: $0.path), $0.description ?? "", $0.source ?? "", "`\($0.id)`"]
    }
    return [
      "## Examples", "Open one with `netsplit play ID`, or [write your own](manual/scenarios.md).",
      table(rows, under: "| Example | Where it opens | Source | ID |\n|---|---|---|---|"),
    ]
  }

  private func link(to lesson: DocumentHeader) -> String {
    link(lesson.title, to: library.path(of: lesson.id) ?? "")
  }

  private func link(_ title: String, to path: String) -> String {
    "[\(title)](\(path.trimmingPrefix(Self.folder).trimmingPrefix("/")))"
  }

  private func table(_ rows: [[String]], under heading: String) -> String {
    let lines = rows.map { "| \($0.map { $0.replacing("|", with: "\\|") }.joined(separator: " | ")) |" }
    return ([heading] + lines).joined(separator: "\n")
  }
}
