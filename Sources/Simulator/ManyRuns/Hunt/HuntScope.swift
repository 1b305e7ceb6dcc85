import Engine
import Figures
import Sessions
import Stories

/// What a hunt works with: a system with its settings, the requests that it takes, and its sense of time.
struct HuntScope: Sendable {
  /// The scenario with its settings and links, but with no moves, and no requests in the background.
  let base: Scenario
  /// The run before its first event.
  let world: any World
  let forms: [RequestForm]
  /// Free play's requests.
  let traffic: BackgroundWorkload
  /// The longest usual delay from the first node to another.
  let linkDelay: Duration
  /// About how long the system takes to notice a fault and act on it. Every time in a hunt is a share of it.
  private(set) var beat: Duration
  /// How long to wait after the last repair before calling a write lost, or the system stuck.
  private(set) var recoveryTime: Duration
  /// How long the system gets to work around a fault that lasts.
  private(set) var adaptationTime: Duration
  /// The longest of the timers that run while all is well, which is about how soon a silence is noticed.
  private(set) var timeout: Duration
  /// The servers that will take a read or an update themselves, as they would from a client of their own.
  private(set) var directReaders: [NodeID] = []
  private(set) var directWriters: [NodeID] = []
  /// In a system that works through a job of its own, the moments just before each new kind of message.
  private(set) var phases: [Instant] = []
  /// The one node that makes the system's own traffic, if there's only one.
  private(set) var trafficSource: NodeID?
  /// The other servers, starting with those that get the most messages while all is well.
  private(set) var busiestServers: [NodeID] = []
  private(set) var linksInUse: [LinkSet] = []
  let judge: HarmJudge
  /// The harms that the end of a run can show.
  let harmsAtEnd: [ClientHarm]
  /// What stops the system's own traffic, which most runs have no need for.
  let quietSettings: [Command]
  /// Whether the scenario delivers messages by hand, which a hunt can't.
  let isManual: Bool
  let allowsWipingAll: Bool

  /// In a larger system, most servers have other jobs than answering clients.
  private static let maxDirectServers: Int = 7
  /// No fault lasts much longer than this, even to outlast a setting.
  static let maxLifetime: Duration = .seconds(120)

  init(_ scenario: Scenario, allowsWipingAll: Bool) {
    var base = scenario
    base.seed = 1
    // The slight skew that free play gives every system is no part of a design.
    if base.maxClockOffset == Scenario(playground: base.system, seed: 1).maxClockOffset {
      base.maxClockOffset = .zero
    }
    base.workload = BackgroundWorkload()
    base.script = scenario.script.filter { $0.position == .start && Self.isSetup($0.content) }
    let world = base.initialWorld
    let delays = base.roster.nodes.indices.dropFirst().map {
      world.link(from: NodeID(0), to: NodeID($0)).delay.typical
    }
    self.base = base
    self.world = world
    traffic = scenario.workload
    forms = RequestForm.all(in: world)
    let judge = HarmJudge(world, forms: forms)
    self.judge = judge
    harmsAtEnd = judge.harms.filter { judge.canJudge($0) && judge.timeToLast($0) == .zero }
    quietSettings = world.changes(among: world.settings(world.narrated?.quietSettings ?? []))
    isManual = scenario.initialWorld.isManualScheduling
    self.allowsWipingAll = allowsWipingAll
    linkDelay = .microseconds(delays.max() ?? 1_000)
    let usual = max(.seconds(1), (world.narrated?.settlingTime ?? .zero) / 3, linkDelay * 10)
    let stretched = usual * max(1, world.recoveryTime / world.schema.guarantees.recoveryTime)
    // Whole tenths of a second keep the times in a break easy to read.
    beat = .milliseconds(stretched.inMicroseconds / 100_000 * 100)
    // What a system declares may only hold for its usual timeouts.
    let longerTimes = zip(world.parameters, world.schema.parameters).compactMap { current, standard in
      // A lifetime, which is usually long but can be short, is nothing that the system waits for.
      if case .time(let time) = current.value, case .time(let usual) = standard.value, time > usual,
        usual <= Self.maxLifetime || current.limits?.lowerBound ?? 0 > Self.maxLifetime.inMicroseconds
      {
        time
      } else {
        nil as Duration?
      }
    }
    recoveryTime = max(world.recoveryTime, (longerTimes.max() ?? .zero) * 10)
    adaptationTime = max(beat * 5 / 2, (longerTimes.max() ?? .zero) * 5 / 2)
    timeout = beat
  }

  /// Learns the system's phases and timers, and which servers take requests, from runs without faults.
  mutating func study(_ calm: any World) {
    let messages: [MessageName] = (0..<calm.traceCount).filter { calm.traceKind($0) == .receive }
      .compactMap { calm.traceEvent($0).message }
    let links: [LinkSet] = messages.map { .one(from: $0.from, to: $0.to) }
    let loads: [Int] = servers.map { node in messages.count { $0.to == node } }
    // The settings may have stopped the traffic.
    let usual = Scenario(playground: base.system, seed: 1)
    var opening: any World = usual.initialWorld
    opening.run(until: .zero)
    let sources: [NodeID] = usual.roster.ids.filter {
      opening.timers(of: $0).contains { usual.workload.timers.contains($0.name) }
    }
    trafficSource = sources.count == 1 ? roster.id(named: usual.roster.name(sources[0])) : nil
    busiestServers = servers.filter { $0 != trafficSource }.sorted {
      (loads[$1.index], $0) < (loads[$0.index], $1)
    }
    linksInUse = links.uniqued()
    var kinds: Set<String> = []
    for index in 0..<calm.traceCount where forms.isEmpty && calm.traceKind(index) == .receive {
      let event: TraceEvent = calm.traceEvent(index)
      guard let kind = event.message?.kind, kinds.insert(kind).inserted, event.time > time(100) else {
        continue
      }
      phases.append(Instant(microseconds: (event.time.microseconds - 1) / 1_000 * 1_000))
    }
    var run: ProbeRun = ProbeRun(Probe(targets: [], repairTime: .zero), scope: self)
    guard let update = ProbeWriter(scope: self).updates.first, run.play(to: time(100)) else { return }
    let lengths: [Duration] = servers.flatMap(run.world.timers).map { $0.due - $0.setAt }
    timeout = max(beat / 10, lengths.filter { $0 <= adaptationTime }.max() ?? beat / 2)
    guard servers.count <= Self.maxDirectServers, judge.canJudge(.stale) || judge.canJudge(.lost) else {
      return
    }
    func takers(of form: RequestForm) -> [NodeID] {
      servers.filter { server in
        var trial: ProbeRun = run
        return !form.senders.contains(server)
          && trial.isServed(form.command(at: server, serial: 1), scope: self)
      }
    }
    let readers: [NodeID] = forms.first { $0.effect == .read }.map(takers) ?? []
    let writers: [NodeID] = takers(of: update)
    directReaders = readers
    directWriters = writers
  }

  mutating func slowDown(by factor: Int) {
    beat *= factor
    recoveryTime *= factor
    adaptationTime *= factor
  }

  private static func isSetup(_ command: Command) -> Bool {
    guard let name = command.settingName else { return [.link, .clock].contains(command.kind) }
    return name != ParameterSchema.workload.name && name != "scheduling"
  }

  /// Whether the network has been set to lose more messages than it usually does.
  var hasExtraLoss: Bool {
    let usual: NetworkState = NetworkState(of: Scenario(playground: base.system, seed: 1).initialWorld)
    return NetworkState(of: world)[.loss].quantity ?? 0 > usual[.loss].quantity ?? 0
  }

  var roster: Roster { base.roster }
  var servers: [NodeID] { roster.nodes.indices.map(NodeID.init) }

  /// The servers that may store the data. A system only says which for its usual size.
  var replicas: [NodeID] {
    let description: SystemDescription = world.schema.description
    let count: Int? = servers.count == description.nodes.count ? description.replicaCount : nil
    return Array(servers.prefix(count ?? .max))
  }

  /// Returns whether a node only stands for the users, so that crashing it would be no fault of the system's.
  func isAudience(_ node: NodeID) -> Bool {
    node == trafficSource && !roster.clients(attachedTo: node).isEmpty
  }

  /// Returns the operator's requests that could put another node in one's place.
  func promotions(avoiding victim: NodeID) -> [Command] {
    forms.filter { $0.isOperators && $0.usage.arguments.isEmpty }.flatMap { form in
      form.senders.filter { $0 != victim && !roster.isClient($0) }.map { Command.call($0, form.words) }
    }
  }

  /// Nothing survives the loss of every disk, so that would teach nothing, unless there's only one.
  func isWorthReporting(_ cause: Cause) -> Bool {
    allowsWipingAll || replicas.count == 1 || !cause.wipedNodes.isSuperset(of: replicas)
  }

  /// Returns false if a violation only means that the system is slow to recover, or nil if we can't tell.
  func isLasting(_ violation: Violation, in world: any World) -> Bool? {
    guard violation.isLivenessViolation else { return true }
    return HarmJudge.staysStuck(world, breaking: violation.guarantee, recoveryTime: recoveryTime)
  }

  /// Returns the instant that's some hundredths of a beat into a run.
  func time(_ hundredths: Int) -> Instant { .zero + beat * hundredths / 100 }

  /// Returns the settings that guard against a harm by being long, such as how long a key is kept.
  func lifetimes(guarding harm: ClientHarm) -> [ParameterSchema] {
    let settings: [Command] = judge.safeguards(against: harm, in: world).flatMap { $0.commands(in: world) }
    return world.parameters.filter { setting in
      settings.contains {
        guard case .set(setting.name, .time(let safe)) = $0, case .time(let own) = setting.value,
          own <= safe || safe > Self.maxLifetime
        else { return false }
        // One that can't be set to anything short is in the model's own calendar.
        return setting.limits?.lowerBound ?? 0 <= Self.maxLifetime.inMicroseconds
      }
    }
  }

  /// The lengths of the settings that an ordinary run's fault doesn't outlast, shortest first.
  var lifetimes: [Duration] {
    let guarding: [ParameterSchema] = judge.harms.flatMap(lifetimes)
    return world.parameters.compactMap { setting -> Duration? in
      guard case .time(let time) = setting.value, time > beat * 3 else { return nil }
      return time <= Self.maxLifetime || guarding.contains(setting) ? min(time, Self.maxLifetime) : nil
    }.uniqued().sorted()
  }

  func scenario(for probe: Probe) -> Scenario {
    var scenario = (probe.keepsTraffic ? [] : quietSettings).reduce(base) { $0.starting(with: $1) }
    scenario.seed = probe.seed
    return scenario
  }
}
