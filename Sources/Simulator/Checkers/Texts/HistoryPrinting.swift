import Engine

extension HistoryText {
  /// Formats a history like Jepsen's `history.edn`, with one line per invocation or completion, ordered by
  /// position and with `:index` starting at 0.
  ///
  /// An operation that finished with an unknown outcome gets an `:info` line with `:ended true`, which is a
  /// netsplit extension. One that never finished gets its `:info` line just before its process's next
  /// operation, or at the end. A process named like `process 3` is written as its number, and any other by
  /// name.
  ///
  /// The output round-trips through `read`, provided that processes are numbered in order of their first
  /// calls, positions have no gaps, and no numbered process continues after an unknown outcome.
  package static func lines(of history: History) -> [String] {
    var previousCalls: [Int: Int] = [:]
    var nextCalls: [Int?] = Array(repeating: nil, count: history.calls.count)
    for (index, call) in history.calls.enumerated() {
      if let previous = previousCalls[call.process] { nextCalls[previous] = index }
      previousCalls[call.process] = index
    }
    var lines: [Line] = []
    for (index, call) in history.calls.enumerated() {
      lines.append(Line(position: call.invoked, kind: .invocation, call: index))
      if let completion = call.returned {
        lines.append(Line(position: completion, kind: .completion, call: index))
      } else if call.outcome == .unknown, let next = nextCalls[index] {
        lines.append(Line(position: history.calls[next].invoked, kind: .abandoned, call: index))
      } else {
        lines.append(Line(position: .max, kind: .unfinished, call: index))
      }
    }
    lines.sort { ($0.position, $0.kind, $0.call) < ($1.position, $1.kind, $1.call) }
    return lines.enumerated().map { index, line in
      EDN(.map(entries(of: line, in: history, index: index))).description
    }
  }

  /// An event to print.
  private struct Line {
    /// The kinds of event, in the order they're printed when their positions are equal.
    enum Kind: Comparable {
      /// The call never completed, and its process is about to invoke another.
      case abandoned
      case invocation
      case completion
      /// The call still hadn't completed when the history ended.
      case unfinished
    }

    var position: Int
    var kind: Kind
    var call: Int
  }

  private static func entries(of line: Line, in history: History, index: Int) -> [EDN.Entry] {
    let call = history.calls[line.call]
    let isInvocation = line.kind == .invocation
    let value = isInvocation || call.outcome != .ok ? call.input : CallValues.completionValue(of: call)
    var entries: [EDN.Entry] = []
    func add(_ name: String, _ element: EDN) { entries.append(EDN.Entry(EDN(.keyword(name)), element)) }
    add("type", EDN(.keyword(isInvocation ? "invoke" : call.outcome.rawValue)))
    add("f", keyword(call.function))
    if let key = call.key { add("key", EDN(value: key)) }
    add("value", call.function == "txn" ? transaction(value) : EDN(value: value))
    add("process", process(history.processes[call.process]))
    if let time = isInvocation ? call.invokedTime : call.returnedTime { add("time", EDN(.int(Int(time)))) }
    if !isInvocation, call.outcome == .unknown, call.returned != nil { add("ended", EDN(.bool(true))) }
    add("index", EDN(.int(index)))
    return entries
  }

  /// Returns the name as a keyword, or as a string if it isn't a valid keyword.
  private static func keyword(_ name: String) -> EDN {
    let keyword = EDN(.keyword(name))
    let roundTrips = (try? EDNReader.read(keyword.description)) == [keyword]
    return roundTrips ? keyword : EDN(.text(name))
  }

  /// Converts a name like `process 3` to its number, and any other name to a string.
  private static func process(_ name: String) -> EDN {
    let prefix = "process "
    if name.hasPrefix(prefix), let number = Int(name.dropFirst(prefix.count)), name == prefix + String(number)
    {
      return EDN(.int(number))
    }
    return EDN(.text(name))
  }

  /// Converts a transaction's micro-operations, writing their names as keywords:
  /// `[[:append 11 1] [:r 11 nil]]`.
  private static func transaction(_ value: Value) -> EDN {
    guard case .list(let operations) = value else { return EDN(value: value) }
    return EDN(
      .vector(
        operations.map { operation in
          guard case .list(let parts) = operation, case .text(let name) = parts.first else {
            return EDN(value: operation)
          }
          return EDN(.vector([keyword(name)] + parts.dropFirst().map { EDN(value: $0) }))
        }))
  }
}
