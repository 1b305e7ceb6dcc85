import Engine

/// A property of the whole network, which is set like a system's own settings, but with `link all`.
package enum NetworkSetting: String, CaseIterable, Sendable {
  case delay, jitter, loss

  private static let longestTime: Duration = .seconds(10)

  /// Its name among the system's own settings.
  package var name: String { "network_\(rawValue)" }

  package init?(name: String) {
    guard let setting = Self.allCases.first(where: { $0.name == name }) else { return nil }
    self = setting
  }

  package var summary: String {
    switch self {
    case .delay: "how long a message takes to cross the network"
    case .jitter: "how much sooner or later than that it may arrive"
    case .loss: "the share of messages that the network loses"
    }
  }

  package func schema(with value: Value) -> ParameterSchema {
    return ParameterSchema(
      name: name, type: self == .loss ? .percent : .time, summary: summary,
      rangeText: self == .loss ? "0% to 100%" : "0s to \(Self.longestTime.text)", value: value,
      limits: self == .loss ? nil : 0...Self.longestTime.inMicroseconds, group: "Network")
  }

  /// The values that its control offers, in order.
  package func stops(including value: Value) -> [Value] {
    let milliseconds: [Int] = [0, 1, 2, 5, 10, 20, 30, 50, 75, 100, 150, 200, 300, 500, 1_000, 2_000]
    let percentages: [Int] = [0, 1, 2, 5, 10, 20, 30, 40, 50, 60, 80, 100]
    let usual: [Value] =
      self == .loss
      ? percentages.map { .percent(ppm: $0 * 10_000) } : milliseconds.map { .time(.milliseconds($0)) }
    return (usual + [value]).uniqued().sorted { $0.quantity ?? 0 < $1.quantity ?? 0 }
  }

  package func parseValue(_ reader: inout TokenReader) throws(Diagnostic) -> Value {
    guard self != .loss else { return .percent(ppm: try reader.percent()) }
    let token = reader.peek
    let time = try reader.time("a time such as 50ms")
    guard time <= Self.longestTime else {
      throw reader.unexpected("a \(rawValue) of at most \(Self.longestTime.text)", at: token)
    }
    return .time(time)
  }
}

/// The value of each `NetworkSetting` at one moment.
package struct NetworkState: Equatable, Sendable {
  private var delay: Int64 = 0
  private var jitter: Int64 = 0
  private var lossPPM: Int = 0
  /// The settings that differ from link to link, whose values here are those of a middling one.
  package private(set) var uneven: [NetworkSetting] = []

  /// Looks at the links from the first node, which is enough to tell, and is cheap enough for every frame.
  package init(of world: some WorldView) {
    let roster = world.roster
    let peers = roster.ids.prefix(roster.nodes.count > 1 ? roster.nodes.count : roster.count).dropFirst()
    let links = peers.map { peer in
      let link = world.link(from: NodeID(0), to: peer)
      return NetworkState().applying(LinkChange(delay: link.delay, lossPPM: link.lossPPM))
    }
    guard !links.isEmpty else { return }
    delay = links.map(\.delay).sorted()[links.count / 2]
    jitter = links.map(\.jitter).sorted()[links.count / 2]
    lossPPM = links.map(\.lossPPM).sorted()[links.count / 2]
    uneven = NetworkSetting.allCases.filter { setting in links.contains { $0[setting] != self[setting] } }
  }

  private init() {}

  package subscript(setting: NetworkSetting) -> Value {
    get {
      switch setting {
      case .delay: .time(.microseconds(delay))
      case .jitter: .time(.microseconds(jitter))
      case .loss: .percent(ppm: lossPPM)
      }
    }
    set {
      switch setting {
      case .delay: delay = newValue.quantity ?? delay
      case .jitter: jitter = newValue.quantity ?? jitter
      case .loss: lossPPM = newValue.quantity.map(Int.init) ?? lossPPM
      }
    }
  }

  /// Returns the state after a change to every link.
  package func applying(_ change: LinkChange) -> NetworkState {
    var state = self
    state.lossPPM = change.lossPPM ?? lossPPM
    switch change.delay {
    case nil: break
    case .jitter(_, let spread)?: state.jitter = spread
    case .uniform(let low, let high)?: state.jitter = (high - low) / 2
    default: state.jitter = 0
    }
    state.delay = change.delay?.typical ?? delay
    return state
  }

  /// Returns what changes one setting from this state, along with whatever `change` does.
  package func change(setting: NetworkSetting, to value: Value, with change: LinkChange = LinkChange())
    -> LinkChange
  {
    var state = applying(change)
    var change = change
    state[setting] = value
    if setting == .loss {
      change.lossPPM = state.lossPPM
    } else {
      change.delay =
        state.jitter == 0 ? .constant(state.delay) : .jitter(base: state.delay, spread: state.jitter)
    }
    return change
  }
}

extension Roster {
  /// `link all` spares the clients' own links, and those are all that a single server has.
  private var networkLinks: [LinkSet] {
    nodes.count > 1 ? [.all] : ids.dropFirst().map { .both($0, NodeID(0)) }
  }

  /// Returns the commands that make a change to the whole network.
  package func commands(making change: LinkChange) -> [Command] {
    networkLinks.map { .fault(.link($0, change)) }
  }

  /// Returns what a command does to the whole network, or nil if it isn't one of `commands(making:)`.
  package func networkChange(madeBy command: Command) -> LinkChange? {
    if case .fault(.link(let links, let change)) = command, networkLinks.contains(links) {
      change
    } else {
      nil
    }
  }
}

extension Value {
  /// A count, a number of microseconds, or a share in parts per million.
  package var quantity: Int64? {
    switch self {
    case .int(let count), .percent(let count): Int64(count)
    case .time(let time): time.inMicroseconds
    default: nil
    }
  }
}
