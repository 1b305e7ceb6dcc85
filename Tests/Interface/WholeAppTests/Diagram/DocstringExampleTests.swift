import Engine
import Figures
import Foundation
import TestSupport
import Testing

@testable import App

/// Compiles and runs the examples that a contributor meets first.
@Suite struct DocstringExampleTests {
  @Test(arguments: ["Engine/System/System", "Engine/System/Node", "Figures/Diagram"])
  func `a docstring's example is the code in this file`(_ name: String) throws {
    let file = projectRoot.appending(path: "Sources/Simulator/\(name).swift")
    let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
    let example = lines.drop { $0 != "/// ```swift" }.dropFirst().prefix { $0 != "/// ```" }
    let code = example.map { $0.dropFirst("/// ".count) }.joined(separator: "\n")
    let isCompiled = try String(contentsOfFile: #filePath, encoding: .utf8).contains(code)
    #expect(!example.isEmpty && isCompiled, "copy the example in \(name).swift to this file")
  }

  @Test func `the examples make a system that can be played`() {
    var play = PlayScreen.free(SystemEntry(PingPong.self))
    _ = play.run(line: "seek 3500ms")
    #expect(play.world.nodes.map { $0.inspection?["pongs"] } == [.int(3), .int(3)])
    #expect(play.renderScreen().rows.contains { $0.contains("3 pongs") })
  }
}

struct PingPong: System {
  var interval = Duration.seconds(1)

  static let description = SystemDescription(
    name: "ping-pong", version: 1, title: "Ping-pong", summary: "Two nodes ping each other.",
    sources: ["RFC 792"], omissions: "timeouts", nodes: ["n1", "n2"])

  static let parameters: [Parameter<Self>] = [
    .time("interval", \.interval, .milliseconds(10) ... .seconds(5), "the time between pings")
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Pinger {
    Pinger(peers: nodes.filter { $0 != id }, interval: interval)
  }

  func reconfigure(_ node: inout Pinger) { node.interval = interval }
}

struct Pinger: Node {
  typealias Request = Never
  enum Message: NamedKinds { case ping, pong }
  enum Timer: NamedKinds { case ping }

  let peers: [NodeID]
  var interval: Duration
  var pongCount = 0

  static let fields: [NodeField<Self>] = [
    NodeField("pongs", .int, "how many answers it has received") { .int($0.pongCount) }
  ]

  mutating func start(_ io: inout Effects<Self>) { io.setTimer(.ping, after: interval) }

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    io.broadcast(.ping, to: peers)
    io.setTimer(.ping, after: interval)
  }

  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
    switch message {
    case .ping: io.send(.pong, to: sender)
    case .pong: pongCount += 1
    }
  }
}

extension PingPong: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let members = run.replicas.map { node in
      let line = Card.Line(counted(node.process?.pongCount ?? 0, "pong"))
      return Cluster.Member(Card(node.id, [line]))
    }
    let traffic = Headline(count: run.inFlightMessages.count, "message", "in flight")
    return Diagram(headlines: [traffic], Cluster(members, lineCount: 1, in: run))
  }
}
