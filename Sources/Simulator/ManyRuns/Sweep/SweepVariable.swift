import Engine
import Sessions

/// Why a sweep can't be made. `description` is the message for the user.
package struct SweepError: Error, Equatable, Sendable, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

/// The one thing that a sweep varies.
package enum SweepVariable: Equatable, Sendable {
  case setting(ParameterSchema)
  case network(NetworkSetting)
  /// How many requests free play sends in the background each second.
  case traffic
  /// How far one node's clock jumps.
  case skew
  case seed
  /// Each point is a file of its own.
  case scenario

  /// Returns what can be varied, starting with luck, the size, the load and the network.
  package static func all(in scenario: Scenario) -> [SweepVariable] {
    let schema = scenario.system.schema
    let skew: SweepVariable? = scenario.initialWorld.playground.featuredMoves.contains(.clock) ? .skew : nil
    let first = [.seed, schema.sizeParameter.map(setting), load(in: scenario), skew].compactMap(\.self)
    let settings = schema.parameters.filter { $0.limits != nil || $0.choices != nil }.map(setting)
    return first + NetworkSetting.allCases.map(network) + settings.filter { !first.contains($0) }
  }

  /// Returns what decides how much work a run has. A system that makes its own calls that its `rate`.
  static func load(in scenario: Scenario) -> SweepVariable? {
    let rate = scenario.system.schema.parameters.first { $0.name == "rate" }
    return rate.map(setting) ?? (scenario.workload.requests.isEmpty ? nil : .traffic)
  }

  /// Finds a variable by its name. It can leave out `network_` or `clock_`, unless a setting has that name.
  package init(named name: String, in scenario: Scenario) throws(SweepError) {
    let all = Self.all(in: scenario)
    let typed = name.lowercased().replacing("-", with: "_")
    let spellings: [String] = [typed, "network_\(typed)", "clock_\(typed)"]
    guard let match = spellings.compactMap({ name in all.first { $0.name == name } }).first else {
      let names = all.map(\.name)
      throw SweepError(
        "\(scenario.system.name) has nothing called \(quotedForMessage(name)) to vary"
          + "\(didYouMean(typed, among: names)) (it has \(names.joined(separator: ", ")))")
    }
    self = match
  }

  package var name: String {
    switch self {
    case .setting(let setting): setting.name
    case .network(let setting): setting.name
    case .traffic: "traffic"
    case .skew: "clock_skew"
    case .seed: "seed"
    case .scenario: "scenario"
    }
  }

  package var label: String {
    if case .setting(let setting) = self { setting.label } else { spelledOut(name).capitalizedFirst }
  }

  package var summary: String {
    switch self {
    case .setting(let setting): setting.summary
    case .network(let setting): setting.summary
    case .traffic: "how many requests are sent each second"
    case .skew: "how far one node's clock is off"
    case .seed: "was that luck?"
    case .scenario: ""
    }
  }

  /// Returns its value at one moment of a run.
  package func value(in world: any World, of scenario: Scenario) -> Value {
    switch self {
    case .setting(let setting): world.global(setting.name) ?? setting.value
    case .network(let setting): NetworkState(of: world)[setting]
    case .traffic: .int(max(1, Int((Duration.seconds(1) / scenario.workload.interval).rounded())))
    case .skew:
      .time(
        .microseconds(
          world.nodes.map { abs(($0.clockError - $0.initialClockError).inMicroseconds) }.max() ?? 0))
    case .seed: .int(Int(clamping: world.setup.seed))
    case .scenario: .none
    }
  }

  /// Parses one value, as `set` would.
  func parseValue(_ text: String, in scenario: Scenario) throws(Diagnostic) -> Value {
    var reader = try TokenReader(text)
    let value: Value
    switch self {
    case .setting(let setting):
      let parser = CommandText(roster: scenario.roster, schema: scenario.system.schema)
      return if case .set(_, let value) = try parser.parse("set \(setting.name) \(text)") { value } else {
        .none
      }
    case .network(let setting): value = try setting.parseValue(&reader)
    case .traffic: value = .int(try reader.integer("a number of requests a second", in: 1...1_000))
    case .skew:
      value = .time(try reader.time("a time such as 500ms"))
    case .seed, .scenario: value = .int(try reader.integer("a seed", in: 0...1_000_000_000_000))
    }
    try reader.expectEnd()
    return value
  }
}

extension ParameterSchema {
  /// All of its values, unless it's a number.
  var choices: [Value]? {
    switch type {
    case .bool: [.bool(false), .bool(true)]
    case .symbol(let names): names.map(Value.text)
    default: nil
    }
  }
}
