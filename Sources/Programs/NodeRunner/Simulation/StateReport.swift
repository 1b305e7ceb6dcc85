import Engine
import Maelstrom

/// What a program said about itself in a `state` message to `netsplit`.
package struct StateReport: Equatable, Sendable {
  package let node: NodeID
  package let time: Instant
  /// How many times the node had restarted.
  package let restartCount: Int
  /// The scalars in the message's body, apart from its `type` and `msg_id`.
  package let fields: [String: JSON]
  /// The Raft log, or nil if the report has no `log` whose entries have terms.
  package let log: ReportedLog?

  package init(node: NodeID, time: Instant, restartCount: Int = 0, body: JSON) {
    self.node = node
    self.time = time
    self.restartCount = restartCount
    fields = (body.object ?? [:]).filter { key, value in
      key != "type" && key != "msg_id" && value.array == nil && value.object == nil
    }
    log = ReportedLog(in: body)
  }

  package var role: String? { fields["role"]?.string?.lowercased() }
  package var term: Int? { fields["term"]?.int }
  /// The name of the node that this one follows.
  package var leader: String? { fields["leader"]?.string.flatMap { $0.isEmpty ? nil : $0 } }
  package var isLeader: Bool { role == "leader" }
  package var isCandidate: Bool { role == "candidate" }

  /// The index of the last entry in `log` that the node takes to be committed, counting from 1.
  package var commitIndex: Int? {
    guard let commit = fields["commit"]?.int, let log else { return nil }
    return max(0, min(commit, log.lastIndex))
  }
}

/// The terms of a Raft log's entries. An index and a term identify an entry, so nothing else is needed.
package struct ReportedLog: Equatable, Sendable {
  /// Consecutive entries from one term. A node reports its log often, and this keeps each copy small.
  package struct Span: Equatable, Sendable {
    package let term: Int
    package var indices: ClosedRange<Int>
  }

  /// The index of the first entry that's listed. The ones before it are in a snapshot.
  package let firstIndex: Int
  package private(set) var spans: [Span] = []

  /// Reads `log`, whose entries are terms or objects with a `term`, and the optional `first_index`.
  init?(in body: JSON) {
    // Go writes an empty slice as null.
    guard let entries = body["log"] == .null ? [] : body["log"]?.array else { return nil }
    var terms = entries.compactMap { $0.int ?? $0["term"]?.int ?? $0["Term"]?.int }[...]
    let givenIndex = body["first_index"]?.int ?? 1
    guard terms.count == entries.count, (0...Int(Int32.max)).contains(givenIndex) else { return nil }
    // Many logs start with a placeholder, so that indexes count from 1.
    if givenIndex <= 1, let first = terms.first, first <= 0 { terms.removeFirst() }
    firstIndex = max(1, givenIndex)
    for (index, term) in zip(firstIndex..., terms) {
      if let last = spans.last, last.term == term {
        spans[spans.count - 1].indices = last.indices.lowerBound...index
      } else {
        spans.append(Span(term: term, indices: index...index))
      }
    }
  }

  package var lastIndex: Int { spans.last?.indices.upperBound ?? firstIndex - 1 }

  /// Returns the term of an entry, or nil if it's past the end or in the snapshot.
  package func term(at index: Int) -> Int? {
    let place = spans.indices.partitioningIndex { spans[$0].indices.upperBound >= index }
    return place < spans.count && index >= firstIndex ? spans[place].term : nil
  }

  /// Returns whether the log has an entry. A snapshot is trusted to have the right ones.
  package func contains(index: Int, term: Int) -> Bool { index < firstIndex || self.term(at: index) == term }

  /// The terms in order, such as `[1 1 3]`. A long span is abbreviated, as in `[1 x40 3]`.
  var text: String {
    let parts = spans.map { span in
      span.indices.count > 5
        ? "\(span.term) x\(span.indices.count)"
        : span.indices.map { _ in "\(span.term)" }.joined(separator: " ")
    }
    let isPartial = firstIndex > 1 || parts.count > 8
    return "[" + ((isPartial ? ["..."] : []) + parts.suffix(8)).joined(separator: " ") + "]"
  }
}
