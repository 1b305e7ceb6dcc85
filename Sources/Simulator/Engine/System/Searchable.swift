/// A system whose states can be compared, so that `netsplit model-check` can try all of its schedules.
///
/// The search has no clock, so a node may use time and randomness only to choose its timers' delays. It must
/// treat call numbers as mere names, and never crash a node or halt the run. Any monitors must be `Keyed`.
public protocol Searchable: System where Process: Keyed, Process.Message: Hashable {
  static var searchDefaults: SearchDefaults { get }
}

/// A node or a monitor whose state can be compared.
public protocol Keyed {
  /// Everything that can affect its future behavior or an invariant, apart from its ID and the settings.
  ///
  /// The search explores only one of the states that share a key, so leaving something out can hide a bug.
  var stateKey: [AnyHashable] { get }
}

/// What `netsplit model-check` explores unless it's told otherwise. It should take only a few seconds.
public struct SearchDefaults: Sendable {
  /// Each one is a node and the words of its request, such as `p1 propose mia`.
  public let requests: [String]
  /// The sizes of cluster that the system supports.
  public let nodeCounts: ClosedRange<Int>
  /// The most steps in a run.
  public let steps: Int
  /// The most timers that fire in a run.
  public let timers: Int

  public init(requests: [String], nodeCounts: ClosedRange<Int>, steps: Int, timers: Int) {
    self.requests = requests
    self.nodeCounts = nodeCounts
    self.steps = steps
    self.timers = timers
  }
}

/// What a node does when one of its handlers runs outside a simulation, with the clock at zero.
package struct DetachedStep<N: Node> {
  package let step: Step<N>
  /// The timers that are running afterward, in the order they were set.
  package private(set) var timers: [N.Timer]
  package private(set) var replies: [(call: CallID, value: Value, status: Operation.Status)] = []

  /// - Parameter timers: The timers that are running beforehand, in the order they were set.
  package init(of process: N, _ id: NodeID, timers: [N.Timer], to trigger: Step<N>.Trigger, in roster: Roster)
  {
    var process = process
    var timers = timers
    var io = Effects<N>(random: Random(seed: 0, stream: ""), nodeNames: roster.nodes)
    io.id = id
    switch trigger {
    case .start: process.start(&io)
    case .message(let message, let sender): process.receive(message, from: sender, &io)
    case .request(let request, let call): process.serve(request, call: call, &io)
    case .timer(let timer):
      timers.removeAll { $0 == timer }
      process.wake(timer, &io)
    case .corrupted: break
    }
    var sentMessages: [(message: N.Message, to: NodeID)] = []
    for effect in io.buffer {
      switch effect {
      case .send(let message, let target): sentMessages.append((message, target))
      case .setTimer(let timer, _): timers = timers.filter { $0 != timer } + [timer]
      case .cancel(let timer): timers.removeAll { $0 == timer }
      case .rare: break
      }
    }
    var replies: [(call: CallID, value: Value, status: Operation.Status)] = []
    for case .reply(let reply, let call) in io.rareEffects {
      replies.append((call, reply.value, reply.status))
    }
    step = Step(
      node: id, trigger: trigger, sentMessages: sentMessages, answeredCalls: replies.map(\.call), time: .zero,
      monotonic: .zero, process: process, nodeCount: roster.nodes.count)
    self.timers = timers
    self.replies = replies
  }
}

extension CallID {
  /// Returns the first attempt at an operation.
  package static func first(of number: Int) -> CallID { CallID(number: number, attempt: 1) }
}

extension Invariant {
  /// The state of the monitor, or nil if there's none or it has rejected a step.
  package var monitorKey: [AnyHashable]? {
    guard let monitor else { return nil }
    guard let keyed = monitor as? any Keyed else { preconditionFailure("\(name): the monitor isn't Keyed") }
    return keyed.stateKey
  }
}
