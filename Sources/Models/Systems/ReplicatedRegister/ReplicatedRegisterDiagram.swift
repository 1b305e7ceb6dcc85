import Engine
import Figures

extension ReplicatedRegister: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Omits the quorums, and leaves it to the learner to judge the reads.
    case valuesOnly = "values-only"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    let replicas = run.replicas
    let recent = RecentRequests(run)
    let values = StampedValueRows(run, recent: recent)
    let isLocal = run.system.mode == .local
    let showsOnlyValues = options.contains(.valuesOnly)
    let title = Caption("Replicated register", or: "Register")
    // A revision says which answer in a quorum wins. Without quorums, the key is a better use of the room.
    var table = values.table(
      title, card: { Card($0, ["replica"]) },
      stampText: { isLocal || showsOnlyValues ? "" : " rev \($0.number)" })
    if isLocal {
      table.remark = Caption(
        "Each running replica answers from its own copy, which may be stale",
        or: "Each replica answers alone",
        state: .muted)
    } else {
      let majority = replicas.count / 2 + 1
      let quorums = LatestQuorums(merging: replicas.compactMap { $0.process?.quorums })
      table.remark = abandonment(among: quorums, majority: majority, in: run)
      if !showsOnlyValues {
        let rule = Caption(
          "Every read and write waits for a majority of the replicas", or: "Majority quorums", state: .muted)
        table.quorums = quorums.columns(w: majority, r: majority)
        table.remark = table.remark ?? quorums.shortfall(w: majority, r: majority) ?? rule
      }
    }
    if showsOnlyValues { return unjudged(table, of: values, recent: recent, in: run) }
    if isLocal, let read = recent.latestReadIfStale.map(recent.outcomeText) {
      table.remark = Caption(
        "Stale read: \(read) from a replica that lacked a newer write",
        or: "Stale read: \(read)", state: .bad)
    }
    var consistency = recent.staleReadsHeadline
    if consistency.state == .bad { consistency.detail = "not consistent" }
    let clients = recent.clients(stale: recent.staleReads, chips: values.chips)
    return Diagram(
      headlines: [consistency, timeouts(among: recent, in: run)],
      ReplicaRows([table], clients: clients, prefersBoxes: true), ruler(of: recent, in: run),
      messages: values.addingChips())
  }

  /// Returns the diagram without anything that says which copies or reads are out of date.
  private static func unjudged(
    _ table: ReplicaTable, of values: StampedValueRows<Self>, recent: RecentRequests, in run: Simulation<Self>
  )
    -> Diagram
  {
    var table = table
    if run.system.mode == .local { table.remark = nil }
    table.rows = table.rows.map { row in
      ReplicaTable.Row(row.card, cells: row.cells.map { $0.map { ReplicaTable.Cell($0.caption) } })
    }
    return Diagram(
      headlines: [Headline(count: run.operationCount, "operation", "in the history")],
      ReplicaRows([table], clients: recent.clients(chips: values.chips), prefersBoxes: true),
      messages: values.addingChips())
  }

  /// Says that a replica still lacks a majority for a request whose client has stopped waiting.
  private static func abandonment(
    among quorums: LatestQuorums, majority: Int, in run: Simulation<ReplicatedRegister>
  )
    -> Caption?
  {
    let abandoned = [quorums.read, quorums.write].compactMap { $0 }.first {
      !$0.isComplete && run.operation($0.callNumber).status == .timeout
    }
    return abandoned.map {
      let client = run.roster.name(run.operation($0.callNumber).client)
      let tally = "\($0.members.count) of the \(majority) replicas it needs"
      return Caption(
        "\(client) timed out: \(run.roster.name($0.coordinator)) has only \(tally)", or: "No majority",
        state: .bad)
    }
  }

  /// Returns each client's recent operations as spans of time, which is what consistency is judged by.
  private static func ruler(of recent: RecentRequests, in run: Simulation<ReplicatedRegister>) -> TimeRuler {
    let lanes = run.roster.ids.filter(run.roster.isClient).map { client in
      var lane = TimeRuler.Lane(Card(client))
      for operation in recent.operations where operation.client == client {
        let isWrite = operation.effect == .write
        let value = (isWrite ? operation.input : operation.output)?.unquotedText ?? "nothing"
        let request = isWrite ? "write \(value)" : "read"
        let label: Caption =
          switch operation.status {
          case .pending: Caption(request, state: .waiting)
          case .ok where recent.staleReads.contains(operation):
            Caption("stale read → \(value)", or: "stale \(value)", "stale", state: .bad)
          case .ok: Caption(isWrite ? request : "read → \(value)", or: value, state: .muted)
          default: Caption("\(request) timed out", or: "timed out", state: .bad)
          }
        let end = operation.returned ?? run.now
        lane.periods.append(
          TimeRuler.Period(
            from: operation.invoked, to: end, texture: operation.isAcknowledged ? .solid : .hatched,
            state: label.state))
        let symbol: TimeRuler.Mark.Symbol =
          if operation.status == .timeout { .failure } else if isWrite { .write } else { .reply }
        lane.marks.append(TimeRuler.Mark(symbol, at: end, label, state: label.state))
      }
      return lane
    }
    return TimeRuler(accompanying: run, length: recent.timeSpan, lanes: lanes)
  }

  private static func timeouts(among recent: RecentRequests, in run: Simulation<ReplicatedRegister>)
    -> Headline
  {
    let count = recent.operations.count { $0.status == .timeout }
    // In CAP's sense, a replica that's down or never got the request doesn't make the system unavailable.
    let isUnavailable = count > 0 && unansweredCount(in: run) > 0
    return Headline(
      count: count, "recent request", "timed out", detail: isUnavailable ? "not available" : "",
      state: count == 0 ? .normal : .bad)
  }
}
