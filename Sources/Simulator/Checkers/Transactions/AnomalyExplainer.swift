import Engine
import OrderedCollections

/// Formats values and reads for use in explanations.
extension TransactionHistory {
  func name(of transaction: Int) -> String { Transactions.name(ofCall: transactions[transaction].call) }

  func describeElement(_ element: Int) -> String { elements[element].value.description }

  /// Formats a key. A bare number would look like a value, so it becomes `key 0`.
  func describeKey(_ key: Int) -> String {
    if case .int(let number) = keys[key] { "key \(number)" } else { keys[key].description }
  }

  /// Formats a list, showing only the last six elements of a longer one.
  func describeList(_ elements: [Int]) -> String {
    let maxCount = 6
    let names = elements.suffix(maxCount).map(describeElement)
    return "[" + (elements.count > maxCount ? ["..."] + names : names).joined(separator: " ") + "]"
  }

  func describeRegister(_ elements: [Int]) -> String {
    elements.first.map(describeElement) ?? initialValue.reportText
  }

  /// Formats a read's key and result, such as `x as [1 2]`.
  func describeRead(_ step: Step) -> String {
    let result = kind == .register ? describeRegister(step.elements) : describeList(step.elements)
    return "\(describeKey(step.key)) as \(result)"
  }
}

/// Turns anomalies into readable findings.
struct AnomalyExplainer {
  let history: TransactionHistory
  /// The inferred order of appends, or nil for a history of registers.
  let lists: ListVersions?
  /// What's known about the order of writes, or nil for a history of lists.
  let registers: RegisterVersions?

  /// Builds the finding for an anomaly, converting transaction indices to indices into `History.calls`.
  func finding(for instance: FoundAnomaly, isAllowed: Bool) -> Finding {
    let cycle = instance.cycle.map { hop in
      let reason = reason(hop, history.name(of: hop.from), history.name(of: hop.to))
      return Dependency(
        from: history.transactions[hop.from].call, to: history.transactions[hop.to].call,
        dependencyKind(of: hop.kind),
        reason
      )
    }
    let conclusion =
      cycle.count == 2 ? "so each must come before the other." : "so none of them can come first."
    let explanation =
      instance.explanation.isEmpty
      ? (cycle.map(\.reason) + [conclusion]).joined(separator: "; ") : instance.explanation
    let transactions = OrderedSet(instance.transactions + instance.cycle.flatMap(witnesses))
    var finding = Finding(
      instance.anomaly.rawValue, key: instance.key.map { history.keys[$0] },
      calls: transactions.map { history.transactions[$0].call }, explanation, cycle: cycle)
    finding.isAllowed = isAllowed
    return finding
  }

  /// Returns the transactions that an edge was inferred from, which needn't be at either end of it.
  private func witnesses(of hop: CycleSearch.Hop) -> [Int] {
    if let lists, hop.kind == .ww { return [lists.longestReaders[hop.label.key]].compactMap(\.self) }
    guard hop.kind.contains(.inferredFromTime), let newer = history.lastWrite(of: hop.to, to: hop.label.key),
      let (earlier, later) = registers?.witnesses(that: hop.label.element, precedes: newer)
    else { return [] }
    return [earlier, later]
  }

  private func dependencyKind(of kind: DependencyGraph.Kind) -> Dependency.Kind {
    if kind.contains(.ww) { return .ww }
    if kind.contains(.wr) { return .wr }
    if kind.contains(.rw) { return .rw }
    return kind.contains(.process) ? .process : .realtime
  }

  /// Explains a dependency. `from` and `to` are the names of its transactions, such as T1 and T2.
  private func reason(_ hop: CycleSearch.Hop, _ from: String, _ to: String) -> String {
    let process = history.base.processes[history.call(of: hop.from).process]
    if hop.kind == .process { return "\(process) issued \(from) before \(to)" }
    if hop.kind == .realtime { return "\(from) had ended before \(to) began" }
    let key = history.describeKey(hop.label.key)
    guard let lists else { return registerReason(hop, from, to, key) }
    return listReason(hop, from, to, key, lists)
  }

  private func listReason(
    _ hop: CycleSearch.Hop, _ from: String, _ to: String, _ key: String, _ lists: ListVersions
  ) -> String {
    let label = hop.label
    let earlierValue = label.element < 0 ? "" : history.describeElement(label.element)
    func read(by transaction: Int) -> [Int] { history.transactions[transaction].steps[label.step].elements }
    if hop.kind == .wr {
      return "\(to) read \(key) as \(history.describeList(read(by: hop.to))), with \(from)'s \(earlierValue)"
    }
    let readElements = hop.kind == .rw ? read(by: hop.from) : []
    let appendedElement = lists.firstAppend(
      by: hop.to, to: label.key, after: hop.kind == .ww ? label.element : nil, read: readElements)
    let laterValue = appendedElement.map(history.describeElement) ?? ""
    let reader = witnesses(of: hop).first.map(history.name) ?? ""
    if hop.kind == .ww, let appendedElement, !lists.hasKnownPosition(appendedElement) {
      return
        "\(reader) read \(key) with \(from)'s \(earlierValue), but without \(to)'s \(laterValue) before "
        + "it, so \(laterValue) came later or was lost"
    }
    if hop.kind == .ww {
      return "\(to) appended \(laterValue) to \(key) after \(from)'s \(earlierValue), as \(reader) saw"
    }
    if readElements.isEmpty { return "\(from) read \(key) as [], before \(to) appended \(laterValue)" }
    return
      "\(from) read \(key) as \(history.describeList(readElements)), before \(to)'s append of \(laterValue)"
  }

  private func registerReason(_ hop: CycleSearch.Hop, _ from: String, _ to: String, _ key: String) -> String {
    let earlierValue = history.describeRegister(hop.label.element < 0 ? [] : [hop.label.element])
    if hop.kind == .wr { return "\(to) read \(key) as \(earlierValue), which \(from) wrote" }
    let laterValue = history.lastWrite(of: hop.to, to: hop.label.key).map(history.describeElement) ?? ""
    if hop.kind == .ww { return "\(from) wrote to \(key), and then read \(to)'s \(earlierValue) there" }
    let accessors = witnesses(of: hop)
    if let earlier = accessors.first, let later = accessors.last {
      let earlierVerb = earlier == history.elements[hop.label.element].writer ? "wrote" : "read"
      let laterVerb = later == hop.to ? "wrote" : "read"
      let access =
        hop.kind.contains(.rw) ? "read \(key) as \(earlierValue)" : "wrote \(earlierValue) to \(key)"
      return "\(from) \(access) before \(to) wrote \(laterValue), since \(history.name(of: earlier)), which "
        + "\(earlierVerb) \(earlierValue), had ended before \(history.name(of: later)), which \(laterVerb) "
        + "\(laterValue), began"
    }
    if hop.label.element < 0 {
      return "\(from) read \(key) as \(earlierValue), before \(to) wrote \(laterValue)"
    }
    return "\(from) read \(key) as \(earlierValue), which \(to) overwrote with \(laterValue)"
  }
}
