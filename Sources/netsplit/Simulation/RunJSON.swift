import Console
import Engine
import Lessons
import Sessions

/// The report of `netsplit run --json`. What doesn't apply, or wasn't checked, is left out.
struct RunJSON: Encodable {
  /// A script's command that had no effect, and why.
  struct Ignored: Encodable {
    let timeMicroseconds: Int64
    let command: String
    let reason: String
  }

  /// One of a scenario's captions that appeared.
  struct Shown: Encodable {
    let timeMicroseconds: Int64
    let text: String
  }

  /// How one of a scenario's expectations fared.
  struct Expected: Encodable {
    let line: Int
    let timeMicroseconds: Int64
    let condition: String
    let met: Bool
    let found: [String]
  }

  let title: String?
  let system: String
  let version: Int
  let seed: UInt64
  let endMicroseconds: Int64
  let events: Int
  let messages: RunReport.MessageCounts
  let operations: [String: Int]
  let lostAcknowledged: Int?
  let staleReads: Int?
  let metrics: [String: JSONValue]
  let ignoredCommands: [Ignored]
  let violations: [ViolationJSON]
  /// Why some guarantees couldn't be checked.
  let inconclusive: [String]
  let expectations: [Expected]?
  let captions: [Shown]?
  let story: StoryJSON?
  let digest: String

  init(_ report: RunReport) {
    let world = report.world
    system = world.schema.description.name
    version = world.schema.description.version
    seed = world.setup.seed
    endMicroseconds = world.now.microseconds
    events = world.eventCount
    messages = report.messageCounts
    operations = report.operationCounts
    lostAcknowledged = world.checkedLostWriteCount
    staleReads = world.checkedStaleReadCount
    metrics = Dictionary(
      uniqueKeysWithValues: world.schema.metrics.map { ($0.name, JSONValue(world.global($0.name) ?? .none)) })
    ignoredCommands = report.ignoredCommands.map {
      Ignored(timeMicroseconds: $0.time.microseconds, command: $0.command, reason: $0.reason)
    }
    violations = report.verdict.violations.map(ViolationJSON.init)
    inconclusive = report.verdict.inconclusiveReasons
    title = report.file?.title
    let results = report.expectations.map {
      Expected(
        line: $0.expectation.line, timeMicroseconds: $0.position.instant.microseconds,
        condition: $0.expectation.conditionText, met: $0.isMet, found: $0.findings)
    }
    expectations = results.isEmpty ? nil : results
    let shown = report.cues.map { Shown(timeMicroseconds: $0.time.microseconds, text: $0.label) }
    captions = shown.isEmpty ? nil : shown
    story = report.story.map(StoryJSON.init)
    digest = RecordingText.digestText(world.reportedDigest)
  }
}

struct ViolationJSON: Encodable {
  let guarantee: String
  let timeMicroseconds: Int64
  let summary: String

  init(_ violation: Violation) {
    guarantee = violation.guarantee
    timeMicroseconds = violation.time.microseconds
    summary = violation.summary
  }
}

/// One line of `netsplit chaos --json`. It depends only on its seed and on the options that it repeats, so
/// the output of several machines can be concatenated.
struct ChaosJSON: Encodable {
  enum Verdict: String, Encodable { case passed, violated, unknown }

  let system: String
  let version: Int
  let endMicroseconds: Int64
  let settings: [String]
  let kinds: [String]?
  let linearizable: Bool
  let seed: UInt64
  var verdict = Verdict.passed
  var violation: ViolationJSON?
  /// For a pass, the kinds of fault that this seed's plan didn't have.
  var untriedFaults: [String]?
  /// Why there's no verdict.
  var reason: String?
  /// The command that runs this seed again.
  var reproduce: String?
  /// The minimized script and its story, with `--shrink all`.
  var script: [String]?
  var story: StoryJSON?

  init(seed: UInt64, of chaos: Chaos, settings: [String]) {
    system = chaos.entry.name
    version = chaos.entry.schema.description.version
    endMicroseconds = chaos.end.microseconds
    self.settings = settings
    kinds = chaos.kinds?.map(\.rawValue)
    linearizable = chaos.requiresLinearizability
    self.seed = seed
  }
}
