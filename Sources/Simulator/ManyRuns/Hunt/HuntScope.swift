import Engine
import Figures
import Sessions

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

  init(_ scenario: Scenario) {
    var base = scenario
    base.seed = 1
    base.maxClockOffset = .zero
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
    linkDelay = .microseconds(delays.max() ?? 1_000)
    let usual = max(.seconds(1), (world.narrated?.settlingTime ?? .zero) / 3, linkDelay * 10)
    let stretched = usual * max(1, world.recoveryTime / world.schema.guarantees.recoveryTime)
    // Whole tenths of a second keep the times in a break easy to read.
    beat = .milliseconds(stretched.inMicroseconds / 100_000 * 100)
    // What a system declares may only hold for its usual timeouts.
    let longerTimes = zip(world.parameters, world.schema.parameters).compactMap { current, standard in
      if case .time(let time) = current.value, case .time(let usual) = standard.value, time > usual {
        time
      } else {
        nil as Duration?
      }
    }
    recoveryTime = max(world.recoveryTime, (longerTimes.max() ?? .zero) * 10)
  }

  mutating func slowDown(by factor: Int) {
    beat *= factor
    recoveryTime *= factor
  }

  private static func isSetup(_ command: Command) -> Bool {
    guard let name = command.settingName else { return [.link, .clock].contains(command.kind) }
    return name != ParameterSchema.workload.name && name != "scheduling"
  }

  var roster: Roster { base.roster }
  var servers: [NodeID] { roster.nodes.indices.map(NodeID.init) }

  /// Returns the instant that's some hundredths of a beat into a run.
  func time(_ hundredths: Int) -> Instant { .zero + beat * hundredths / 100 }

  func scenario(seed: UInt64) -> Scenario {
    var scenario = base
    scenario.seed = seed
    return scenario
  }
}
