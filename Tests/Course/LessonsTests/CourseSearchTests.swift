import Documents
import Engine
import Systems
import TestSupport
import Testing

@testable import Lessons

/// What a question finds, and what it mustn't.
@Suite struct CourseSearchTests {
  private static let course = CourseSearch(library(in: "/"))

  private static func library(in folder: String) -> LessonLibrary {
    let paths = LessonSearchPaths(environment: [:], workingFolder: folder, hasBuiltIn: true)
    return LessonLibrary(paths, systems: .netsplit, panels: [])
  }

  @Test(arguments: [
    ("What is Paxos?", "paxos"), ("what happens if the 2PC coordinator dies", "two-phase-commit"),
    ("master-slave replication", "primary-backup"), ("why do we need fencing tok", "leases-and-fencing"),
    ("is it safe to retry a payment", "idempotency"),
    ("recording messages in flight", "distributed-snapshots"),
  ])
  func `a question finds its lesson, in other people's words`(_ question: String, _ lesson: String) {
    let lessons = Self.course.answer(question).passages.map(\.lesson)
    #expect(lessons.contains(lesson), "netsplit ask \(shellQuoted(question))")
  }

  @Test(arguments: [
    "does raft need synchronized clocks",
    "a follower comes back with a much higher term, how does it catch up",
  ])
  func `the word that names the topic outweighs everyday ones`(_ question: String) {
    #expect(Self.course.answer(question).passages.contains { $0.lesson?.hasPrefix("raft") == true })
  }

  @Test func `the paragraph that answers a question beats one that only shares its words`() {
    let passages = Self.course.answer("can you have more consumers than partitions in kafka").passages
    #expect(passages.first?.text.contains("sit idle") == true)
  }

  @Test func `a term's definition comes first`() {
    let first = Self.course.answer("what are vector clocks").passages.first
    #expect(first?.place == .term("vector clock", lesson: "vector-clocks"))
  }

  @Test(arguments: [("how do I rewind", "To rewind"), ("how do I replay a session", "netsplit replay")])
  func `asking how to go back finds the instructions first`(_ question: String, _ words: String) {
    #expect(Self.course.answer(question).passages.first?.text.contains(words) == true)
  }

  @Test(arguments: ["how do I crash a node", "how can I undo", "how do I partition the network"])
  func `asking how to do something finds the keys`(_ question: String) {
    #expect(Self.course.answer(question).passages.contains { $0.place == .manual(name: "keys") })
  }

  @Test(arguments: [
    ("delete all my recordings", "To delete all"), ("one-way partition", ":cut n1>n2"),
    ("can I rebind keys", "can't rebind"), ("turn off recording", "turn off recording"),
  ])
  func `a question about netsplit itself finds the manual`(_ question: String, _ words: String) {
    #expect(Self.course.answer(question).passages.contains { $0.text.contains(words) })
  }

  @Test(arguments: ["", " ?! ", "what is it", "xqzzy", "共识", String(repeating: "raft ", count: 70)])
  func `a useless question gets a reason instead of passages`(_ question: String) {
    let answer = Self.course.answer(question)
    #expect(answer.passages.isEmpty && answer.notice != nil)
  }

  @Test(arguments: [("qourum", "quorum"), ("paxso", "paxos"), ("idempotant", "idempotent"), ("rfat", "raft")])
  func `a typo is corrected, and the answer says so`(_ typed: String, _ meant: String) {
    let answer = Self.course.answer(typed)
    #expect(answer.passages == Self.course.answer(meant).passages)
    #expect(answer.notice == "Searched for \"\(meant)\" instead of \"\(typed)\".")
    #expect(answer.words.ranges(in: Array("a \(meant).")) == [2..<2 + meant.count])
  }

  @Test(arguments: [
    ("strong vs eventual consistency", ["strong consistency", "eventual consistency"]),
    ("clock skew vs. drift", ["clock skew", "clock drift"]),
    ("what's the difference between Lamport and vector clocks?", ["Lamport clock", "vector clock"]),
  ])
  func `a comparison starts with both definitions`(_ question: String, _ terms: [String]) {
    #expect(Self.course.answer(question).passages.prefix(2).map(\.title) == terms)
  }

  @Test(arguments: ["raft leader", "can consensus survive a network partition", "replication"])
  func `an answer has at most one summary`(_ question: String) {
    let passages = Self.course.answer(question).passages
    #expect(passages.count == 3 && passages.count(where: \.isSummary) <= 1)
  }

  @Test func `a teacher's lesson is searched, apart from its answers and its live values`() throws {
    let folder = try TemporaryFolder()
    defer { withExtendedLifetime(folder) {} }
    let lesson = """
      ---
      id: zoo
      title: The zoo
      minutes: 1
      ---
      ## start · Start
      A zebra has `{braces}`. The gnu counts {n1.epoch} epochs. It has stripes.
      ```goal win
      Find the tapir: true
      ```
      The okapi explains it.
      ## next · Next
      ```quiz q
      Is it an ibex?
      ```
      It was a wombat.
      """
    try folder.write("lessons/zoo.lesson.md", lesson)
    let search = CourseSearch(Self.library(in: folder.path))
    #expect(search.answer("zebras").passages.map(\.text) == ["A zebra has `{braces}`. It has stripes."])
    #expect(search.answer("tapir okapi ibex wombat").passages.isEmpty)
    #expect(search.index.unknownWords(in: "okapi wombats Quagga") == ["Quagga"])
  }
}
