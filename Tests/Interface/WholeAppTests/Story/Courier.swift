import Engine
import Figures
import Sessions

/// n1 sends parcels to n2, and a narrator says whatever the settings tell it to, true or not.
struct Courier: System {
  enum Delivery: String, CaseIterable { case resend, once }
  enum Boast: String, CaseIterable { case silence, transit, safety, availability }

  struct Read: ClientRequest {
    static let usages = [Usage("read", ["KEY"], "counts the parcels")]

    let effect = Operation.Effect.none
    let key: String? = nil
    let input: Value? = nil

    init?(words: [Word]) {}
  }

  struct Depot: Node {
    enum Message: NamedKinds { case parcel(Int), receipt(Int) }
    enum Timer: NamedKinds { case send }

    static let fields: [NodeField<Self>] = []

    let isSender: Bool
    var delivery: Delivery

    /// The parcels that it has received.
    var disk: Set<Int> = []
    var sentCount = 0
    var unconfirmed: [Int] = []

    mutating func start(_ io: inout Effects<Self>) {
      if isSender { io.setTimer(.send, after: .milliseconds(70)) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      if delivery == .once { unconfirmed = [] }
      if sentCount < 25 {
        sentCount += 1
        unconfirmed.append(sentCount)
      }
      for number in unconfirmed { io.send(.parcel(number), to: NodeID(1)) }
      io.setTimer(.send, after: .milliseconds(100))
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .parcel(let number):
        disk.insert(number)
        io.send(.receipt(number), to: sender)
      case .receipt(let number): unconfirmed.removeAll { $0 == number }
      }
    }

    func serve(_ request: Read, call: CallID, _ io: inout Effects<Self>) {
      io.reply(.int(sentCount), to: call)
    }
  }

  var delivery = Delivery.resend
  var boast = Boast.silence
  var hasRemark = false
  var hasWitness = true

  static let description = SystemDescription(
    name: "courier", version: 1, title: "Courier", summary: "One node sends parcels to another.", sources: [],
    omissions: "", nodes: ["n1", "n2"], clients: [Client(name: "user", near: "n1")])

  static let parameters: [Parameter<Self>] = [
    .choice("delivery", \.delivery, "whether a parcel is sent until it's confirmed"),
    .choice("boast", \.boast, "the reassurance in the headline and the summary"),
    .flag("remark", \.hasRemark, "whether the narrator says what's in the parcels' way"),
    .flag("witness", \.hasWitness, "whether that has a witness"),
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Set<Int>>) -> Depot {
    var depot = Depot(isSender: id.index == 0, delivery: delivery)
    if case .restart(let disk) = power { depot.disk = disk }
    return depot
  }

  func reconfigure(_ node: inout Depot) { node.delivery = delivery }

  /// Returns a run of two seconds, given a scenario's lines with semicolons between them.
  static func run(_ script: String) throws -> Run {
    let lines = ["system courier"] + script.split(separator: "; ").map(String.init)
    let scenario = try ScenarioText.read(lines, systems: Catalog([SystemEntry(Courier.self)]))
    return Run(name: "test", scenario: scenario, branches: Branches(end: try Position(parsing: "2s")))
  }
}

extension Courier: Narrated, Illustrated {
  static let indicators: [Indicator<Self>] = [
    .losses("skipped", missing: gapCount) { cost, _ in "n2 missed \(counted(cost.count, "parcel"))." }
  ]

  static let safeguards = [
    Safeguard("Resending", set: "delivery resend", tradeoff: "It takes more messages.", lesson: "rpc")
  ]

  static let defenses = [
    Defense(
      "Nothing were resent", set: "delivery once", onWhen: ["delivery resend"], measuredBy: ["skipped"],
      credit: "Resending saved the parcels.", lesson: "rpc")
  ]

  static let concerns: [Concern<Self>] = [.condition("parcels are held up", .notable, report: remark)]

  @Sendable private static func remark(on run: Simulation<Self>) -> Symptom? {
    let deliveries = Messages.along([NodeID(0), NodeID(1)], sending: "parcel", reply: "receipt")
    guard run.system.hasRemark, let obstacle = run.obstacle(to: deliveries) else { return nil }
    let sentence = "n1 couldn't get a receipt, because \(obstacle.clause)."
    let now = "n1 keeps sending."
    guard run.system.hasWitness else { return Symptom(fact: sentence, now: now) }
    return Symptom(sentence, now: now, witness: .sent("parcel")).citing(obstacle)
  }

  /// Counts a loss only once a later parcel reveals it.
  @Sendable private static func gapCount(in run: Simulation<Self>) -> Int {
    let received = run.replicas[1].disk ?? []
    return (received.max() ?? 0) - received.count
  }

  private static func reassurance(in run: Simulation<Self>) -> String? {
    let hasAll = run.replicas[0].process?.sentCount == run.replicas[1].disk?.count
    return switch run.system.boast {
    case .silence: nil
    case .transit: hasAll ? nil : "Some are in transit"
    case .safety: "Nothing is lost"
    case .availability: "The count is available"
    }
  }

  static func summary(of run: Simulation<Self>) -> String? { reassurance(in: run).map { $0 + "." } }

  static func diagram(of run: Simulation<Self>) -> Diagram {
    let fate = run.system.boast == .safety ? "lost" : "skipped"
    return Diagram(headlines: [
      Headline(count: gapCount(in: run), "parcel", fate, detail: reassurance(in: run) ?? "")
    ])
  }
}
