import Export
import Lessons
import Sampling
import Systems
import TestSupport
import Testing

@Suite struct SiteSearchTests {
  @Test(.long) func `the website ranks passages as the program does`() throws {
    let paths = LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true)
    let library = LessonLibrary(paths, systems: .netsplit, panels: [])
    let search = CourseSearch(library)
    let questions =
      library.entries.compactMap(\.header?.subtitle)
      + [
        "what is 2PC", "how do I crash a node", "lineariz", "master-slave lag", "time in distributed systems",
        "xqzzy", "constructor", "qourum", "rfat vs paxso", "strong vs eventual consistency",
        "the difference between clock skew and drift", "vs raft", "does raft need synchronized clocks",
        "delete all my recordings",
      ]
    let scripts = CourseSite(lessons: []).files(with: [], search: search)
      .filter { ["ranking.js", "search-index.js"].contains($0.path) }.map(\.text)
    let main = """
      const ranker = makeRanker(SEARCH_INDEX);
      for (const question of process.argv.slice(2)) {
        console.log(`= ${ranker.rank(question).slice(0, 3).join(" ")}`);
      }
      """
    let run = try ProcessRun(["/usr/bin/env", "node", "-"] + questions, input: scripts.joined() + main)
    let lines = run.output.split(separator: "\n")
    try #require(lines.count == questions.count, "\(run.errors)")
    for (question, line) in zip(questions, lines) {
      let found = line.split(separator: " ").compactMap { Int($0) }.map { search.list.passages[$0] }
      #expect(found == search.answer(question).passages, "netsplit ask \"\(question)\"")
    }
  }
}
