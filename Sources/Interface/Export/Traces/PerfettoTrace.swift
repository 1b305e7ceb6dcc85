import Engine
import Platform
import Sessions

/// A run as a Chrome JSON trace, which opens in https://ui.perfetto.dev.
///
/// Each node and client is a process. Its events are slices, with an arrow from each send to its delivery or
/// loss, and the messages it sends, its operations and its outages are spans. An extra process holds losses,
/// network faults, settings and the highest epoch.
///
/// Handlers take no simulated time, but an arrow can only attach to a slice. So each event lasts 1 µs, and
/// simultaneous events are laid out one after another. A slice's `time` argument has the exact time.
package struct PerfettoTrace: Sendable {
  /// The default for the most events in a trace, which makes a file of about 100 MB.
  package static let maxEventCount = 200_000

  package let text: String
  /// Says where the trace stops, if the whole range didn't fit.
  package let warning: String?

  /// Creates the trace of the events in `range`, given the world at the end of the run.
  package init(_ world: any World, _ range: ClosedRange<Instant>, maxEventCount: Int = maxEventCount) {
    let excerpt = TraceExcerpt(world, range)
    var tracks = Tracks(excerpt)
    var end = excerpt.range.upperBound
    var warning: String?
    for (count, event) in excerpt.enumerated() {
      guard count < maxEventCount else {
        let text = excerpt.warning(
          that: "trace", stopsAt: event.time, because: "it's limited to \(maxEventCount) events")
        tracks.addSlice(text, category: "warning", at: event.time, on: nil)
        warning = text
        end = event.time
        break
      }
      tracks.add(event)
    }
    text = Self.json(of: tracks.finish(at: end))
    self.warning = warning
  }

  /// Returns the file's text, with one record per line so that it works with `grep` and `diff`.
  private static func json(of records: [ChromeTraceEvent]) -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys]
    let lines = records.map { record in
      guard let data = try? encoder.encode(record) else {
        preconditionFailure("strings and integers can always be encoded")
      }
      return String(decoding: data, as: UTF8.self)
    }
    return "{\"displayTimeUnit\":\"ms\",\"traceEvents\":[\n\(lines.joined(separator: ",\n"))\n]}\n"
  }
}

/// Collects the records of a trace.
private struct Tracks {
  typealias Arguments = [String: ChromeTraceEvent.Argument]

  /// A message that was sent during the range.
  private struct Send {
    let name: MessageName
    let payload: String
    /// The start of the send's slice.
    let time: Instant
    var isInFlight = true
  }

  private let excerpt: TraceExcerpt
  private let roster: Roster
  private var records: [ChromeTraceEvent] = []
  private var sends: [MessageName: Send] = [:]
  private var endOfLastSlice = Instant.zero
  private var lastID = 0

  init(_ excerpt: TraceExcerpt) {
    self.excerpt = excerpt
    roster = excerpt.world.roster
    addProcess(named: "environment", for: nil)
    for node in roster.ids { addProcess(named: roster.name(node), for: node) }
    addSlice(excerpt.title, category: "title", at: start, on: nil)
  }

  private var start: Instant { excerpt.range.lowerBound }

  mutating func add(_ event: TraceExcerpt.Event) {
    switch event.kind {
    case .send(let name):
      let time = addSlice(
        "send \(name.kind)", category: "send", at: event.time, on: name.from,
        arguments: arguments(of: name, payload: event.text))
      sends[name] = Send(name: name, payload: event.text, time: time)
    case .receive(let name): addEnd(of: name, "receive", event)
    case .loss(let name, _): addEnd(of: name, "lost", event)
    case .boot, .timer, .request, .note, .outcome, .fault, .setting, .violation:
      addSlice(event.text, category: "\(event.kind)", at: event.time, on: event.node)
    }
  }

  /// Adds a slice at `time`, or as soon after it as the previous slice has ended, and returns its start.
  @discardableResult
  mutating func addSlice(
    _ name: String, category: String, at time: Instant, on node: NodeID?, arguments: Arguments = [:]
  ) -> Instant {
    let sliceStart = max(time, endOfLastSlice)
    endOfLastSlice = sliceStart + .microseconds(1)
    var arguments = arguments
    arguments["time"] = .text((time - .zero).text)
    records.append(
      ChromeTraceEvent(.slice, name, category: category, at: sliceStart, on: node, arguments: arguments))
    return sliceStart
  }

  /// Adds everything that lasts for a while, up to `end`, and returns all of the records in order of time.
  mutating func finish(at end: Instant) -> [ChromeTraceEvent] {
    for send in sends.values.filter(\.isInFlight).sorted(by: { $0.time < $1.time }) {
      addSpan(
        send.name.kind, category: "message", from: send.time, to: max(end, send.time), on: send.name.from,
        arguments: arguments(of: send.name, payload: "\(send.payload) (still in flight)"))
    }
    for period in excerpt.periods where period.start <= end {
      addSpan(
        "\(period.kind)", category: "fault", from: period.start, to: min(period.end ?? end, end),
        on: period.node, arguments: ["command": .text(period.cause.text)])
    }
    addOperations(until: end)
    addEpochs(until: end)
    // The sort is stable, so each end of a flow stays after the slice that it attaches to.
    return records.sorted { $0.timestamp < $1.timestamp }
  }

  private mutating func addProcess(named name: String, for node: NodeID?) {
    let metadata: KeyValuePairs<String, Arguments> = [
      "process_name": ["name": .text(name)],
      "process_sort_index": ["sort_index": .number(node?.index ?? -1)],
      "thread_name": ["name": .text("events")],
    ]
    for (key, arguments) in metadata {
      records.append(ChromeTraceEvent(.metadata, key, at: start, on: node, arguments: arguments))
    }
  }

  /// Adds the delivery or loss of a message, with a span for its flight and an arrow from its send.
  private mutating func addEnd(of name: MessageName, _ category: String, _ event: TraceExcerpt.Event) {
    let send = sends[name.original]
    let remark = send == nil ? " (sent before this trace starts)" : ""
    let arguments = arguments(of: name, payload: event.annotatedText + remark)
    let time = addSlice(
      "\(category) \(name.kind)", category: category, at: event.time, on: event.node, arguments: arguments)
    addSpan(
      name.kind, category: "message", from: send?.time ?? start, to: time, on: name.from, arguments: arguments
    )
    guard let send else { return }
    sends[name]?.isInFlight = false
    // Each copy of a message gets its own flow, because a flow has only one end.
    let id = nextID()
    records += [
      ChromeTraceEvent(.flowStart, name.kind, category: "flow", at: send.time, on: name.from, id: id),
      ChromeTraceEvent(.flowEnd, name.kind, category: "flow", at: time, on: event.node, id: id),
    ]
  }

  private mutating func addOperations(until end: Instant) {
    let crashes = Dictionary(grouping: excerpt.world.crashes, by: \.node)
    for operation in excerpt.world.history where operation.invoked <= end {
      // An operation that never returns ends when its caller crashes.
      let crash = crashes[operation.client]?.first { $0.cause.index >= operation.startTraceIndex }
      let finish = operation.returned ?? crash?.start
      if let finish, finish < start { continue }
      var arguments: Arguments = [
        "request": .text(escapingControls(operation.words.map(\.text).joined(separator: " "))),
        "status": .text(Engine.Operation.Status.pending.text),
      ]
      if let finish, finish <= end {
        arguments["status"] = .text(operation.status.text)
        arguments["response"] = operation.output.map { .text(escapingControls($0.description)) }
      }
      addSpan(
        "\(operation.kind) operation", category: "operation", from: operation.invoked,
        to: min(finish ?? end, end), on: operation.client, arguments: arguments)
    }
  }

  private mutating func addEpochs(until end: Instant) {
    let changes = (0..<excerpt.world.epochChangeCount).map(excerpt.world.epochChange)
    let first = changes.lastIndex { $0.instant <= start } ?? 0
    for change in changes[first...] where change.instant <= end {
      records.append(
        ChromeTraceEvent(
          .counter, "highest", at: max(change.instant, start), on: nil,
          arguments: ["epoch": .number(change.epoch)]))
    }
  }

  /// Adds a span, leaving out any part of it that's before the range.
  private mutating func addSpan(
    _ name: String, category: String, from first: Instant, to last: Instant, on node: NodeID?,
    arguments: Arguments
  ) {
    let id = nextID()
    records += [
      ChromeTraceEvent(
        .spanStart, name, category: category, at: max(first, start), on: node, id: id, arguments: arguments),
      ChromeTraceEvent(.spanEnd, name, category: category, at: last, on: node, id: id),
    ]
  }

  private func arguments(of name: MessageName, payload: String) -> Arguments {
    ["message": .text(CommandText(roster: roster).print(name)), "payload": .text(payload)]
  }

  private mutating func nextID() -> Int {
    lastID += 1
    return lastID
  }
}
