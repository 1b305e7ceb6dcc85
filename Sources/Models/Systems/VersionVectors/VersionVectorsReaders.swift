import Engine

extension VersionVectors {
  /// Checks that a replica discards a value only for one whose writer had seen it.
  ///
  /// What a client has seen comes from the responses that reached it. It never comes from contexts or
  /// vectors, since those are what's being checked.
  struct UnreadValueMonitor: Monitor {
    /// One client's or one replica's view of a key.
    private struct View: Hashable {
      let node: NodeID
      let key: String
    }

    /// A value under a key. Several writes can have the same one.
    private struct Content: Hashable {
      let key: String
      let value: Value
    }

    /// Each write and all that it's entitled to replace, by call number.
    private var pasts: [Int: Lineage] = [:]
    /// The same for whoever reads a value.
    private var pastsByContent: [Content: Lineage] = [:]
    private var seen: [View: Lineage] = [:]
    /// The call numbers of the versions that each replica held after its last step.
    private var held: [View: [Int]] = [:]
    private var pendingOperations: [Int] = []
    private var operationCount: Int = 0

    mutating func accepts(_ step: Step<Server>) -> Bool {
      switch step.trigger {
      case .start:
        held = held.filter { $0.key.node != step.node }
        for state in step.process.disk.keyStates {
          held[View(node: step.node, key: state.key)] = state.versions.map(\.callNumber)
        }
        return true
      case .message(.replicate(let key, let versions), _):
        return keepsUnreadValues(of: key, adding: versions.map(\.callNumber), step)
      case .request(.write(let key, let value, _), let call):
        recordWrite(call.number, of: value, to: key, reading: [], step)
        return keepsUnreadValues(of: key, adding: [], step)
      case .request(.merge(let key, let value, _), let call):
        recordWrite(
          call.number, of: value, to: key, reading: held[View(node: step.node, key: key)] ?? [], step)
        return keepsUnreadValues(of: key, adding: [], step)
      default: return true
      }
    }

    /// - Parameter merged: The writes that the request itself reads before it writes.
    private mutating func recordWrite(
      _ number: Int, of value: String, to key: String, reading merged: [Int], _ step: Step<Server>
    ) {
      readResponses(step)
      let view = View(node: step.operation(number).client, key: key)
      let content = Content(key: key, value: .text(value))
      let parents = ([number] + merged).map { pasts[$0] } + [seen[view]]
      let past = Lineage(callNumber: number, parents: parents.compactMap(\.self))
      pasts[number] = past
      pastsByContent[content, default: past].formUnion(past)
    }

    /// Adds the operations that have ended since the last call to what their clients have seen.
    private mutating func readResponses(_ step: Step<Server>) {
      let operations = (pendingOperations + Array(operationCount..<step.operationCount)).map(step.operation)
      operationCount = step.operationCount
      pendingOperations = operations.filter { $0.status == .pending }.map(\.number)
      for operation in operations where operation.isAcknowledged {
        let key = operation.words[1].text
        var learned = [pasts[operation.number]]
        if case .list(let values)? = operation.output {
          learned = values.map { pastsByContent[Content(key: key, value: $0)] }
        }
        for case let past? in learned {
          seen[View(node: operation.client, key: key), default: past].formUnion(past)
        }
      }
    }

    private mutating func keepsUnreadValues(of key: String, adding arrivals: [Int], _ step: Step<Server>)
      -> Bool
    {
      let kept = step.process.disk.versions(of: key).map(\.callNumber)
      let before = held.updateValue(kept, forKey: View(node: step.node, key: key)) ?? []
      // Lamport timestamps promise nothing of the kind. What they discard is reported as a lost write.
      guard step.process.settings.rule == .vectors else { return true }
      return (before + arrivals).allSatisfy { old in kept.contains { pasts[$0]?.contains(old) == true } }
    }
  }
}
