/// An operation that took effect even though its client was told that it was refused.
public struct FalseRefusal: Equatable, Sendable {
  /// What shows that the operation took effect.
  public enum Evidence: Equatable, Sendable {
    /// This read returned a value that nothing else wrote.
    case read(Operation)
    /// The system still has the write, and would serve it.
    case stored
    /// A node acknowledged another copy of the request.
    case acknowledged
  }

  public let operation: Operation
  public let evidence: Evidence
}

extension Simulation {
  @_semantics("optimize.sil.specialize.generic.never")
  public var falseRefusals: [FalseRefusal] {
    // Only a workload's own checker knows what a program's requests mean.
    guard !S.isExternal, core.operationIndex.refusedCount > 0 else { return [] }
    let refused = core.operations.filter {
      $0.status == .refused && system.parseRequest($0.words)?.isReadOnly == false
    }
    return core.falseRefusals(
      among: refused, survivors: system.survivingWrites(in: self), initialValue: S.initialValue)
  }
}

extension Core {
  fileprivate func falseRefusals(
    among refused: [Operation], survivors: SurvivingWrites, initialValue: (String) -> Value
  ) -> [FalseRefusal] {
    let isStored: (Int) -> Bool
    switch survivors {
    case .numbers(let numbers): isStored = Set(numbers).contains
    case .numbered(let isSurvivor): isStored = isSurvivor
    // Content can't tell a refused write from another one with the same value.
    case .writes: isStored = { _ in false }
    }
    var acknowledged: Set<Int> = []
    for case .reply(let reply, let call) in trace.clientMessages where reply.status == .ok {
      acknowledged.insert(call.number)
    }
    let reads = unexplainedReads(initialValue: initialValue)
    return refused.compactMap { operation in
      let candidates = reads[Content(key: operation.key, value: operation.input)]
      if let read = candidates?.first(where: { $0.endTraceIndex ?? 0 >= operation.startTraceIndex }) {
        return FalseRefusal(operation: operation, evidence: .read(read))
      }
      if isStored(operation.number) { return FalseRefusal(operation: operation, evidence: .stored) }
      guard acknowledged.contains(operation.number) else { return nil }
      return FalseRefusal(operation: operation, evidence: .acknowledged)
    }
  }

  private struct Content: Hashable {
    let key: String?
    let value: Value?
  }

  /// Returns the reads that saw a value before any write of it had started, not counting refused writes.
  private func unexplainedReads(initialValue: (String) -> Value) -> [Content: [Operation]] {
    let writes = operations.filter { $0.effect == .write && $0.status != .refused }
    let firstStarts = Dictionary(
      writes.map { (Content(key: $0.key, value: $0.input), $0.startTraceIndex) }, uniquingKeysWith: min)
    var reads: [Content: [Operation]] = [:]
    for read in operations where read.effect == .read && read.isAcknowledged {
      guard let key = read.key, let output = read.output, let end = read.endTraceIndex else { continue }
      let initialValues = initialValue(key).elements
      for value in output.elements where !initialValues.contains(value) {
        let content = Content(key: key, value: value)
        if firstStarts[content, default: .max] > end { reads[content, default: []].append(read) }
      }
    }
    return reads
  }
}

extension Value {
  /// The values in a list, or else just this value.
  fileprivate var elements: [Value] { if case .list(let values) = self { values } else { [self] } }
}
