import Engine

/// Labels one system's messages and events in a sequence diagram.
public protocol SequenceLabeler<Process> {
  associatedtype Process: Node

  /// Returns the label of an arrow between two nodes.
  func label(of message: Process.Message, named name: MessageName) -> Caption

  /// Returns the label of a client's request. The default, nil, shows its words.
  func label(of request: Process.Request, call: CallID) -> Caption?

  /// Returns the label of a reply to a client. The default, nil, shows its value.
  func label(ofReply value: Value, status: Operation.Status) -> Caption?

  /// Returns an event's Lamport timestamp, or nil if it isn't known. The default is the engine's. This is
  /// called once for each event, before `annotations(for:content:)`.
  mutating func timestamp(of event: TraceEvent, content: TypedContent<Process>?) -> Int?

  /// Returns what an event adds to the lifeline of its node. Events are presented oldest first, starting
  /// somewhere in the middle of the run.
  mutating func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation]
}

extension SequenceLabeler {
  public func label(of request: Process.Request, call: CallID) -> Caption? { nil }
  public func label(ofReply value: Value, status: Operation.Status) -> Caption? { nil }
  public func timestamp(of event: TraceEvent, content: TypedContent<Process>?) -> Int? {
    SequenceEvents.Moment(event).lamport
  }
}

/// Something to show on a lifeline.
public enum LifelineAnnotation: Sendable {
  case mark(Caption)
  /// Ends the node's current span and begins another, unless the two have the same caption.
  case beginSpan(Caption)
  case endSpan
  /// Starts a new round on every lifeline.
  case divider(Caption)
}

extension SequenceEvents {
  /// Reads the end of a run's trace.
  public init<S>(of run: Simulation<S>, labeledBy labeler: some SequenceLabeler<S.Process>) {
    var reader = SequenceReader(labeler: labeler)
    self = reader.read(run)
  }
}

/// How far back to read. It's enough to fill a tall window.
private enum ReadLimits {
  static let messages = 90
  static let records = 600
  static let searchedRecords = 4_000
}

/// Collects a sequence diagram's events from the last records of a trace.
private struct SequenceReader<Labeler: SequenceLabeler> {
  typealias Content = TypedContent<Labeler.Process>

  private var labeler: Labeler
  private var labels = Labels()
  private var events = SequenceEvents()

  /// Each message's index in `events.messages`.
  private var messageIndices: [MessageName: Int] = [:]

  /// The event that each node handled last.
  private var causes: [NodeID: TraceEvent] = [:]

  init(labeler: Labeler) { self.labeler = labeler }

  mutating func read<S>(_ world: Simulation<S>) -> SequenceEvents where S.Process == Labeler.Process {
    labels = world.labels
    let indices = Self.indices(in: world)
    guard let first = indices.first else { return events }
    for index in indices { read(world.traceView(index), world.content(ofRecord: index)) }
    for message in world.inFlightMessages { read(message, world.content(of: message), firstIndex: first) }
    events.messages.sort { ($0.sent.index, $0.name.copy ?? 0) < ($1.sent.index, $1.name.copy ?? 0) }
    events.outages = world.outages(since: world.traceEvent(first).time)
    return events
  }

  /// Returns the indices of the records to read, oldest first.
  private static func indices(in world: some World) -> [Int] {
    var indices: [Int] = []
    var messageCount = 0
    for index in (0..<world.traceCount).suffix(ReadLimits.searchedRecords).reversed() {
      guard indices.count < ReadLimits.records, messageCount < ReadLimits.messages else { break }
      let kind = world.traceKind(index)
      if kind == .send { messageCount += 1 }
      // Requests that a node answers by itself mustn't push the last messages out of view.
      let isBookkeeping = kind == .command || kind == .serve || kind == .outcome
      if !isBookkeeping || indices.count < ReadLimits.records / 2 { indices.append(index) }
    }
    return indices.reversed()
  }

  private mutating func read(_ record: TraceEntry, _ content: Content?) {
    var moment = SequenceEvents.Moment(record.event)
    moment.lamport = labeler.timestamp(of: record.event, content: content)
    switch record.fault {
    case .partition, .isolate: events.networkChanges.append(.init(moment: moment, isHealed: false))
    case .heal: events.networkChanges.append(.init(moment: moment, isHealed: true))
    case .release(let name): if let index = index(of: name) { events.messages[index].wasHeld = true }
    case .deliver(let name):
      if let index = index(of: name) { events.messages[index].wasDeliveredByHand = true }
    case .crash(let node, .wipe): apply(.endSpan, from: record.index, to: node, at: moment)
    default: break
    }
    if let name = record.message, let payload = record.payload {
      read(name, payload, content, in: record, at: moment)
    }
    guard let node = record.node, record.kind != .lost, record.kind != .violation else { return }
    var annotations = labeler.annotations(for: record.event, content: content)
    switch record.content {
    case .retry, .outcome(_, .timeout, _, _):
      causes[node] = record.event
      annotations.append(.mark(Caption("timed out", state: .bad)))
    default: if record.event.isOnTimeline, record.kind != .send { causes[node] = record.event }
    }
    // A client sends without handling an event first.
    let isReaction = !(record.kind == .send && record.roster.isClient(node))
    let cause = causes[node].flatMap { isReaction && $0.time == record.time ? $0 : nil } ?? record.event
    for annotation in annotations {
      apply(annotation, from: record.index, to: node, at: SequenceEvents.Moment(cause))
    }
  }

  private mutating func read(
    _ name: MessageName, _ payload: Payload, _ content: Content?, in record: TraceEntry,
    at moment: SequenceEvents.Moment
  ) {
    guard record.kind != .send else {
      add(.init(name: name, plainLabel: label(of: name, payload, content), sent: moment))
      return
    }
    guard let index = index(of: name) else { return }
    events.messages[index].ended = moment
    events.messages[index].fate = record.lossReason.map { .lost($0) } ?? .delivered
  }

  private mutating func read(_ message: MessageSnapshot, _ content: Content?, firstIndex: Int) {
    if index(of: message.name) == nil {
      // It was sent before the records that were read, but it has to stay selectable.
      let sent = SequenceEvents.Moment(index: firstIndex - 1, time: message.sentAt)
      add(
        .init(name: message.name, plainLabel: label(of: message.name, message.payload, content), sent: sent))
    }
    guard let index = messageIndices[message.name], !message.isAwaitingDelivery else { return }
    events.messages[index].fate = message.due == nil ? .held : .inFlight
  }

  private func label(of name: MessageName, _ payload: Payload, _ content: Content?) -> Caption {
    let label: Caption? =
      switch content {
      case .message(let message): labeler.label(of: message, named: name)
      case .request(let request, let call): labeler.label(of: request, call: call)
      case .reply(let value, let status): labeler.label(ofReply: value, status: status)
      default: nil
      }
    if let label { return label }
    let payload = labels.applied(to: payload)
    return Caption(payload.description, or: payload.name)
  }

  /// Returns a message's index, or nil if its send wasn't read. A duplicate has no send of its own, so it's
  /// added when it first turns up.
  private mutating func index(of name: MessageName) -> Int? {
    if messageIndices[name] == nil, let original = messageIndices[name.original].map({ events.messages[$0] })
    {
      add(.init(name: name, plainLabel: original.label, sent: original.sent))
    }
    return messageIndices[name]
  }

  private mutating func add(_ message: SequenceEvents.Message) {
    messageIndices[message.name] = events.messages.count
    events.messages.append(message)
  }

  private mutating func apply(
    _ annotation: LifelineAnnotation, from index: Int, to node: NodeID, at moment: SequenceEvents.Moment
  ) {
    let openSpan = events.spans.lastIndex { $0.node == node && $0.end == nil }
    switch annotation {
    case .mark(let caption):
      events.marks.append(.init(node: node, moment: moment, recordIndex: index, plainCaption: caption))
    case .divider(let caption): events.dividers.append(.init(node: node, moment: moment, caption: caption))
    case .beginSpan(let caption):
      if let openSpan, events.spans[openSpan].caption == caption { return }
      apply(.endSpan, from: index, to: node, at: moment)
      events.spans.append(.init(node: node, caption: caption, start: moment.index))
    case .endSpan: if let openSpan { events.spans[openSpan].end = moment.index }
    }
  }
}
