import Engine
import Figures
import Sessions
import Stories

/// A part of the story as rows across lifelines: its lines, and the messages behind them.
///
/// Rows are in the order of the trace, so a quiet second takes no space. A message is where it ended.
struct StoryDiagram: Sendable {
  /// One message, or several alike that share a sender or a receiver.
  struct Arrow: Sendable {
    var links: [(from: NodeID, to: NodeID)]
    let caption: Caption
    let outcome: Transit.Outcome
    /// What became of the messages, unless they were delivered.
    let fate: Caption?
    var remark: String?
    /// The numbers of the client's attempts, if that's what they are.
    var attempts: [Int] = []
    /// When the last of several attempts ended. The row has the time of the first.
    var lastAttemptTime: Instant?
    /// How many times each of them was sent, and when the last one ended.
    var repeats: (count: Int, end: Instant)?

    /// What to write beside the arrow.
    var note: Caption? {
      let times = repeats.map {
        "\($0.count == 2 ? "twice" : "\($0.count) times") by \(eventTimeText($0.end))"
      }
      let parts = [fate?.text, times, attemptsText, remark].compactMap(\.self)
      return parts.isEmpty ? nil : Caption(parts.joined(separator: ", "), state: fate?.state ?? .muted)
    }

    private var attemptsText: String? {
      guard let first = attempts.first, let last = attempts.last, last > 1 else { return nil }
      guard let lastAttemptTime else { return "attempt \(last)" }
      let numbers = "\(first) \(last == first + 1 ? "and" : "to") \(last)"
      return "attempts \(numbers), the last at \(eventTimeText(lastAttemptTime))"
    }

    func isAlike(_ other: Arrow) -> Bool {
      caption == other.caption && fate == other.fate && remark == other.remark && attempts == other.attempts
    }
  }

  struct Row: Sendable {
    enum Content: Sendable {
      case line(Story.Line)
      case arrow(Arrow)
      /// The moment at which a request's client gave up.
      case timeout(client: NodeID)
    }

    let time: Instant
    /// Its place in the trace.
    let record: Int
    var content: Content
    /// The logical clocks at that point, if they're turned on.
    var stamp = ""

    var line: Story.Line? { if case .line(let line) = content { line } else { nil } }
    var arrow: Arrow? { if case .arrow(let arrow) = content { arrow } else { nil } }
  }

  /// Returns the logical timestamps to show next to a message.
  typealias Stamps = (Transit) -> String

  /// Up to this many, every node keeps its lane in the live diagram, so that the lanes hold still.
  private static let maxFixedLanes = 9

  let framing: StoryFraming
  private(set) var rows: [Row] = []
  private(set) var lanes: [NodeID] = []
  /// The nodes that share the first one's lane, because they only take part in the same wide fan-outs.
  private var bundle: [NodeID] = []
  /// The nodes and clients that are in use, but have no lane.
  private var hidden: [NodeID] = []
  let outages: [FaultPeriod]

  /// The request that's being followed, if one is.
  let request: RequestPath?

  /// What goes under the rows: how that request ended, or what's missing from the story's requests.
  let conclusion: Caption?

  /// The index after the last record that can change the diagram.
  let horizon: Int

  /// - Parameter stamps: Nil to leave out the logical clocks.
  init(
    _ framing: StoryFraming, request: RequestPath?, in world: any World, captions: MessageCaptions,
    circumstances: Circumstances? = nil, stamps: Stamps?
  ) {
    let request = framing.zoom == .story ? nil : request
    let wording = MessageWording(world, captions: captions)
    let messages = StoryMessages(framing, request: request, in: world, wording)
    let transits = messages.transits
    self.framing = framing
    self.request = request
    conclusion =
      request.map { Self.conclusion(of: $0, circumstances, isExample: !framing.isOneRequest, in: world) }
      ?? messages.omissions.first.map { Caption($0, state: .muted) }
    outages = world.outages()
    let records = framing.lines.map(\.record) + framing.explained.flatMap(framing.records)
    let isOpenEnded = transits.map(\.endIndex).max() == .max || framing.followsProgram(in: world)
    let lastRecord = isOpenEnded ? nil : records.max()
    horizon = request?.horizon ?? lastRecord.map { $0 + StoryMessages.lookAhead + 1 } ?? .max

    let wide = request == nil ? [] : RowFolding.wideFans(among: transits)
    let arrows = transits.map { transit in
      let remark =
        messages.remarks[transit.name] ?? Self.lateness(of: transit, among: framing.lines, in: world)
      let isUnmarkedCopy = transit.name.copy != nil && transit.outcome != .received
      let isWide = wide.contains(transit.name)
      // Without their contents, all the losses of one kind on a link share a row.
      let isFolded = framing.liveEnd != nil && transit.outcome == .lost
      let arrow = Arrow(
        links: [(transit.name.from, transit.name.to)],
        caption: isWide || isFolded ? wording.kind(of: transit) : wording.caption(of: transit),
        outcome: transit.outcome, fate: wording.fate(of: transit),
        remark: isUnmarkedCopy ? "a duplicate" : isWide ? nil : remark,
        attempts: messages.attemptNumbers[transit.name].map { [$0] } ?? [])
      // On a request's path, a message that's stuck would otherwise seem to come after everything else.
      let isStuck = request != nil && transit.ending == nil && arrow.fate?.state == .waiting
      return Row(
        time: transit.ending?.time ?? transit.start, record: isStuck ? transit.sendIndex : transit.endIndex,
        content: .arrow(arrow),
        stamp: stamps?(transit) ?? "")
    }
    let lines = framing.lines.map {
      Row(time: $0.count > 1 ? $0.time : $0.last.time, record: $0.record, content: .line($0))
    }
    // The sort is stable, so a message comes before the line that it led to.
    rows = (arrows + lines + Self.timeout(of: request)).sorted { $0.record < $1.record }
    if stamps == nil, framing.evidence == nil { rows = RowFolding(isOneRequest: request != nil).folded(rows) }
    lanes = Self.lanes(of: rows, following: request)
    let inUse = world.idsInUse
    if framing.liveEnd != nil, inUse.count <= Self.maxFixedLanes {
      lanes = (lanes + inUse).uniqued().sorted()
    }
    hidden = inUse.filter { [lanes] in !lanes.contains($0) }
    if framing.isOneRequest, lanes.count > Self.maxFixedLanes { bundle = RowFolding.bundle(in: rows) }
    let shared = bundle.dropFirst()
    lanes.removeAll(where: shared.contains)
  }

  /// Returns the lane that a node is drawn on.
  func lane(of node: NodeID) -> NodeID { bundle.contains(node) ? bundle[0] : node }

  func name(ofLane lane: NodeID, in roster: Roster) -> String {
    lane == bundle.first ? counted(bundle.count, "server") : roster.name(lane)
  }

  /// Says what's framed.
  var title: String {
    request != nil && !framing.isOneRequest && framing.lines.isEmpty ? "one request" : framing.title
  }

  /// The row of the selected or latest line.
  var focusRow: Int? {
    framing.focus.flatMap { focus in rows.firstIndex { $0.line == framing.lines[focus] } }
  }

  /// Says what's left out, longest wording first.
  func omissions(in roster: Roster) -> [String] {
    let messages = framing.zoom == .story ? "all messages" : "other messages"
    guard !hidden.isEmpty else { return ["hiding \(messages)"] }
    let names = hidden.count <= 3 ? [listed(hidden.map(roster.name) + [messages])] : []
    return (names + ["\(counted(hidden.count, "node")) and \(messages)"]).map { "hiding \($0)" }
  }

  private static func conclusion(
    of request: RequestPath, _ circumstances: Circumstances?, isExample: Bool, in world: any World
  ) -> Caption {
    let lead =
      "This is one request, which \(world.name(request.client)) sent at \(storyTimeText(request.start)). "
    let text = (isExample ? lead : "") + PathWording(request, in: world, circumstances: circumstances).ending
    return Caption(text, state: request.hasFailed ? .waiting : .normal)
  }

  private static func timeout(of request: RequestPath?) -> [Row] {
    guard let request, let finish = request.finish, finish.kind == .timeout else { return [] }
    return [Row(time: finish.time, record: finish.record, content: .timeout(client: request.client))]
  }

  /// A level arrow looks instantaneous, so it has to say when it left if that changes the picture.
  private static func lateness(of transit: Transit, among lines: [Story.Line], in world: any World) -> String?
  {
    guard let end = transit.ending?.time else { return nil }
    let usualDelay = world.link(from: transit.name.from, to: transit.name.to).defaultDelay.typical
    let isOvertaken = lines.contains { line in
      line.record > transit.sendIndex && line.record < transit.endIndex
        && (line.entry.command != nil
          || line.time > transit.start && line.entry.nodes.first == transit.name.from)
        && line.entry.command?.kind != .request && line.kind != .turningPoint
    }
    let isSlow = end - transit.start > .microseconds(max(1_000, usualDelay * 5))
    return end > transit.start && (isOvertaken || isSlow) ? "sent at \(eventTimeText(transit.start))" : nil
  }

  /// A request starts on the left. If it goes through tiers, they're drawn in the order in which it met them.
  private static func lanes(of rows: [Row], following request: RequestPath?) -> [NodeID] {
    let ends = rows.compactMap(\.arrow).flatMap(\.links).flatMap { [$0.from, $0.to] }
    let involved = (ends + rows.compactMap(\.line).flatMap(\.markedNodes)).uniqued()
    guard let request else { return involved.sorted() }
    let others = involved.count > maxFixedLanes || request.attempts.isEmpty ? involved : involved.sorted()
    return ([request.client] + others).uniqued()
  }
}

extension Story.Line {
  /// The lifelines that the line is drawn on. A move that affects the network is drawn across all of them.
  var markedNodes: [NodeID] {
    switch kind {
    case .turningPoint: subjects
    case .move(.fault(let fault)) where [.partition, .isolate, .heal].contains(fault.kind): []
    case .move(.fault), .problem, .recovery: entry.nodes
    case .move, .response, .thaw, .traffic: Array(entry.nodes.prefix(1))
    }
  }
}

extension StoryDiagram {
  /// Tells the rows and the conclusion in sentences, for plain mode.
  func sentences(in roster: Roster) -> [String] {
    let steps = rows.map { row in
      let time = row.record == .max ? "Now" : "At \(eventTimeText(row.time))s"
      let text =
        switch row.content {
        case .line(let line): line.text
        case .arrow(let arrow): arrow.sentence(in: roster)
        case .timeout(let client): "\(roster.name(client)) gave up."
        }
      return "- \(time): \(text)"
    }
    return steps + [conclusion?.text].compactMap(\.self)
  }
}

extension StoryDiagram.Arrow {
  fileprivate func sentence(in roster: Roster) -> String {
    let senders = listedBriefly(links.map(\.from).uniqued().map(roster.name))
    let receivers = listedBriefly(links.map(\.to).uniqued().map(roster.name))
    let remark = note.map { " (\($0.text))" } ?? ""
    let verb =
      switch outcome {
      case .received: "reached"
      case .lost: "never reached"
      case .inFlight: "has yet to be received by"
      }
    return "\"\(caption.text)\" from \(senders) \(verb) \(receivers)\(remark)."
  }
}
