import Checkers
import Engine

extension HistoryText {
  /// A history in the format of Jepsen's `history.edn`: one line for each invocation and each completion, in
  /// the order of their positions, with `:index` counted from 0.
  ///
  /// An operation that ended with an unknown result has an `:info` line with `:ended true`, which is an
  /// extension of netsplit. An operation that never ended has its `:info` line right before the next
  /// operation of its process, or at the end of the text. A process without a number is written by its name.
  ///
  /// `read` returns an equal history if the processes are numbered in the order of their first calls, the
  /// positions have no gaps, and no numbered process goes on after an unknown result.
  package static func lines(of history: History) -> [String] {
    var begins: [Int: Int] = [:]
    var next: [Int?] = Array(repeating: nil, count: history.calls.count)
    for (index, call) in history.calls.enumerated() {
      if let before = begins[call.process] { next[before] = index }
      begins[call.process] = index
    }
    var ends: [Line] = []
    for (index, call) in history.calls.enumerated() {
      ends.append(Line(place: call.invoked, rank: 1, call: index))
      if let returned = call.returned {
        ends.append(Line(place: returned, rank: 2, call: index))
      } else if call.outcome == .unknown, let next = next[index] {
        // Right before the next operation of its process.
        ends.append(Line(place: history.calls[next].invoked, rank: 0, call: index))
      } else {
        ends.append(Line(place: .max, rank: 3, call: index))
      }
    }
    let ordered = ends.sorted { ($0.place, $0.rank, $0.call) < ($1.place, $1.rank, $1.call) }
    return ordered.enumerated().map { index, end in
      EDN(.map(entries(of: end, in: history, index: index))).description
    }
  }

  private struct Line {
    var place: Int
    /// The order among lines with the same position. Lines of rank 1 are invocations.
    var rank: Int
    var call: Int
  }

  private static func entries(of line: Line, in history: History, index: Int) -> [EDN.Entry] {
    let call = history.calls[line.call]
    let isBegin = line.rank == 1
    let value = isBegin || call.outcome != .ok ? call.input : CallValues.ended(call)
    var entries: [EDN.Entry] = []
    func add(_ name: String, _ element: EDN) { entries.append(EDN.Entry(EDN(.keyword(name)), element)) }
    add("type", EDN(.keyword(isBegin ? "invoke" : call.outcome.rawValue)))
    add("f", keyword(call.function))
    if let key = call.key { add("key", EDN(value: key)) }
    add("value", call.function == "txn" ? transaction(value) : EDN(value: value))
    add("process", process(history.processes[call.process]))
    if let time = isBegin ? call.invokedTime : call.returnedTime { add("time", EDN(.int(Int(time)))) }
    if !isBegin, call.outcome == .unknown, call.returned != nil { add("ended", EDN(.bool(true))) }
    add("index", EDN(.int(index)))
    return entries
  }

  /// A name as a keyword, or as a text if it is no valid keyword.
  private static func keyword(_ name: String) -> EDN {
    let keyword = EDN(.keyword(name))
    let isRead = (try? EDNReader.read(keyword.description)) == [keyword]
    return isRead ? keyword : EDN(.text(name))
  }

  /// A process such as `process 3` as a number, and any other as its name.
  private static func process(_ name: String) -> EDN {
    if name.hasPrefix("process "), let number = Int(String(name.dropFirst(8))), name == "process \(number)" {
      return EDN(.int(number))
    }
    return EDN(.text(name))
  }

  /// The operations of a transaction, named by keywords: `[[:append 11 1] [:r 11 nil]]`.
  private static func transaction(_ value: Value) -> EDN {
    guard case .list(let operations) = value else { return EDN(value: value) }
    return EDN(
      .vector(
        operations.map { operation in
          guard case .list(let words) = operation, case .text(let name) = words.first else {
            return EDN(value: operation)
          }
          return EDN(.vector([keyword(name)] + words.dropFirst().map { EDN(value: $0) }))
        }))
  }
}
