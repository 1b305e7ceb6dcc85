import Engine
import Sessions
import Testing

@testable import Figures

/// n1 sends n2 a parcel every 100 ms, and n2 sends a receipt. The user sends nothing unless it's told to.
@Suite struct ObstacleTests {
  private static let (n1, n2, user) = (NodeID(0), NodeID(1), NodeID(2))
  private static let deliveries = Messages.along([n1, n2], sending: "parcel", reply: "receipt")
  private static let requests = Messages.calls(from: [user], to: [n1])

  private func world(after script: String) throws -> any World {
    WorldDriver(playing: try Courier.run(script)).world
  }

  private func fates(_ obstacle: Obstacle?) -> [MessageFate.Kind?] { obstacle?.citations.map(\.fate) ?? [] }

  @Test(arguments: [
    ("crash n2", Obstacle.Effect.dropsAll, MessageFate.Kind.lost(.receiverDown)),
    ("freeze n2", .holds, .waiting(.frozenReceiver)), ("isolate n2", .dropsAll, .lost(.partition)),
    ("cut n2>n1", .dropsAll, .lost(.cut)), ("cut n1>n2 kind parcel", .dropsAll, .lost(.messageKindCut)),
    ("link n1>n2 loss 50%", .dropsSome, .lost(.random)), ("link n2>n1 300ms", .delays, .waiting(.slowLink)),
  ])
  func `a fault is named for what it did to a message`(
    move: String, effect: Obstacle.Effect, fate: MessageFate.Kind
  ) throws {
    let world = try world(after: "at 1s \(move)")
    let obstacle = try #require(world.obstacle(to: Self.deliveries))
    #expect(obstacle.effect == effect && fates(obstacle) == [fate])
    #expect(obstacle.citations.map(\.move) == [world.traceIndex(ofLandmark: world.landmarkCount - 1)])
  }

  @Test(arguments: [
    "crash n1", "freeze n1", "slow n1 20", "cut user>n1", "cut n1>user", "link user>n1 900ms",
  ])
  func `a fault isn't named until a message runs into it`(move: String) throws {
    let idle = try world(after: "at 1s \(move)")
    #expect(!idle.isClear(Self.requests) && idle.obstacle(to: Self.requests) == nil)
    #expect(try world(after: "at 1s \(move); at 1500ms op user read x").obstacle(to: Self.requests) != nil)
  }

  @Test(arguments: ["crash n2", "freeze n2", "cut n2>n1"])
  func `nothing beyond a lost request gets the blame`(move: String) throws {
    let world = try world(after: "at 500ms cut n1>n2; at 1s \(move)")
    #expect(fates(world.obstacle(to: Self.deliveries)) == [.lost(.cut)])
    #expect(world.obstacle(to: Self.deliveries)?.citations.first?.message?.kind == "parcel")
  }

  @Test(arguments: [("crash n2", "isolate n2"), ("isolate n2", "crash n2"), ("isolate n2", "crash n1")])
  func `of two outages on one link, only the first is named`(first: String, second: String) throws {
    let world = try world(after: "at 500ms \(first); at 1s \(second)")
    let moves = world.obstacle(to: Self.deliveries)?.citations.map(\.move)
    #expect(moves == [world.traceIndex(ofLandmark: world.landmarkCount - 2)])
  }

  @Test func `what a lossy link dropped is no witness for a later cut`() throws {
    let script = "at 100ms link user>n1 loss 99%; at 200ms op user read x; at 1999ms cut user>n1"
    #expect(try world(after: script).obstacle(to: Self.requests)?.effect == .dropsSome)
  }

  @Test func `a slow node doesn't get the blame for a loss`() throws {
    let world = try world(after: "at 500ms slow n1 20; at 1s link n1>n2 loss 50%")
    #expect(fates(world.obstacle(losing: Self.deliveries)) == [.lost(.random)])
  }

  @Test func `a sender that has stopped is named for the messages that it never sent`() throws {
    let obstacle = try world(after: "at 1s crash n1").obstacle(to: Self.deliveries)
    #expect(fates(obstacle) == [nil] && obstacle?.citations.first?.node == Self.n1)
  }

  @Test(arguments: [
    ("cut user>n1", "heal"), ("crash n1", "restart n1"), ("isolate n1", "heal"),
    ("link user>n1 300ms", "heal"),
  ])
  func `a fault doesn't inherit the losses of an earlier one`(move: String, repair: String) throws {
    let script = "at 500ms \(move); at 600ms op user read x; at 1900ms \(repair); at 1999ms \(move)"
    #expect(try world(after: script).obstacle(to: Self.requests) == nil)
  }

  @Test(arguments: [
    ("cut n1>n2", "The link from n1 to n2 was down"), ("cut n1-n2", "The link between n1 and n2 was down"),
    ("cut n2>n1", "The replies from n2 to n1 were being lost"), ("isolate n2", "n2 was cut off from n1"),
    ("partition n1 | n2 user", "n1 was cut off from n2"),
  ])
  func `the clause says which way was broken, and which side was cut off`(move: String, words: String) throws
  {
    #expect(try world(after: "at 1s \(move)").obstacle(to: Self.deliveries)?.opening == words)
  }

  @Test func `a partial list of what a node couldn't reach is left out`() throws {
    let world = try world(after: "at 1s partition n1 | n2 user")
    #expect(world.obstacle(to: .all([Self.deliveries, Self.requests]))?.clause == "n1 was cut off")
  }

  @Test func `a cut for one kind of message is no obstacle to another`() throws {
    let world = try world(after: "at 1s cut n2>n1 kind receipt")
    #expect(world.obstacle(to: .among([Self.n1, Self.n2])) != nil)
    #expect(world.isClear(.from([Self.n2], to: [Self.n1], sending: "parcel")))
  }
}
