import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Engine
@testable import Panels
@testable import Stage

/// Presses random keys in states where lists are empty or about to shrink.
///
/// Random keys quickly leave such a state, so they come in short bursts that each start from it again. After
/// a crash, the last test case that started names the system and the state. To reproduce it, run
/// `NETSPLIT_LONG=full swift test --filter KeyStorm`.
@Suite(.long, .serialized)
struct KeyStormTests {
  enum State: CaseIterable {
    case nodesDown, clientsDown, noClients, nothingInFlight, longLists
  }

  private static let systems = Catalog.netsplit.all.map(\.schema.description.name)
  /// A full run tries every system in every state. Otherwise every other system gets one of the states.
  private static let cases = systems.enumerated().flatMap { index, system in
    Sample.depth([State.allCases[index % State.allCases.count]], full: State.allCases).map { (system, $0) }
  }

  /// Inputs that open or focus a list. Each burst starts with one.
  private static let openers = [
    "a", "m", "k", "x", "p", "?", "/", "E", "v", "tab", ":view space-time", ":focus events",
    ":view bars", ":view settings", "W", ":view story", ":filter kind receive",
    ":view deliveries", ":view history", ":focus inspector",
  ]
  private static let moves = [
    "down", "down", "up", "up", "left", "right", "enter", "pgup", "pgdn", "home", "end", "1", "9", "S",
    "O", "tab", "shift-tab",
  ]
  /// Inputs that can make the open list shorter.
  private static let shrinkers = [
    ":seek -1s", ",", "z", "0", "[", "v", "C", "d", ":seek start", ":reset step",
  ]
  private static let sizes = [Size(80, 24), Size(80, 24), Size(40, 12), Size(160, 45)]

  @Test(arguments: Sample.of(cases, every: 2))
  func `no key crashes the app in an edge-case state`(_ system: String, _ state: State) throws {
    let initialPlay = try Self.play(system, in: state)
    let seed = try #require(Self.systems.firstIndex(of: system))
    var random = Splitmix(UInt64(seed))
    let openers = Sample.depth([Self.openers[seed % Self.openers.count]], full: Self.openers)
    for opener in openers {
      var play = initialPlay
      play.size = Self.sizes[random.next(Self.sizes.count)]
      let inputs = [opener] + Self.burst(for: play, &random)
      for input in inputs {
        try Self.send(input, to: &play)
        let cursor = play.renderScreen().cursor
        #expect(cursor.map(Rect(play.size).contains) ?? true, "netsplit play \(system), \(state): \(inputs)")
      }
    }
  }

  /// Returns inputs that move around in the open list, shrink it, move again, and end with arbitrary keys.
  private static func burst(for play: PlayScreen, _ random: inout Splitmix) -> [String] {
    func pick(_ count: Int, from inputs: [String]) -> [String] {
      (0..<count).map { _ in inputs[random.next(inputs.count)] }
    }
    let nodeCountCommands = play.world.parameters.filter(\.isNodeCount).map {
      ":set \($0.name) \($0.limits?.lowerBound ?? 1)"
    }
    let boundKeys =
      CommandTable.bindings.flatMap(\.keys).map(\.description) + "cCfskxphdougarw".map(String.init)
    return pick(4, from: moves) + pick(1, from: shrinkers + nodeCountCommands) + pick(3, from: moves)
      + pick(Sample.count(2, full: 8), from: boundKeys)
  }

  /// Sends a key by its name, or a command that starts with a colon.
  private static func send(_ input: String, to play: inout PlayScreen) throws {
    if let key = Key(input) {
      _ = play.update(key)
    } else {
      try #require(input.hasPrefix(":"))
      // Close any dialog before typing, as a user would.
      if play.dialog != nil { _ = play.update(.escape) }
      _ = play.run(line: String(input.dropFirst()))
    }
    play.tick(.milliseconds(30))
  }

  private static func play(_ name: String, in state: State) throws -> PlayScreen {
    let system = try Catalog.netsplit.entry(named: name)
    let description = system.schema.description
    let roster = Roster(nodes: description.nodes, clients: state == .noClients ? [] : description.clients)
    var session = Session(Scenario(system: system, seed: 1, roster: roster))
    func submit(_ lines: [String]) throws {
      for line in lines { try session.submit(try session.commandText.parse(line)) }
    }
    func crash(_ ids: [NodeID]) throws {
      try submit(ids.filter { session.world.condition(of: $0) != .down }.map { "crash \(roster.name($0))" })
    }
    switch state {
    case .nodesDown: try crash(roster.ids.filter { !roster.isClient($0) })
    case .clientsDown: try crash(roster.ids.filter { roster.isClient($0) })
    case .noClients: break
    case .nothingInFlight:
      try crash(Array(roster.ids))
      session.advance(by: .seconds(60))
      try #require(!session.world.hasInFlightMessages)
    case .longLists:
      _ = session.advance(to: .zero + .seconds(1), maxEvents: 300)
      try submit(description.examples.map { "op \(roster.clients.first?.name ?? roster.names[0]) \($0)" })
      _ = session.advance(to: .zero + .seconds(2), maxEvents: 100)
      session.bookmark("earlier")
    }
    return PlayScreen(session)
  }
}
