import Engine

/// Something that a program did wrong, and how to fix it. All of its text is safe to print.
package struct NodeProblem: Equatable, Sendable {
  /// The raw values are stable, for use in JSON.
  package enum Kind: String, CaseIterable, Sendable {
    case invalidJSON = "invalid-json"
    case malformedMessage = "malformed-message"
    case missingNewline = "missing-newline"
    case noOutput = "no-output"
    case noInitOK = "no-init-ok"
    case noTopologyOK = "no-topology-ok"
    case wrongSource = "wrong-src"
    case unknownDestination = "unknown-dest"
    case missingInReplyTo = "missing-in-reply-to"
    case unexpectedReply = "unexpected-reply"
    case malformedReply = "malformed-reply"
    case messageStorm = "message-storm"

    case exit
    case cannotStart = "cannot-start"
    case endlessLoop = "endless-loop"
    case outputFlood = "output-flood"
    case runawayFork = "runaway-fork"
    case outOfMemory = "out-of-memory"
    case diskFull = "disk-full"
    case supervisorFailure = "supervisor-failure"

    case busyPolling = "busy-polling"
    case preempted
    case unsupported
    case realTime = "real-time"
    case divergence
    case refused

    /// Whether a correct program can have this problem, which only makes it slower or less repeatable.
    package var isWarning: Bool {
      [.busyPolling, .preempted, .unsupported, .realTime, .divergence, .refused].contains(self)
    }

    /// Whether the problem takes the node down.
    package var isFatal: Bool {
      [
        .exit, .cannotStart, .endlessLoop, .outputFlood, .runawayFork, .outOfMemory, .diskFull,
        .supervisorFailure,
      ]
      .contains(self)
    }

    /// How many problems of this kind to report for one node. A bug in a handler repeats with every message,
    /// but a node should never go down without saying why.
    var maxReports: Int {
      if isFatal { return .max }
      return isWarning ? 1 : 3
    }

    /// Whether the problem can keep a reply from counting, even though the program did write one.
    var canSpoilReply: Bool {
      [
        .malformedMessage, .missingNewline, .wrongSource, .missingInReplyTo, .unexpectedReply,
        .malformedReply,
      ]
      .contains(self)
    }
  }

  package let node: NodeID
  package let nodeName: String
  package let time: Instant
  package let kind: Kind
  /// What the node did, without a subject or a period: `wrote a line that isn't JSON`.
  package let summary: String
  /// An excerpt of the offending line, or of the request that went unanswered.
  package let line: String?
  /// What to do about it, in full sentences.
  package let fix: String
  /// The lines of standard error that may say why, if the program has ended or never got ready.
  package let log: [String]

  init(
    _ diagnosis: ProblemDescription, node: NodeID, name: String, time: Instant, line: String?, log: [String]
  ) {
    self.node = node
    nodeName = name
    self.time = time
    kind = diagnosis.kind
    summary = printableExcerpt(of: diagnosis.summary, limit: 400)
    self.line = (line ?? diagnosis.evidence).map { printableExcerpt(of: $0, limit: line == nil ? 800 : 300) }
    fix = printableExcerpt(of: diagnosis.fix, limit: 800)
    self.log = log
  }

  /// A sentence that names the node and says what it did, without a period.
  package var title: String { "\(nodeName) \(summary)" }

  /// The whole problem on several lines: the title, the line and log (indented), and the fix.
  package var message: String {
    let evidence = (line.map { [$0] } ?? []) + log
    return ([title + (evidence.isEmpty ? "." : ":")] + evidence.map { "  " + $0 } + [fix]).joined(
      separator: "\n")
  }

  /// The problem on one line and without a subject, for the trace, which already has the log.
  var predicate: String {
    "\(summary)\(line.map { ": \($0)" } ?? ""). \(fix.hasSuffix(".") ? String(fix.dropLast()) : fix)"
  }
}
