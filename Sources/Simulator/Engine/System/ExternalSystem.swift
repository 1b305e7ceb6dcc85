// What the engine offers to a system whose nodes are real programs. See `System.isExternal`.

/// The links that a run starts with, and that `heal` restores.
public struct NetworkModel: Sendable {
  /// The one-way delay between two nodes.
  public var delay: Delay
  /// Whether clients are outside the network. If so, their links have no delay, and a partition only affects
  /// a client that it separates from its nearest node.
  public var hasDirectClients: Bool
  /// The nodes that everyone can reach during a partition, and that aren't on any of its sides.
  public var services: [NodeID]

  public init(delay: Delay, hasDirectClients: Bool = false, services: [NodeID] = []) {
    self.delay = delay
    self.hasDirectClients = hasDirectClients
    self.services = services
  }
}

/// Numbers each client's operations from 1, as a wire protocol does.
///
/// A program names the request that it's answering by client and number, and it may have heard of that
/// request from another node. So unlike a model, it can't be expected to hold on to a `CallID`.
public struct CallDirectory: Sendable {
  let operations: ChunkedArray<Operation>
  /// For each endpoint, the numbers of its operations in ascending order.
  let numbers: [[Int]]

  /// Returns the endpoint that made a call, and the call's sequence number there.
  public func origin(of call: CallID) -> (client: NodeID, sequenceNumber: Int) {
    let client = operations[call.number].client
    return (client, numbers[client.index].partitioningIndex { $0 > call.number })
  }

  /// Returns a call and the words of its request, or nil if the endpoint hasn't made such a call.
  public func call(_ sequenceNumber: Int, of client: NodeID) -> (id: CallID, words: [Word])? {
    guard sequenceNumber >= 1, sequenceNumber <= numbers[client.index].count else { return nil }
    let operation = operations[numbers[client.index][sequenceNumber - 1]]
    return (CallID(number: operation.number, attempt: operation.attempts), operation.words)
  }
}

/// The output of an external system's programs. A recording has to include it, because the seed and the
/// commands aren't enough to reproduce such a run.
public protocol OutputLog: Sendable {
  /// The words that follow the name and version on a scenario's `system` line.
  var settings: [String] { get }

  /// Returns the lines that a recording needs to reach `world`, except those that `cursor` has already
  /// passed, and moves the cursor there. Each line starts with `OutputLogCursor.linePrefix`, except for a
  /// last one that says where the output was cut short, if it didn't fit.
  func lines(toReach world: any World, from cursor: inout OutputLogCursor) -> [String]
}

/// How much of an `OutputLog` has been written to a recording.
public struct OutputLogCursor: Sendable {
  /// The character that sets an output log's lines apart from the rest of a recording.
  public static let linePrefix = ">"

  /// For each node, the last step written for each time it has started.
  public var lastSteps: [[UInt64]] = []
  /// The size of the lines written so far.
  public var byteCount = 0

  public init() {}
}

/// Rebuilds external systems from one recording, without starting any program.
public protocol OutputLogReader {
  /// Parses the settings on a `system` line. Returns nil if `name` isn't an external system.
  ///
  /// The system replays all of the recording's output log, including the lines that haven't been read yet.
  func system(named name: String, settings: inout TokenReader) throws(Diagnostic) -> SystemEntry?

  /// Parses a line that `OutputLog.lines` returned.
  func read(_ text: String, line: Int) throws(Diagnostic)
}
