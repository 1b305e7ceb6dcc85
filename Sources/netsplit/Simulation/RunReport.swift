import Console
import Engine
import Sessions

/// The summary of a headless run, printed as text or as JSON. The property names are the JSON keys.
struct RunReport: Encodable {
  /// A script command that had no effect, and why.
  struct Ignored: Encodable {
    let atMicroseconds: Int64
    let command: String
    let reason: String
  }

  let system: String
  let version: Int
  let seed: UInt64
  let endMicroseconds: Int64
  /// The number of events that were executed.
  let events: Int
  /// The number of messages sent. `received`, `lost` and `inFlight` also count messages.
  let sent: Int
  let received: Int
  let lost: Int
  let inFlight: Int
  /// The number of client operations with each outcome.
  let operations: [String: Int]
  /// The number of acknowledged writes that were lost.
  let lostAcknowledged: Int
  let staleReads: Int
  let violations: [String]
  let digest: String
  /// The system's own metrics at the end of the run, by name.
  let metrics: [String: JSONValue]
  let ignoredCommands: [Ignored]

  /// - Parameter unreached: The script's commands that were due after the run ended.
  init(_ world: any World, _ verdict: RunVerdict? = nil, unreached: [Timed<Command>] = []) {
    let verdict = verdict ?? RunVerdict(of: world, requiresProgress: false)
    system = world.schema.description.name
    version = world.schema.description.version
    seed = world.setup.seed
    endMicroseconds = world.now.microseconds
    events = world.eventCount
    let kinds = (0..<world.traceCount).map(world.traceKind)
    func count(_ kind: TraceEntry.Kind) -> Int { kinds.count { $0 == kind } }
    sent = count(.send)
    received = count(.receive)
    lost = count(.lost)
    inFlight = world.inFlightMessages.count
    operations = Dictionary(grouping: world.history, by: \.status.text).mapValues(\.count)
    lostAcknowledged = world.lostAcknowledgedCount
    staleReads = world.rows(of: "stale_reads")?.count ?? 0
    violations = verdict.violations.map(\.summary)
    digest = RecordingText.digestText(world.digest)
    metrics = Dictionary(
      uniqueKeysWithValues: world.schema.metrics.map { ($0.name, JSONValue(world.global($0.name) ?? .none)) })
    let lateCommands = unreached.map {
      IgnoredCommand($0.content, at: $0.position.instant, reason: .runEnded(at: world.now))
    }
    let commandText = CommandText(roster: world.roster)
    ignoredCommands = (world.ignoredCommands + lateCommands).map {
      Ignored(
        atMicroseconds: $0.time.microseconds, command: commandText.print($0.command),
        reason: $0.explanation(in: world.roster))
    }
  }

  func print() {
    let time = Duration.microseconds(endMicroseconds).text
    printLine("\(system) version \(version), seed \(seed), \(time), \(events) events")
    printLine("messages: \(sent) sent, \(received) received, \(lost) lost, \(inFlight) in flight")
    let outcomes = operations.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }
    printLine("operations: " + (outcomes.isEmpty ? "none" : outcomes.joined(separator: ", ")))
    printLine("acknowledged writes lost: \(lostAcknowledged); operations that read stale data: \(staleReads)")
    printMetrics()
    printIgnoredCommands()
    printLine("violations: \(violations.isEmpty ? "none" : "\(violations.count)")")
    for violation in violations { printLine(violation) }
    printLine("digest=\(digest)")
  }

  private func printMetrics() {
    guard !metrics.isEmpty else { return }
    printLine("metrics:")
    for (name, metric) in metrics.sorted(by: { $0.key < $1.key }) { printLine("  \(name): \(metric.value)") }
  }

  private func printIgnoredCommands() {
    guard !ignoredCommands.isEmpty else { return }
    printLine("commands that had no effect: \(ignoredCommands.count)")
    for entry in ignoredCommands {
      printLine("  \(Duration.microseconds(entry.atMicroseconds).text) \(entry.command): \(entry.reason)")
    }
  }
}
