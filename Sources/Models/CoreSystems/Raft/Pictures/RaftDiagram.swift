import Engine
import Figures

extension Raft: MultiPicture {
  enum Picture: String, NamedPicture {
    case cluster
    case logs
    case reads
    case election
    case load
    case commitIndex = "commit-index"
    case logRepair = "log-repair"

    var title: String {
      switch self {
      case .cluster: "Cluster"
      case .logs: "Logs"
      case .reads: "Reads"
      case .election: "Election"
      case .load: "The leader's load"
      case .commitIndex: "Commit indexes"
      case .logRepair: "Log repair"
      }
    }
  }

  enum PictureOption: String, CaseIterable {
    /// Has a headline about the voters, instead of the leader.
    case voters
    /// Avoids Raft's vocabulary, for readers who haven't met it.
    case plainWords = "plain-words"
    /// Has headlines about the reads.
    case reads
  }

  static func usualPicture(of run: Simulation<Self>) -> Picture {
    run.system.config.readMode == .lease ? .reads : .cluster
  }

  static func isInMenu(_ picture: Picture, of run: Simulation<Self>) -> Bool {
    [.cluster, .logs, .reads].contains(picture)
  }

  static func options(of picture: Picture) -> [PictureOption] {
    switch picture {
    case .logs: [.voters]
    case .election: [.plainWords]
    case .commitIndex: [.reads]
    default: []
    }
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram {
    switch picture {
    case .cluster: replicationDiagram(of: run, as: .cluster, options: options)
    case .logs: replicationDiagram(of: run, as: .logs, options: options)
    case .election: replicationDiagram(of: run, as: .election, options: options)
    case .load: replicationDiagram(of: run, as: .load, options: options)
    case .reads: readsDiagram(of: run)
    case .commitIndex: commitIndexDiagram(of: run, isAboutReads: options.contains(.reads))
    case .logRepair: repairDiagram(of: run)
    }
  }

  private static func readsDiagram(of run: Simulation<Raft>) -> Diagram {
    let reads = RaftReadsOverview(run)
    return Diagram(
      headlines: reads.headlines, reads.cluster,
      messages: MessageCaptions(caption: caption))
  }

  private static func repairDiagram(of run: Simulation<Raft>) -> Diagram {
    let overview = RaftOverview(run, lostWrites: run.lostWrites)
    let figure = RaftLogRows(run).mainFigure(with: RecentRequests(run), lost: run.lostWrites)
    return Diagram(
      headlines: [overview.leadership, overview.writes], figure,
      messages: MessageCaptions(caption: captionWithNextIndex))
  }

  @Sendable private static func captionWithNextIndex(for view: MessageSnapshot) -> Caption? {
    guard case .appendEntries(let batch)? = message(in: view) else { return caption(for: view) }
    return Caption("nextIndex \(batch.prevLog.index + 1)", state: batch.entries.isEmpty ? .muted : .strong)
  }

  private static func commitIndexDiagram(of run: Simulation<Raft>, isAboutReads: Bool) -> Diagram {
    let overview = RaftOverview(run, lostWrites: run.lostWrites)
    let headlines = isAboutReads ? RaftReadsOverview(run).headlines : [overview.leadership, overview.writes]
    let logs = RaftLogRows(run, showsKeys: false)
    let figure = logs.commitIndexFigure(with: RecentRequests(run), lost: run.lostWrites)
    return Diagram(headlines: headlines, figure, messages: MessageCaptions(caption: caption))
  }
}

extension RaftReconfig: MultiPicture {
  typealias PictureOption = Raft.PictureOption

  enum Picture: String, NamedPicture {
    case cluster
    case logs
    case election
    case load

    var title: String {
      switch self {
      case .cluster: "Cluster"
      case .logs: "Logs"
      case .election: "Election"
      case .load: "The leader's load"
      }
    }
  }

  static func isInMenu(_ picture: Picture, of run: Simulation<Self>) -> Bool {
    [.cluster, .logs].contains(picture)
  }

  static func options(of picture: Picture) -> [PictureOption] {
    switch picture {
    case .logs: [.voters]
    case .election: [.plainWords]
    default: []
    }
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [PictureOption]) -> Diagram {
    replicationDiagram(of: run, as: picture, options: options)
  }
}

extension RaftSystem {
  /// Draws one of the pictures that both Raft systems have.
  fileprivate static func replicationDiagram(
    of run: Simulation<Self>, as picture: RaftReconfig.Picture, options: [Raft.PictureOption]
  ) -> Diagram {
    let lostWrites = run.lostWrites
    let overview = RaftOverview(run, lostWrites: lostWrites)
    let captions =
      overview.isSendingSlow
      ? MessageCaptions(caption: captionUnderLoad)
      : MessageCaptions(caption: caption)
    switch picture {
    case .load:
      let plain = MessageCaptions(caption: plainCaptionUnderLoad)
      return Diagram(headlines: [overview.writes], overview.clusterWithoutTerms, messages: plain)
    case .election where options.contains(.plainWords):
      let values = RaftValues(run)
      return Diagram(
        headlines: [overview.leadership], values.showing(on: overview.cluster),
        messages: values.adding(to: MessageCaptions(caption: plainCaption)))
    case .election:
      return Diagram(headlines: [overview.leadership], overview.cluster, messages: captions)
    case .logs:
      let figure = RaftLogRows(run).mainFigure(with: RecentRequests(run), lost: lostWrites)
      let subject = options.contains(.voters) ? overview.voters : overview.leadership
      return Diagram(headlines: [subject, overview.writes], figure, messages: captions)
    case .cluster:
      let values = RaftValues(run)
      return Diagram(
        headlines: [overview.leadership, overview.writes],
        values.showing(on: overview.cluster(usualLineCount: 1)), RaftLogRows(run).inset(showing: values),
        messages: overview.isSendingSlow ? captions : values.adding(to: captions))
    }
  }

  /// When the subject is throughput, no single write is worth slowing down for.
  private static func asRoutine(_ caption: Caption) -> Caption {
    [.normal, .strong].contains(caption.state) ? caption.with(.muted) : caption
  }

  @Sendable private static func captionUnderLoad(for view: MessageSnapshot) -> Caption? {
    if case .appendEntries(let batch)? = message(in: view), batch.snapshot == nil, batch.entries.count > 1 {
      return Caption("batch of \(batch.entries.count)", state: .muted)
    }
    return asRoutine(caption(for: view) ?? Caption(view.label))
  }

  /// Says what a message is for, instead of what the paper calls it.
  @Sendable private static func plainCaption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .requestVote: Caption("vote request", or: "vote?", state: .waiting)
    // A write is drawn as its chip, so this is how a new leader announces itself.
    case .appendEntries(let batch) where !batch.entries.isEmpty: Caption("heartbeat")
    case .forward: "request"
    default: caption(for: view)
    }
  }

  @Sendable private static func plainCaptionUnderLoad(for view: MessageSnapshot) -> Caption? {
    if case .appendEntries(let batch)? = message(in: view), !batch.entries.isEmpty {
      return Caption("copy", state: .muted)
    }
    return asRoutine(plainCaption(for: view) ?? Caption(view.label))
  }

  @Sendable fileprivate static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .requestVote: Caption("RequestVote", or: "vote?", state: .waiting)
    case .preVote: Caption("PreVote", state: .waiting)
    case .voteReply(_, let isGranted), .preVoteReply(_, let isGranted):
      isGranted
        ? Caption("vote granted", or: "granted", state: .good)
        : Caption("vote denied", or: "denied", state: .bad)
    case .appendEntries(let batch) where batch.snapshot != nil:
      Caption("InstallSnapshot", or: "snapshot", state: .good)
    case .appendEntries(let batch) where batch.entries.isEmpty: Caption("heartbeat", state: .muted)
    case .appendEntries: Caption("AppendEntries", or: "append", state: .strong)
    case .appendReply(_, let isOK, _, _):
      isOK ? Caption("ack", state: .muted) : Caption("rejected", state: .bad)
    case .forward: Caption("forwarded request", or: "request")
    case nil: nil
    }
  }
}

extension Simulation where S: RaftSystem {
  /// Returns whether a leader has been replaced. Its successor may have crashed since, and left only entries.
  func isStale(_ leader: RaftServer<S.Process>) -> Bool {
    replicas.contains { replica in
      guard let disk = replica.disk else { return false }
      let ledTerm = replica.process?.raft.role == .leader ? disk.currentTerm : disk.log.lastPosition.term
      return ledTerm > leader.disk.currentTerm
    }
  }
}
