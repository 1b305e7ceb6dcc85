import Engine
import Figures

extension MVCC: Illustrated {
  static func diagram(of run: Simulation<Self>) -> Diagram {
    let sessions = run.sessions
    let server = NodeID(0)
    var figure = Interleaving(
      database: Card(server, [Card.Line("database", state: .muted)]),
      client: run.roster.ids.first(where: run.roster.isClient).map {
        Card($0, [Card.Line("client", state: .muted)])
      })
    let diskRemark = diskRemark(about: server, in: run)
    figure.remark = diskRemark ?? sessions.remark
    let aborts = Headline(
      count: sessions.abortCount, "aborted transaction", state: sessions.abortCount > 0 ? .waiting : .normal)
    var headlines = [sessions.result, aborts]
    for index in headlines.indices { headlines[index].knownTo = server }
    if diskRemark != nil, run.condition(of: server) == .down {
      // The table is neither in memory nor on the disk. It's only what a restart would load.
      headlines = headlines.map { $0.unknown("not loaded") }
    } else {
      figure.transactions = sessions.all.map { sessions.box(for: $0, defaultLevel: run.system.level) }
      figure.dependencies = sessions.arrows
      figure.rows = sessions.application.keys.map(sessions.history)
    }
    return Diagram(headlines: headlines, figure, messages: .unlabeled)
  }

  /// Explains why a server that isn't running doesn't have the chosen application's table on its disk.
  private static func diskRemark(about server: NodeID, in run: Simulation<Self>) -> Caption? {
    if run.isWiped(server) {
      return Caption(
        "The disk is wiped, so a restart begins again with the initial rows", or: "The disk is wiped",
        state: .bad)
    }
    guard run.condition(of: server) != .up, let saved = run.replicas[server.index].disk?.sessions.application,
      saved != run.system.application
    else { return nil }
    let fact = "The disk still has the \(run.labels[.choice(saved.rawValue)]) table"
    let wanted = run.labels[.choice(run.system.application.rawValue)]
    return Caption("\(fact), not the \(wanted) table", or: fact, state: .waiting)
  }
}

extension MVCC.Sessions {
  /// The number that the application's users care about.
  fileprivate var result: Headline {
    let total = database.rows(seenBy: nil).reduce(0) { $0 + $1.value }
    let state: State = database.hasAnomaly ? .bad : .normal
    switch application {
    case .audit:
      let reads = reads(of: all[1])
      let sum = reads.reduce(0, +)
      let headline = Headline(
        .count(sum), "dollars counted by the audit", detail: "the accounts hold \(total)",
        state: sum == total ? .normal : .bad)
      return reads.count == 2 ? headline : headline.unknown("not finished")
    case .deposits: return Headline(.count(total), "dollars in the account", state: state)
    case .transfers: return Headline(.count(total), "dollars in the two accounts", state: state)
    case .onCall: return Headline(count: total, "doctor", "on call", state: state)
    case .receipts:
      let report = reads(of: all[2])
      let filed = database.rows(seenBy: nil).count { $0.key == "receipt" && $0.value + 1 == report.first }
      let missing = filed - (report.last ?? 0)
      let headline = Headline(
        count: report.count == 2 ? missing : 0, "receipt", "missing from the report",
        state: missing > 0 ? .bad : .normal)
      return report.count == 2 ? headline : headline.unknown("no report yet")
    }
  }

  // MARK: Transactions

  fileprivate func box(for session: Session, defaultLevel: MVCCDatabase.Level) -> Interleaving.Transaction {
    let transaction = transaction(of: session)
    let outcomes = transaction?.outcomes ?? []
    let status = status(of: session)
    let statements = session.program.lines.enumerated().map { index, line in
      guard index < session.turns.count else {
        let isNext = index == session.turns.count && (status == .idle || status == .open)
        return Interleaving.Statement(line.text, isNext ? .next : .later)
      }
      let result: Caption =
        switch outcomes[index] {
        case .rows: Caption("\(line.number(in: outcomes[index]) ?? 0)", state: .strong)
        case .changed(0): Caption("skipped", or: "no", state: .muted)
        case .changed, .committed: Caption("ok", state: .muted)
        case .waiting: Caption("waiting", or: "wait", state: .waiting)
        case .aborted: Caption("error", or: "×", state: .bad)
        }
      return Interleaving.Statement(line.text, .sent(turn: session.turns[index], result: result))
    }
    let state: State =
      switch status {
      case .idle: .muted
      case .open: .normal
      case .waiting: .waiting
      case .committed: .good
      case .aborted: .bad
      }
    return Interleaving.Transaction(
      session.name, title: session.program.title, level: (transaction?.level ?? defaultLevel).text,
      status: Caption(status.rawValue, state: state), statements: statements)
  }

  // MARK: Dependencies

  /// One arrow for each pair of sessions and direction. An aborted transaction keeps those that doomed it.
  fileprivate var arrows: [Interleaving.Dependency] {
    let former = all.flatMap { transaction(of: $0)?.conflicts ?? [] }
    let state: State = if database.hasAnomaly { .bad } else if database.hasCycle { .waiting } else { .normal }
    var arrows: [Interleaving.Dependency] = []
    for (index, dependency) in (former + database.waits + database.dependencies).enumerated() {
      guard let from = all.firstIndex(where: { $0.transaction == dependency.from }),
        let to = all.firstIndex(where: { $0.transaction == dependency.to }),
        !arrows.contains(where: { $0.from == from && $0.to == to })
      else { continue }
      let isFormer = index < former.count
      let label = label(of: dependency, isFormer: isFormer)
      let arrowState: State =
        if isFormer { .muted } else if dependency.kind == .wait { .waiting } else { state }
      arrows.append(Interleaving.Dependency(from: from, to: to, label.with(arrowState), isAverted: isFormer))
    }
    return arrows
  }

  private func label(of dependency: MVCCDatabase.Dependency, isFormer: Bool) -> Caption {
    let first = owners[dependency.from]
    let second = owners[dependency.to]
    let key = dependency.key
    func write(by writer: String, _ verb: String, by subject: String) -> Caption {
      Caption("\(subject) \(verb) \(writer)'s write to \(key)", or: "\(subject) \(verb) \(key)", key)
    }
    switch dependency.kind {
    case .writeWrite: return write(by: first, "overwrote", by: second)
    case .writeRead: return write(by: first, "saw", by: second)
    case .readWrite: return write(by: second, "didn't see", by: first)
    case .denied: return write(by: first, "can't overwrite", by: second)
    case .wait:
      // The holder is the subject, because every arrow starts at the transaction that goes first.
      let blocks = "\(isFormer ? "blocked" : "blocks") \(second)"
      return Caption("\(first)'s lock on \(key) \(blocks)", or: "\(first) \(blocks)", key)
    }
  }

  fileprivate var remark: Caption? {
    if database.hasAnomaly {
      return Caption(
        "Anomaly: running them one at a time could never give this result",
        or: "Anomaly: impossible one at a time", state: .bad)
    }
    if let reason = all.compactMap({ transaction(of: $0)?.abortReason }).first {
      let victims = all.filter { transaction(of: $0)?.abortReason == reason }.map(\.name)
      let news = "\(listed(victims)) \(inflected("was", plural: "were", for: victims.count)) aborted"
      return Caption("\(news) by \(reason.text)", or: news, state: .bad)
    }
    if database.hasCycle {
      return Caption(
        "The arrows form a cycle, which is an anomaly if they all commit",
        or: "The arrows form a cycle", state: .waiting)
    }
    guard database.waits.isEmpty, !database.dependencies.isEmpty,
      let order = database.serialOrder(of: all.compactMap(\.transaction))
    else { return nil }
    let names = order.map { owners[$0] }.joined(separator: ", then ")
    return Caption("So far, this is the same as running \(names)", or: "Same as \(names)", state: .muted)
  }

  // MARK: Rows

  fileprivate func history(of key: String) -> Interleaving.Row {
    let indices = database.versions.indices.filter { database.versions[$0].row.key == key }
    let current = database.visibleVersions(to: nil)
    let versions = indices.map { index in
      let version = database.versions[index]
      let value = application.text(of: version.row.value)
      let creator = version.creator.map { database.transactions[$0] }
      let (note, state): (String, State) =
        if creator?.isOpen == true {
          ("uncommitted", .waiting)
        } else if creator?.abortReason != nil {
          ("aborted", .bad)
        } else {
          current.contains(index) ? ("current", .good) : ("old", .muted)
        }
      // A small screen has no room for the note.
      let words =
        version.creator.map { "\(owners[$0]): \(value)\(state == .bad ? " ×" : "")" }
        ?? (current.contains(index) ? value : "was \(value)")
      return ReplicaTable.Cell(
        Caption(words, state: state), note: note, isSettled: creator?.isCommitted != false)
    }
    return Interleaving.Row(key, versions: versions, remark: remark(onVersions: indices))
  }

  /// Says who has locked a row, and who doesn't see its newest version.
  private func remark(onVersions indices: [Int]) -> Caption? {
    let newest = indices.last { index in
      database.versions[index].creator.flatMap { database.transactions[$0].abortReason } == nil
    }
    let lock = indices.compactMap { database.lockHolder(of: database.versions[$0]) }.prefix(1)
      .map { "locked by \(owners[$0])" }
    let views = all.filter { status(of: $0) == .open }.compactMap { session -> String? in
      let seen = database.visibleVersions(to: session.transaction).first(where: indices.contains)
      guard seen != newest else { return nil }
      let value = seen.map { application.text(of: database.versions[$0].row.value) }
      return "\(session.name) sees \(value ?? "no row")"
    }
    guard let main = views.first ?? lock.first else { return nil }
    return Caption((lock + views).joined(separator: ", "), or: main, state: .muted)
  }
}
