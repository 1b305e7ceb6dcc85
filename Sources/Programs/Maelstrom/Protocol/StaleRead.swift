import Engine

/// A read that a service answered with a value that had already been replaced.
package struct StaleRead: Equatable, Sendable {
  let service: String
  let reader: NodeID
  let time: Instant
  let key: JSON
  /// The value in the answer, or nil if it said that the key didn't exist.
  let value: JSON?
  let latestValue: JSON

  /// Returns nil unless `request` is a read, and `reply` is out of date.
  package init?(_ request: JSON, _ reply: JSON, from service: Service, to reader: NodeID, at time: Instant) {
    guard request["type"] == "read", let key = request["key"], let latest = service.latestValue(of: key),
      reply["value"] != latest
    else { return nil }
    self.service = service.name
    self.reader = reader
    self.time = time
    self.key = key
    value = reply["value"]
    latestValue = latest
  }

  /// Returns whether it happened at the node that served an operation, while the client was waiting.
  func isDuring(_ operation: Operation) -> Bool {
    reader == operation.node && operation.invoked <= time && time <= operation.returned ?? .zero
  }

  /// Returns a paragraph that says what the node was told, and what to do about it.
  func explanation(readerName: String) -> String {
    let answer = value.map { "was \($0.excerpt())" } ?? "didn't exist"
    let remedy =
      service == "seq-kv"
      ? "To catch up, a node can first write a value that it has never written before, to any key."
      : "Use lin-kv for anything that has to be current."
    return "While \(readerName) was serving that request, it got a stale read from \(service): it was told "
      + "that key \(key.excerpt()) \(answer), when the latest value was \(latestValue.excerpt()). \(service) "
      + "is allowed to do that, however long ago the write was. \(remedy)"
  }
}
