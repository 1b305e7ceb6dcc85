/// An action that changes a run from the outside. `CommandText` converts commands to and from one line of
/// text.
public enum Command: Hashable, Sendable {
  case fault(Fault)

  /// Starts an operation at a client, or directly at a node. The words spell out one of the system's
  /// requests.
  case call(NodeID, [Word])

  /// Sets one of the system's parameters, or the built-in `scheduling` or `workload` parameter.
  case set(parameter: String, to: Value)
}

/// One word of a request, such as its name or an argument.
public struct Word: Hashable, Sendable {
  public let text: String

  /// Whether the word was written in quotes.
  public let isQuoted: Bool

  public init(_ text: String, quoted: Bool = false) {
    self.text = text
    isQuoted = quoted
  }
}

/// A fault, or a command that ends or repairs one.
public enum Fault: Hashable, Sendable {
  case crash(NodeID, CrashKind)
  case restart(NodeID)
  case freeze(NodeID, for: Duration?)
  case thaw(NodeID)

  /// Slows down a node's handling of each event by a factor of `times`. If the system's events normally
  /// take no time, the factor applies to a base of 1 ms. A factor of 1 restores normal speed.
  case slow(NodeID, times: Int)

  /// Fires a running timer immediately. If several have the same name, `number` picks one, counting from 1
  /// in the order they were set.
  case fire(NodeID, timer: String, number: Int = 1)

  /// Disconnects every pair of endpoints that don't share a side. A node on two sides can talk to both.
  case partition([[NodeID]])

  /// Separates these endpoints from everyone else. A client stays with its nearest node unless the client
  /// itself is listed. Unlike the `partition` command, this adds to the current partition instead of
  /// replacing it, so it never reconnects anything. The trace shows the resulting partition.
  case isolate([NodeID])

  /// Blocks all messages on a link, or only those of one kind.
  case cut(LinkSet, kind: String? = nil)

  /// Undoes the cut for one message kind, or every cut on the link if `kind` is nil.
  case restore(LinkSet, kind: String? = nil)

  /// Queues new messages on a link for the given duration, then sends them on in order.
  case clog(LinkSet, for: Duration)

  /// Removes every partition, cut and clog, and resets all links to the scenario's settings.
  case heal

  case link(LinkSet, LinkChange)
  case drop(MessageName)
  case duplicate(MessageName)
  case hold(MessageName)
  case release(MessageName)
  case deliver(MessageName)

  /// Corrupts a message's payload in a way that the system defines.
  case corrupt(MessageName)

  /// Moves a local clock by `jump`, sets its drift rate in parts per million, or both.
  case clock(NodeID, jump: Duration?, driftPPM: Int?)
}

/// What a crash destroys besides the node's memory and timers.
public enum CrashKind: String, Hashable, Sendable, CaseIterable {
  /// Nothing else.
  case plain

  /// The entire disk.
  case wipe

  /// The last handler's disk write, which was never synced.
  case unsynced

  /// Part of the last handler's disk write. The system defines which part survives.
  case torn
}

/// One direction of a link, both directions, or all links between nodes.
public enum LinkSet: Hashable, Sendable {
  case one(from: NodeID, to: NodeID)
  case both(NodeID, NodeID)
  case all
}

/// The distribution of a link's message delays. All times are in microseconds.
public enum Delay: Hashable, Sendable {
  case constant(Int64)

  /// `base` plus or minus up to `spread`, but never below 0.
  case jitter(base: Int64, spread: Int64)

  case uniform(Int64, Int64)
  case exponential(mean: Int64)

  /// `sigmaPPM` is the standard deviation of the logarithm, in millionths.
  case logNormal(median: Int64, sigmaPPM: Int)

  /// `alphaPPM` is the shape parameter, in millionths. Smaller values give a heavier tail.
  case pareto(minimum: Int64, alphaPPM: Int)
}

/// The changes that a `link` command makes. A nil property leaves that setting unchanged.
///
/// Probabilities are in parts per million.
public struct LinkChange: Hashable, Sendable {
  public var delay: Delay?
  public var lossPPM: Int?
  public var duplicatePPM: Int?
  public var reorderPPM: Int?

  public init(delay: Delay? = nil, lossPPM: Int? = nil, duplicatePPM: Int? = nil, reorderPPM: Int? = nil) {
    self.delay = delay
    self.lossPPM = lossPPM
    self.duplicatePPM = duplicatePPM
    self.reorderPPM = reorderPPM
  }
}

/// Identifies a message within a run. For example, `n1>user reply#1` is the first reply that n1 sent to user.
public struct MessageName: Hashable, Sendable {
  public var from: NodeID
  public var to: NodeID
  public var kind: String
  public var number: Int

  /// Which duplicate this is, starting at 1, or nil for the original.
  public var copy: Int?

  public init(from: NodeID, to: NodeID, kind: String, number: Int, copy: Int? = nil) {
    self.from = from
    self.to = to
    self.kind = kind
    self.number = number
    self.copy = copy
  }

  /// The name without the link, such as `reply#1`. Messages are numbered per link and kind.
  public var kindAndNumber: String { "\(kind)#\(number)" }

  /// The name of the message that this one duplicates, or the same name if it isn't a duplicate.
  public var original: MessageName { MessageName(from: from, to: to, kind: kind, number: number) }
}

/// The reason a command was refused. Use `message(in:)` to describe it to the user.
public enum CommandError: Error, Equatable, Sendable {
  case isUp(NodeID), isDown(NodeID), isFrozen(NodeID), isNotFrozen(NodeID)
  case clientHasNoDisk(NodeID), notANode(NodeID)
  case noTimer(NodeID, String, running: [String])
  case nodeNotInPartition(NodeID), invalidSideCount(Int)
  case sameNode(NodeID)
  case notInFlight(MessageName), unknownKind(String, known: [String])
  case alreadyHeld(MessageName), notHeld(MessageName), alreadyCorrupt(MessageName)
  case corruptionUnsupported(MessageName, system: String), tornWritesUnsupported(NodeID, system: String)
  case badRequest(String, usages: [String])
  case noSuchParameter(String, known: [String])
  case badValue(parameter: String, Value, range: String)

  /// The parameter sets the number of nodes, which is fixed at the given value for this run.
  case fixedNodeCount(parameter: String, Value)

  case fixedAfterStart(parameter: String)

  /// The run hit its memory limit and stopped. `defaults` lists each modified parameter with its default
  /// value.
  case runTooLarge(since: Instant, defaults: [String])

  /// A node stopped the run. See `Effects.halt`.
  case halted(since: Instant, reason: String)
}
