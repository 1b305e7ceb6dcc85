import Engine
import Sessions
import Testing

/// The ways in which a later release might have edited `Ticker`.
private protocol Edition: Sendable {
  /// Whether it has another field, a note, and an invariant that the run violates.
  static var isAnnotated: Bool { get }
  static var period: Duration { get }
}

private enum Original: Edition {
  static let isAnnotated = false
  static let period = Duration.milliseconds(100)
}

private enum Annotated: Edition {
  static let isAnnotated = true
  static let period = Original.period
}

private enum Slower: Edition {
  static let isAnnotated = false
  static let period = Duration.milliseconds(101)
}

/// It borrows the name of a system that had one invariant and a `balance` in release 1.0.
private struct Ticker<E: Edition>: System {
  static var description: SystemDescription {
    SystemDescription(
      name: "bank-broadcast", version: 1, title: "Ticker", summary: "Counts.", sources: [], omissions: "",
      nodes: ["n1"])
  }

  static var parameters: [Parameter<Self>] { [] }

  static var invariants: [Invariant<Counter>] {
    (E.isAnnotated ? [5, 2] : [5]).map { limit in
      Invariant<Counter>("it stays below \(limit)") { counters in counters.allSatisfy { $0.count < limit } }
    }
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Counter { Counter() }
  func reconfigure(_ node: inout Counter) {}

  struct Counter: Node {
    typealias Request = Never
    enum Message: String, CaseIterable, NamedKinds { case unused }
    enum Timer: String, CaseIterable, NamedKinds { case tick }

    var count = 0

    static var fields: [NodeField<Counter>] {
      (E.isAnnotated ? ["ticks", "balance"] : ["balance"]).map { name in
        NodeField(name, .int, "how often it has ticked") { .int($0.count) }
      }
    }

    mutating func start(_ io: inout Effects<Self>) { io.setTimer(.tick, after: E.period) }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {}

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      count += 1
      if E.isAnnotated { io.note("ticks") }
      start(&io)
    }
  }
}

@Suite struct EditedModelTests {
  private func replay<E: Edition>(with edition: E.Type, endingIn line: String) throws -> (Run, any World) {
    let system = SystemEntry(Ticker<E>.self)
    let text = "\(RecordingText.header)\nrun a\nsystem bank-broadcast\n1s \(line)\n"
    let run = try #require(try RecordingText.read(text, systems: Catalog([system])).recording.runs.last)
    return (run, WorldDriver(playing: run).world)
  }

  @Test(arguments: RunDigest.Kind.allCases, [1, 3])
  func `new notes, fields and checks keep a recording in sync, but new behavior doesn't`(
    kind: RunDigest.Kind, stride: Int
  ) throws {
    let original = try replay(with: Original.self, endingIn: "reached").1
    let bits = original.digest(of: kind == .events ? .events : .everything, stride: stride)
    let end = "end \(RunDigest(kind, bits: bits, stride: stride).text)"
    let (run, annotated) = try replay(with: Annotated.self, endingIn: end)
    #expect(annotated.digest != original.digest && run.isInSync(with: annotated) == true)
    #expect(try run.isInSync(with: replay(with: Slower.self, endingIn: end).1) == false)
  }
}
