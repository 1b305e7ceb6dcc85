import Engine
import Sampling
import Sessions
import Testing

/// Checks the rules that the lesson on Raft's elections gives in words, which `prove` can't run.
@Suite struct ElectionLessonTests {
  /// Whether a voter accepts a candidate, given how much of the last leader's log each one has.
  private typealias VotingRule = (_ voter: Int, _ candidate: Int) -> Bool

  private let pseudocode: String
  private let quiz: [Substring]

  init() throws {
    let text = try TextFile(reading: root + "/lessons/06-consensus/38-raft-leader-election.lesson.md").text
    pseudocode = String(try #require(text.firstMatch(of: #/```text\n([^`]*)```/#)).1)
    quiz = try #require(text.firstMatch(of: #/```quiz q_vote\n([^`]*)```/#)).1.split(separator: "\n")
  }

  private func mostLeadersInOneTerm(following text: String) throws -> Int {
    ElectionModel(code: try ElectionPseudocode(text), timeouts: 3, crashes: 2).mostLeadersInOneTerm()
  }

  @Test func `the model knows every phrase of the pseudocode, and no others`() throws {
    let code = try ElectionPseudocode(pseudocode)
    let statements = ElectionPseudocode.Trigger.allCases.flatMap { code[$0] }
    #expect(Set(statements) == Set(ElectionPseudocode.Statement.allCases))
    #expect(throws: ElectionPseudocode.UnknownPhrase.self) {
      try ElectionPseudocode(pseudocode.replacing("a majority", with: "half"))
    }
  }

  @Test(.long)
  func `the pseudocode elects one leader per term`() throws {
    #expect(try mostLeadersInOneTerm(following: pseudocode) == 1)
  }

  @Test(
    .long,
    arguments: [
      ("save the term and the vote in one atomic write\n    lower:", "lower:"),
      ("save the term and the vote in one atomic write\n    restart", "restart"),
      ("save the vote to disk, then grant it", "grant it, then save the vote to disk"),
      // A split write, in which the vote reaches the disk before the term.
      ("save the term and", "save the vote to disk, then save the term and"),
      ("load the term and the vote from disk", ""),
      ("ignore it if it's a reply", ""),
    ])
  func `a mistake in the pseudocode elects two`(_ right: String, _ wrong: String) throws {
    #expect(try mostLeadersInOneTerm(following: pseudocode.replacing(right, with: wrong)) == 2)
  }

  @Test(.long)
  func `every server but the leader always has an election timer`() throws {
    func canLoseTimer(_ text: String) throws -> Bool {
      // Granting a vote restarts the timer too, so one candidate has to be refused for its short log.
      ElectionModel(code: try ElectionPseudocode(text), timeouts: 2, crashes: 1, logLengths: [1, 1, 0])
        .canLoseTimer()
    }
    #expect(try !canLoseTimer(pseudocode))
    for line in ["if we're the leader, start the election timer", "    start the election timer"] {
      #expect(try canLoseTimer(pseudocode.replacing(line, with: "")), "without \(line)")
    }
  }

  @Test func `only the marked voting rule does what the question asks`() throws {
    let rules: [Substring: VotingRule] = [
      "Vote for the candidate with the highest term.": { _, _ in true },
      "Refuse a candidate whose log is behind your own.": { $1 >= $0 },
      "Refuse a candidate whose log differs from your own.": { $1 == $0 },
    ]
    let asksForLiveness = quiz[0].contains("without blocking elections")
    for option in quiz where option.hasPrefix("- [") {
      guard let rule = rules[option.dropFirst("- [ ] ".count)] else {
        Issue.record("there's no rule for \(option)")
        continue
      }
      // The leader of three has crashed, so a winner needs both votes, and the longer log is committed.
      let isRight = [[1, 1], [1, 2]].allSatisfy { lengths in
        let winners = lengths.filter { candidate in lengths.allSatisfy { rule($0, candidate) } }
        return winners.isEmpty ? !asksForLiveness : winners.min() == lengths.max()
      }
      #expect(isRight == option.hasPrefix("- [x]"), "\(option)")
    }
  }
}
