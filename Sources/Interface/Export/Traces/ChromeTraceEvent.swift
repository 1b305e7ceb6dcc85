import Engine

/// One record in Chrome's JSON trace format.
///
/// Source: https://perfetto.dev/docs/getting-started/other-formats
struct ChromeTraceEvent: Encodable {
  enum Phase: String, Encodable {
    case metadata = "M"
    case slice = "X"
    case counter = "C"
    /// The ends of a span, which unlike a slice may overlap others.
    case spanStart = "b"
    case spanEnd = "e"
    /// The ends of an arrow between two slices.
    case flowStart = "s"
    case flowEnd = "f"
  }

  enum Argument: Encodable {
    case text(String), number(Int)

    func encode(to encoder: any Encoder) throws {
      var container = encoder.singleValueContainer()
      switch self {
      case .text(let text): try container.encode(text)
      case .number(let number): try container.encode(number)
      }
    }
  }

  /// An ID that's scoped to a process. With a plain ID, Perfetto would show a span apart from its node.
  struct LocalID: Encodable {
    let local: String
  }

  private enum CodingKeys: String, CodingKey {
    case name
    case flowID = "id"
    case spanID = "id2"
    case phase = "ph"
    case category = "cat"
    case timestamp = "ts"
    case duration = "dur"
    case process = "pid"
    case thread = "tid"
    case bindingPoint = "bp"
    case arguments = "args"
  }

  let phase: Phase
  let name: String
  let category: String?
  /// In microseconds, as is `duration`.
  let timestamp: Int64
  let duration: Int?
  let process: Int
  let thread: Int
  let flowID: Int?
  let spanID: LocalID?
  let bindingPoint: String?
  let arguments: [String: Argument]?

  /// Creates a record in a node's process, or in the environment's if `node` is nil. A slice lasts 1 µs.
  ///
  /// - Parameter id: Pairs the two ends of a span or a flow.
  init(
    _ phase: Phase, _ name: String, category: String? = nil, at time: Instant, on node: NodeID?,
    id: Int? = nil, arguments: [String: Argument]? = nil
  ) {
    self.phase = phase
    self.name = name
    self.category = category
    self.arguments = arguments
    let isSpan = phase == .spanStart || phase == .spanEnd
    flowID = isSpan ? nil : id
    spanID = isSpan ? id.map { LocalID(local: "0x" + String($0, radix: 16)) } : nil
    timestamp = time.microseconds
    duration = phase == .slice ? 1 : nil
    // Perfetto reserves 0 for the kernel's idle task, and the environment is 1.
    process = node.map { $0.index + 2 } ?? 1
    thread = process
    // Without this, a flow would end at the next slice instead of the enclosing one.
    bindingPoint = phase == .flowEnd ? "e" : nil
  }
}
