import Labs
import Sampling
import Testing

/// Checks that the labs' stages let a correct node through, and stop the usual mistakes.
@Suite(.long, .serialized) struct LabSolutionTests {
  /// A class in `mistakes.py`, and how a lab should catch it.
  struct Mistake: CustomTestStringConvertible {
    let name: String
    let lab: String
    let stage: String
    let kind: String
    /// How many faults are left after shrinking, or nil to skip shrinking, which takes many runs.
    let faultCount: Int?
    /// The one of the stage's seeds to run, which saves running the ones before it, or nil for all of them.
    let seed: Int?

    init(
      _ name: String, fails lab: String, _ stage: String, as kind: String, faultCount: Int? = nil,
      seed: Int? = nil
    ) {
      self.name = name
      self.lab = lab
      self.stage = stage
      self.kind = kind
      self.faultCount = faultCount
      self.seed = seed
    }

    var testDescription: String { name }
  }

  private static let raftLabs = ["election", "raft-log", "raft-persistence", "lin-kv"]

  static let mistakes = brokenRules + otherMistakes
  /// One mistake for each lab, so that CI also notices a lab that lets everything through.
  private static let examples = Lab.all.compactMap { lab in mistakes.first { $0.lab == lab.id }?.name }

  /// Breaks each rule in Figure 2 of the Raft paper, in the order of the figure.
  static let brokenRules = [
    // State: the term, the vote and the log are on disk before any answer.
    Mistake("SavesNothingAsACandidate", fails: "raft-persistence", "forgotten-term", as: "forgotten-term"),
    Mistake("SavesItsTermOnlyWithAVote", fails: "raft-persistence", "forgotten-term", as: "forgotten-term"),
    Mistake("ForgetsItsVote", fails: "raft-persistence", "forgotten-vote", as: "two-leaders"),
    Mistake("VotesBeforeSaving", fails: "raft-persistence", "forgotten-vote", as: "two-leaders"),
    Mistake(
      "AcknowledgesBeforeSaving", fails: "raft-persistence", "power-cut", as: "leader-lacks-committed-entry"),
    Mistake("SavesOnATimer", fails: "raft-persistence", "power-cut", as: "leader-lacks-committed-entry"),
    Mistake(
      "SavesOnlyAsAFollower", fails: "raft-persistence", "power-cut", as: "leader-lacks-committed-entry"),
    Mistake(
      "OnlyAppendsToDisk", fails: "raft-persistence", "forgotten-repair", as: "leader-lacks-committed-entry"),
    // State: a vote is for one term, lastApplied only goes up, and an election resets matchIndex.
    Mistake("KeepsItsVote", fails: "election", "isolate-leader", as: "no-leader"),
    Mistake("ForgetsVoteOnHeartbeat", fails: "election", "rival-candidates", as: "two-leaders"),
    Mistake("AppliesTwice", fails: "raft-log", "late-entries", as: "not-linearizable"),
    Mistake("KeepsMatchIndexes", fails: "raft-log", "second-term", as: "committed-without-majority"),
    // AppendEntries 1 and 2: reject an old term, or a previous entry that doesn't match.
    Mistake("ObeysOldLeaders", fails: "raft-log", "late-entries", as: "committed-entry-erased"),
    Mistake("SkipsThePreviousTerm", fails: "raft-log", "stale-candidates", as: "logs-dont-match"),
    Mistake("TrustsHeartbeats", fails: "raft-log", "close-calls", as: "conflicting-commits", seed: 3),
    // AppendEntries 3 and 4: delete a conflicting entry and all that follow it, and append what's new.
    Mistake(
      "KeepsConflicts", fails: "raft-log", "stale-candidates", as: "committed-without-majority", seed: 1),
    Mistake("KeepsItsTail", fails: "raft-log", "stale-candidates", as: "logs-dont-match", seed: 1),
    Mistake("AlwaysTruncates", fails: "raft-log", "late-entries", as: "committed-entry-erased"),
    Mistake("AppendsDuplicates", fails: "raft-log", "late-entries", as: "not-linearizable"),
    // AppendEntries 5: follow the leader's commit index, up to the last new entry.
    Mistake("NeverLearnsOfCommits", fails: "raft-log", "steady", as: "never-caught-up"),
    Mistake("CommitsItsWholeLog", fails: "raft-log", "close-calls", as: "conflicting-commits", seed: 3),
    Mistake("CommitsPastOneEntry", fails: "raft-log", "close-calls", as: "conflicting-commits", seed: 3),
    // RequestVote 1 and 2: reject an old term, vote once, and only for a log that's up to date.
    Mistake("VotesInOldTerms", fails: "election", "bad-network", as: "term-went-back"),
    Mistake("VotesTwice", fails: "election", "rival-candidates", as: "two-leaders"),
    Mistake("ComparesOnlyLengths", fails: "raft-log", "stale-candidates", as: "leader-lacks-committed-entry"),
    Mistake("ComparesOnlyTerms", fails: "raft-log", "stale-candidates", as: "leader-lacks-committed-entry"),
    // All servers: apply each committed entry, and become a follower in any higher term.
    Mistake("AppliesUncommitted", fails: "raft-log", "second-term", as: "not-linearizable"),
    Mistake("AppliesOnlyTheLast", fails: "raft-log", "stale-candidates", as: "not-linearizable"),
    Mistake("NeverStepsDown", fails: "election", "isolate-leader", as: "stale-leader"),
    Mistake("LeadsTheNewTerm", fails: "election", "isolate-leader", as: "two-leaders"),
    Mistake("VotesFromItsOldTerm", fails: "election", "rival-candidates", as: "two-leaders"),
    // Followers: become a candidate after a timeout with no heartbeat.
    Mistake("IgnoresHeartbeats", fails: "election", "steady", as: "unstable-leader"),
    Mistake("HasOneCandidate", fails: "raft-log", "isolate-leader", as: "no-leader"),
    // Candidates: add one to the term, vote for yourself, and start over after a timeout.
    Mistake("RunsInTheSameTerm", fails: "election", "isolate-leader", as: "no-leader"),
    Mistake("OwnsItsTerms", fails: "election", "steady", as: "skipped-term", seed: 2),
    Mistake("ForgetsItsOwnVote", fails: "election", "rival-candidates", as: "two-leaders", seed: 4),
    Mistake("RunsOnlyOnce", fails: "election", "late-votes", as: "no-leader"),
    // Candidates: win with the votes of a majority, or else follow the winner.
    Mistake("SettlesForTwoVotes", fails: "election", "isolate-leader", as: "elected-without-majority"),
    Mistake("SettlesForHalf", fails: "election", "isolate-leader", as: "elected-without-majority"),
    Mistake("KeepsItsVoters", fails: "election", "isolate-leader", as: "elected-without-majority"),
    Mistake("CountsRefusals", fails: "election", "rival-candidates", as: "two-leaders"),
    Mistake("CountsOldVotes", fails: "election", "late-votes", as: "elected-without-majority"),
    Mistake("NeverConcedes", fails: "election", "rival-candidates", as: "leader-not-followed", seed: 2),
    // Leaders: send heartbeats, answer after applying, and keep track of each follower.
    Mistake("SendsOneHeartbeat", fails: "election", "steady", as: "unstable-leader"),
    Mistake("RepliesBeforeCommitting", fails: "raft-log", "isolate-leader", as: "minority-progress"),
    Mistake("NeverBacksUp", fails: "raft-log", "stale-candidates", as: "no-progress"),
    Mistake("CreditsItsWholeLog", fails: "raft-log", "bad-network", as: "committed-without-majority"),
    Mistake("CountsOldAcknowledgments", fails: "raft-log", "second-term", as: "committed-without-majority"),
    Mistake(
      "CountsPlausibleAcknowledgments", fails: "raft-log", "second-term", as: "committed-without-majority",
      seed: 0),
    Mistake("ChecksOnlyThatItLeads", fails: "raft-log", "second-term", as: "committed-without-majority"),
    // Leaders: commit an entry of your own term once a majority has it.
    Mistake("CommitsAlone", fails: "raft-log", "steady", as: "committed-without-majority"),
    Mistake("CommitsOnHalf", fails: "raft-log", "isolate-leader", as: "committed-without-majority"),
    Mistake("CommitsOldTerms", fails: "raft-log", "figure-8", as: "leader-lacks-committed-entry"),
  ]

  static let otherMistakes = [
    Mistake("KeepsRequestType", fails: "echo", "one-node", as: "malformed-reply", faultCount: 0),
    Mistake("EchoesTheExample", fails: "echo", "one-node", as: "wrong-echo", faultCount: 0),
    Mistake("CountsAlone", fails: "unique-ids", "cluster", as: "duplicate-id", faultCount: 0),
    Mistake("UsesTheClock", fails: "unique-ids", "cluster", as: "duplicate-id", faultCount: 0),
    Mistake("NeverRelays", fails: "broadcast", "cluster", as: "lost-element", faultCount: 0),
    Mistake("NeverRetries", fails: "broadcast", "partitions", as: "lost-element", faultCount: 1),
    Mistake("KeepsOneTotal", fails: "counter", "partitions", as: "wrong-total", faultCount: 0),
    Mistake("SendsDeltas", fails: "counter", "partitions", as: "wrong-total", faultCount: 1),
    Mistake("PollsFromTheStart", fails: "kafka", "one-node", as: "nonmonotonic-poll"),
    Mistake("AppendsBlindly", fails: "kafka", "cluster", as: "inconsistent-offsets"),
    Mistake("KeepsCommitsInMemory", fails: "kafka", "crashes", as: "lost-commit"),
    Mistake("SharesItsLists", fails: "transactions", "one-node", as: "future-read"),
    Mistake("CommitsBlindly", fails: "transactions", "cluster", as: "incompatible-order"),
    Mistake("ReadsFromItsCache", fails: "transactions", "cluster", as: "G-single-process"),
    Mistake("ReusesVersionNames", fails: "transactions", "crashes", as: "incompatible-order"),
    Mistake("WaitsAFixedTime", fails: "election", "steady", as: "no-leader"),
    Mistake("UsesTheService", fails: "raft-log", "steady", as: "uses-service"),
    Mistake("ReadsLocally", fails: "raft-log", "isolate-leader", as: "not-linearizable"),
    Mistake("ReadsAtTheLeader", fails: "raft-log", "isolate-leader", as: "not-linearizable"),
    Mistake("RefusesWhenDeposed", fails: "raft-log", "close-calls", as: "not-linearizable"),
    Mistake("TrustsItsPoll", fails: "raft-log", "close-calls", as: "leader-lacks-committed-entry", seed: 1),
    Mistake("TrustsItsLastHeartbeat", fails: "raft-log", "close-calls", as: "stale-read", seed: 2),
    Mistake("IgnoresRequestIDs", fails: "lin-kv", "retries", as: "not-linearizable", seed: 1),
    Mistake("RemembersOnlyAtTheLeader", fails: "lin-kv", "lost-replies", as: "not-linearizable"),
    Mistake("ChecksOnArrival", fails: "lin-kv", "lost-replies", as: "applied-twice"),
    Mistake("RemembersOnlyTheLastRequest", fails: "lin-kv", "lost-replies", as: "not-linearizable"),
    Mistake("ForwardsWithoutAnID", fails: "lin-kv", "repeated-forward", as: "applied-twice"),
  ]

  private func options(of stage: Lab.Stage, in lab: Lab, seeds: String?) -> String {
    var options = stage.options
    if let seeds {
      if let index = options.firstIndex(of: "--seeds") { options.removeSubrange(index...index + 1) }
      options += ["--seeds", seeds]
    }
    // Unlike `netsplit test`, a stage has no delay unless it asks for one.
    let delay = stage.options.contains("--latency") ? [] : ["--latency", "0"]
    return ([lab.workload] + options + delay).joined(separator: " ")
  }

  private func expectPass(_ id: String, by node: String, in shell: LearnerShell) throws {
    let lab = try #require(Lab.named(id))
    for stage in lab.stages {
      // The seeds take turns among a stage's schedules, so this tries each of them.
      let schedules = stage.options.drop { $0 != "--schedule" }.dropFirst().first ?? ""
      let lastSchedule = schedules.count { $0 == "," }
      // `Tests/Scripts/check raft` tries the Raft labs' other seeds.
      let lastSeed = Self.raftLabs.contains(id) ? lastSchedule : Sample.depth(lastSchedule, full: 99)
      try shell.expectPass(options(of: stage, in: lab, seeds: "0...\(lastSeed)"), node: node)
    }
  }

  @Test(.needsVirtualTime, arguments: Sample.of(Lab.all.map(\.id)))
  func `the reference solution passes every stage`(id: String) throws {
    try expectPass(id, by: LearnerShell.python(id.replacing("-", with: "_") + ".py"), in: LearnerShell())
  }

  /// It has PreVote, ReadIndex, batching and its own messages.
  @Test(.needsVirtualTime, arguments: Sample.of(raftLabs, examples: ["election"]))
  func `a very different Raft passes too`(id: String) throws {
    let shell = try LearnerShell()
    try shell.require("go build -o raft '\(LearnerShell.nodes)/raft.go'")
    try expectPass(id, by: "./raft", in: shell)
  }

  @Test func `every lab has at least two mistakes`() {
    for lab in Lab.all { #expect(Self.mistakes.count { $0.lab == lab.id } >= 2, "\(lab.id)") }
  }

  /// This uses the stage's own seeds, since those are the ones that a learner gets.
  @Test(.needsVirtualTime, arguments: Sample.of(mistakes, examples: examples))
  func `a typical mistake is caught and explained`(mistake: Mistake) throws {
    let lab = try #require(Lab.named(mistake.lab))
    let stage = try #require(lab.stages.first { $0.id == mistake.stage })
    let shell = try LearnerShell()
    // With more jobs, later seeds would run for nothing.
    let shortcuts = mistake.faultCount == nil ? " --no-shrink --jobs 1" : ""
    let words = options(of: stage, in: lab, seeds: mistake.seed.map(String.init))
    let failure = try shell.expectFailure(
      mistake.kind, words + shortcuts, node: LearnerShell.mistake(mistake.name))
    if let count = mistake.faultCount { #expect(failure.faults.count == count, "\(failure)") }
    #expect(failure.explanation.contains(#/\bn\d\b/#), "The explanation should name a node: \(failure)")
    if mistake.kind == "no-leader" {
      #expect(failure.explanation.contains("Randomize") == (mistake.name == "WaitsAFixedTime"), "\(failure)")
    }
    if mistake.name == "ChecksOnlyThatItLeads" {
      #expect(failure.explanation.contains("also led term"), "\(failure)")
    }
    try shell.expectFailedTest(from: "netsplit replay --headless '\(try #require(failure.recording))'")
  }
}
