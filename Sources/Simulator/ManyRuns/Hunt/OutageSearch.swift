import Engine
import Figures
import Sessions

/// Crashes each node in turn, leaves it down, and sees whether the clients are still served.
struct OutageSearch: Sendable {
  /// A node that some client can't do without.
  struct Outage: Sendable {
    let node: NodeID
    let script: Script
    let violation: Violation
    /// The operator's request after which the same client is served, if there is one.
    let cure: Command?
  }

  struct Trial: Sendable {
    let outage: Outage?
    let eventCount: Int
    /// Whether a run was cut short, so that having no outage shows nothing.
    var wasTooBusy: Bool = false
  }

  /// One client's request, which succeeds if nothing is down.
  private struct Errand: Sendable {
    let form: RequestForm
    let sender: Int
  }

  private static let maxKinds: Int = 3
  private static let maxSenders: Int = 3

  private let scope: HuntScope
  /// The run at the moment of the crash.
  private let start: ProbeRun
  private var errands: [Errand] = []
  /// The nodes that have yet to be crashed.
  private(set) var remaining: ArraySlice<NodeID>
  private(set) var outages: [Outage] = []
  private(set) var eventCount: Int = 0
  private(set) var runCount: Int = 0
  private var busyCount: Int = 0
  /// Whether even the run without a crash was cut short.
  private(set) var isTooBusy: Bool = false

  init(_ scope: HuntScope) {
    var run: ProbeRun = ProbeRun(Probe(targets: [], repairTime: .zero), scope: scope)
    let forms: [RequestForm] = scope.forms.filter { !$0.isOperators }
    if !forms.isEmpty { run.play(to: scope.time(100)) }
    self.scope = scope
    start = run
    remaining = []
    let distinct: [RequestForm] = forms.filter { form in
      forms.first { $0.usage == form.usage }?.words == form.words
    }
    let reads: [RequestForm] = distinct.filter { $0.effect == .read }
    let updates: [RequestForm] = distinct.filter { $0.effect != .read }
    let chosen: [RequestForm] = Array(updates.prefix(Self.maxKinds - 1) + reads.prefix(1))
    guard !chosen.isEmpty else { return }
    isTooBusy = !run.play(to: failoverEnd)
    guard !isTooBusy else { return }
    errands = chosen.flatMap { form in
      form.senders.indices.prefix(Self.maxSenders).map { Errand(form: form, sender: $0) }
    }.filter { errand in
      var calm: ProbeRun = run
      return calm.isServed(errand.form.command(from: errand.sender, serial: 1), scope: scope)
    }
    eventCount = run.world.eventCount
    if !errands.isEmpty { remaining = scope.servers[...] }
  }

  var hasRequests: Bool { !errands.isEmpty }
  /// How many nodes we can't say anything about.
  var unjudgedCount: Int { remaining.count + busyCount }

  private var failoverEnd: Instant { start.world.now + scope.adaptationTime * 8 / 5 }

  /// Takes the result of `crash(_:)` for the first of the remaining nodes.
  mutating func record(_ result: Trial) {
    remaining.removeFirst()
    runCount += 1
    if result.wasTooBusy { busyCount += 1 }
    eventCount += result.eventCount
    if let outage = result.outage { outages.append(outage) }
  }

  func crash(_ node: NodeID) -> Trial {
    var crashed: ProbeRun = start
    crashed.add([.fault(.crash(node, .plain))], at: start.world.now)
    let isInTime: Bool = crashed.play(to: failoverEnd)
    var eventCount: Int = crashed.world.eventCount - start.world.eventCount
    var wasTooBusy: Bool = !isInTime
    func failure(of errand: Errand, after preparation: [Command] = []) -> ProbeRun? {
      var run: ProbeRun = crashed
      defer { eventCount += run.world.eventCount - crashed.world.eventCount }
      run.add(preparation, at: run.world.now)
      let isFailing: Bool = keepsFailing(errand, in: &run)
      if run.world.eventCount >= HuntRun.maxEvents { wasTooBusy = true }
      return isFailing ? run : nil
    }
    for errand in errands where isInTime && canExpectService(errand, without: node) {
      guard let run = failure(of: errand) else { continue }
      let cure: Command? = scope.promotions(avoiding: node).first { failure(of: errand, after: [$0]) == nil }
      let client: String = scope.roster.name(errand.form.senders[errand.sender])
      let sentence: String = "With \(scope.roster.name(node)) down, \(client) couldn't be served."
      let violation: Violation = Violation(
        guarantee: ClientHarm.down.rawValue, time: run.world.now, cause: .observed(sentence),
        roster: scope.roster)
      let outage: Outage = Outage(node: node, script: run.script, violation: violation, cure: cure)
      return Trial(outage: outage, eventCount: eventCount)
    }
    return Trial(outage: nil, eventCount: eventCount, wasTooBusy: wasTooBusy)
  }

  /// A client that only ever asks its own node is bound to fail without it, unless there's no other to ask.
  private func canExpectService(_ errand: Errand, without node: NodeID) -> Bool {
    let sender: NodeID = errand.form.senders[errand.sender]
    guard let client = scope.roster.client(sender) else { return sender != node }
    guard scope.roster.nearestNode(to: sender) == node else { return true }
    return scope.servers.count == 1 || errand.form.senders.count == 1 && client.maxAttempts > 1
  }

  /// A client may need a try or two to find another server, and its last waits out the time to recover.
  private func keepsFailing(_ errand: Errand, in run: inout ProbeRun) -> Bool {
    // On a lossy network, a few failures in a row can be bad luck.
    let tryCount: Int = NetworkState(of: scope.world)[.loss].quantity == 0 ? 3 : 12
    let firstRequest: Int = run.world.operationCount
    for serial in 1...tryCount {
      if serial == tryCount { run.play(to: max(run.world.now, start.world.now + scope.recoveryTime)) }
      if run.isServed(errand.form.command(from: errand.sender, serial: serial), scope: scope) { return false }
    }
    return run.world.eventCount < HuntRun.maxEvents
      && !run.world.history[firstRequest...].contains {
        $0.isAcknowledged && $0.kind == errand.form.usage.kind
      }
  }
}
