import Engine

/// A server that nodes can build on, by sending requests to its name.
///
/// `lin-kv`, `seq-kv` and `lww-kv` are key-value stores with `read`, `write` and `cas`. They're linearizable,
/// sequentially consistent and eventually consistent, respectively. `lin-tso` is a timestamp oracle, which
/// answers each `ts` with a larger number.
public struct Service: Equatable, Sendable {
  public static let names = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"]

  private enum State: Equatable {
    case linearizable([JSON: JSON])
    case sequential(SequentialStore)
    case lastWriteWins(LastWriteWinsStore)
    case oracle(next: Int)
  }

  public let name: String
  private var state: State

  /// Creates an empty service, or returns nil if the name isn't one of `names`.
  public init?(named name: String) {
    self.name = name
    switch name {
    case "lin-kv": state = .linearizable([:])
    case "seq-kv": state = .sequential(SequentialStore())
    case "lww-kv": state = .lastWriteWins(LastWriteWinsStore())
    case "lin-tso": state = .oracle(next: 0)
    default: return nil
    }
  }

  /// Serves a request, and returns the reply's body, including `in_reply_to` if the request had a `msg_id`.
  ///
  /// Maelstrom ignores a request that it doesn't understand. We reply with an error, which is easier to
  /// debug. Only replies go unanswered, so that a node and a service can't trade errors forever.
  public mutating func handle(_ body: JSON, from sender: String, random: inout Random) -> JSON? {
    guard body["in_reply_to"] ?? .null == .null || body["msg_id"] != nil, body["type"] != "error" else {
      return nil
    }
    var reply: JSON
    do {
      reply = try serve(body, from: sender, random: &random)
    } catch {
      reply = error.code.reply(error.text)
    }
    reply["in_reply_to"] = body["msg_id"]
    return reply
  }

  /// Returns the newest value of a key, in a store whose reads can be stale.
  func latestValue(of key: JSON) -> JSON? {
    switch state {
    case .sequential(let store): store.latestValue(of: key)
    case .lastWriteWins(let store): store.latestValue(of: key)
    case .linearizable, .oracle: nil
    }
  }

  private mutating func serve(
    _ body: JSON, from sender: String, random: inout Random
  ) throws(RequestError) -> JSON {
    switch state {
    case .linearizable(var values):
      let request = try KeyValueRequest(body)
      let outcome = request.outcome(given: values[request.key])
      if let written = outcome.written {
        values[request.key] = written
        state = .linearizable(values)
      }
      return outcome.reply
    case .sequential(var store):
      defer { state = .sequential(store) }
      return store.serve(try KeyValueRequest(body), from: sender, random: &random)
    case .lastWriteWins(var store):
      defer { state = .lastWriteWins(store) }
      return store.serve(try KeyValueRequest(body), random: &random)
    case .oracle(let next):
      guard body["type"] == "ts" else { throw RequestError(code: .notSupported, text: "the type must be ts") }
      state = .oracle(next: next + 1)
      return ["type": "ts_ok", "ts": .int(next)]
    }
  }
}

/// Why a service can't make sense of a request.
private struct RequestError: Error {
  let code: ErrorCode
  let text: String
}

/// A request to one of the key-value stores.
private struct KeyValueRequest {
  enum Action {
    case read
    case write(JSON)
    case compareAndSet(from: JSON, to: JSON, createsKey: Bool)
  }

  let key: JSON
  let action: Action

  init(_ body: JSON) throws(RequestError) {
    func field(_ name: String) throws(RequestError) -> JSON {
      guard let value = body[name] else {
        throw RequestError(code: .malformedRequest, text: "the request has no \(name) field")
      }
      return value
    }
    switch body["type"]?.string {
    case "read": action = .read
    case "write": action = .write(try field("value"))
    case "cas":
      // Go's client library leaves out a `from` that's nil.
      action = .compareAndSet(
        from: body["from"] ?? .null, to: try field("to"), createsKey: body["create_if_not_exists"] == true)
    default: throw RequestError(code: .notSupported, text: "the type must be read, write or cas")
    }
    key = try field("key")
  }

  /// Returns the reply and the value to store, if any, when the key holds `current`.
  func outcome(given current: JSON?) -> (reply: JSON, written: JSON?) {
    switch (action, current) {
    case (.write(let value), _): return (["type": "write_ok"], value)
    case (.read, let current?): return (["type": "read_ok", "value": current], nil)
    case (.compareAndSet(_, let new, createsKey: true), nil): return (["type": "cas_ok"], new)
    case (.compareAndSet(let expected, let new, _), let current?):
      if current == expected { return (["type": "cas_ok"], new) }
      let text = "expected \(expected.excerpt()), but the value is \(current.excerpt())"
      return (ErrorCode.preconditionFailed.reply(text), nil)
    case (_, nil): return (ErrorCode.keyDoesNotExist.reply("key does not exist"), nil)
    }
  }
}

/// A store that answers from the past whenever sequential consistency allows it.
private struct SequentialStore: Equatable {
  /// How many versions of the store a client can be served from.
  static let window = 32

  /// The most recent versions, oldest first.
  private var versions: [[JSON: JSON]] = [[:]]
  private var newest = 0
  /// The latest version that each client has seen, which it must never fall behind.
  private var seen: [String: Int] = [:]

  func latestValue(of key: JSON) -> JSON? { versions.last?[key] }

  mutating func serve(_ request: KeyValueRequest, from client: String, random: inout Random) -> JSON {
    let oldest = newest - versions.count + 1
    let floor = max(oldest, seen[client] ?? 0)
    let version = floor + random.integer(below: newest - floor + 1)
    let pastValue = versions[version - oldest][request.key]
    let past = request.outcome(given: pastValue)
    // A request that changes nothing can be ordered in the past without anyone noticing.
    if past.written == nil || past.written == pastValue {
      seen[client] = version
      return past.reply
    }
    var values = versions[newest - oldest]
    let present = request.outcome(given: values[request.key])
    if let written = present.written {
      values[request.key] = written
      versions = versions.suffix(Self.window - 1) + [values]
      newest += 1
    }
    seen[client] = newest
    return present.reply
  }
}

/// Two replicas that sync now and then, and resolve conflicts by Lamport timestamp.
private struct LastWriteWinsStore: Equatable {
  struct Entry: Equatable {
    let value: JSON
    let timestamp: Int
    /// The replica that accepted the write. It breaks ties, or the replicas could disagree forever.
    let origin: Int

    func supersedes(_ other: Entry) -> Bool { (timestamp, origin) > (other.timestamp, other.origin) }
  }

  struct Replica: Equatable {
    var clock = 0
    var entries: [JSON: Entry] = [:]
    /// What it has written since the other replica last merged from it. The other has seen everything else.
    var unsynced: [JSON: Entry] = [:]

    mutating func merge(_ other: Replica) {
      clock = max(clock, other.clock)
      entries.merge(other.unsynced) { ours, theirs in theirs.supersedes(ours) ? theirs : ours }
    }
  }

  private var replicas = [Replica(), Replica()]

  func latestValue(of key: JSON) -> JSON? {
    replicas.compactMap { $0.entries[key] }.max { $1.supersedes($0) }?.value
  }

  mutating func serve(_ request: KeyValueRequest, random: inout Random) -> JSON {
    let count = Int64(replicas.count)
    let source: Int = Int(random.below(count))
    let target: Int = Int(random.below(count))
    if source != target {
      let sender: Replica = replicas[source]
      replicas[target].merge(sender)
      replicas[source].unsynced = [:]
    }
    let index = Int(random.below(count))
    let outcome = request.outcome(given: replicas[index].entries[request.key]?.value)
    if let written = outcome.written {
      replicas[index].clock += 1
      let entry: Entry = Entry(value: written, timestamp: replicas[index].clock, origin: index)
      replicas[index].entries[request.key] = entry
      replicas[index].unsynced[request.key] = entry
    }
    return outcome.reply
  }
}
