import Engine
import Figures

extension LamportClocks {
  /// Shows the vector clocks that the engine keeps, with one for every event.
  static func vectorDiagram(of run: Simulation<Self>) -> Diagram {
    let lifelines = run.roster.ids.map { id in
      let vector = run.node(id).vector
      guard !vector.isEmpty else { return SequenceFigure.Lifeline(Card(id)) }
      let text = VectorLabeler.text(of: vector)
      // With more nodes, the first few cards would take the room that the others need.
      let label = run.roster.count > 3 ? text : "vector \(text)"
      let reading = Caption(label, or: text, VectorLabeler.packed(text), "", state: .strong)
      return SequenceFigure.Lifeline(Card(id, [Card.Line(reading)]))
    }
    let remark = Caption(
      "A vector counts the known events of [\(run.roster.names.joined(separator: " "))]", state: .muted)
    let events = SequenceEvents(of: run, labeledBy: VectorLabeler(run))
    return Diagram(SequenceFigure(lifelines, events: events, detail: .lamportTimestamps, remark: remark))
  }
}

struct VectorLabeler: SequenceLabeler {
  typealias Process = LamportClocks.Member

  /// How many records to read, which is several times what a tall window shows.
  private static let maxRecords = 1_500

  /// The vector of each recent event, by its index in the trace.
  private var vectors: [Int: String] = [:]
  private var sends: [MessageName: String] = [:]

  /// Counts from zero over the end of the trace, and adds the events that each node had before that. An entry
  /// that no event since has raised is unknown.
  init(_ run: Simulation<LamportClocks>) {
    var timestamper = VectorTimestamper(endpointCount: run.roster.count)
    var earlierCounts = run.roster.ids.map { id in
      let vector = run.node(id).vector
      return vector.isEmpty ? 0 : vector[id.index]
    }
    var stamped: [(event: TraceEvent, counts: [Int])] = []
    for event in (0..<run.traceCount).suffix(Self.maxRecords).map(run.traceEvent) {
      guard let counts = timestamper.timestamp(for: event), let node = event.node else { continue }
      earlierCounts[node.index] -= 1
      stamped.append((event, counts))
    }
    for (event, counts) in stamped {
      let text = Self.text(of: zip(counts, earlierCounts).map { $0 == 0 && $1 > 0 ? nil : $0 + $1 })
      vectors[event.index] = text
      if event.kind == .send, let name = event.message { sends[name] = text }
    }
  }

  static func text(of vector: [Int?]) -> String {
    "[\(vector.map { $0.map { "\($0)" } ?? "?" }.joined(separator: " "))]"
  }

  /// Leaves out a vector's spaces if every entry is one digit, as in `[0220]`.
  static func packed(_ text: String) -> String {
    let entries = text.dropFirst().dropLast().split(separator: " ")
    return entries.allSatisfy { $0.count == 1 } ? text.filter { $0 != " " } : text
  }

  /// The vectors take the place of the Lamport timestamps.
  func timestamp(of event: TraceEvent, content: TypedContent<Process>?) -> Int? { nil }

  func label(of message: Process.Message, named name: MessageName) -> Caption {
    let stamp = sends[name.original] ?? "chat"
    return message.names.send.map { Caption(event: $0, stamp: stamp) }
      ?? Caption(stamp, or: Self.packed(stamp), "chat")
  }

  func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation] {
    guard let vector = vectors[event.index] else { return [] }
    if event.kind != .send, let name = event.givenName(in: content) {
      return [.mark(Caption(event: name, stamp: vector))]
    }
    return switch event.kind {
    case .receive: [.mark(Caption(vector, or: Self.packed(vector), state: .strong))]
    case .timer, .serve: [.mark(Caption("local \(vector)", or: vector, Self.packed(vector), state: .muted))]
    default: []
    }
  }
}
