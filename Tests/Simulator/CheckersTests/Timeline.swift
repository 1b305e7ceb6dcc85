import Checkers
import Engine

/// A compact notation for a history of non-overlapping calls, such as `a wx1, b rx1, b ry-, a wx2?, a wx3!`.
///
/// Each call has a process, `w` or `r`, a key, and a digit (or `-` for nil). A trailing `?` means that it got
/// no response, and `!` means that it failed.
struct Timeline: CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }

  var history: History {
    var processes: [String] = []
    var calls: [Call] = []
    for (index, callText) in description.split(separator: ",").enumerated() {
      let parts = callText.split(separator: " ")
      let letters = parts[1].map(String.init)
      let process = processes.firstIndex(of: String(parts[0])) ?? processes.count
      if process == processes.count { processes.append(String(parts[0])) }
      let value = Int(letters[2]).map(Value.int) ?? .none
      let outcome = Call.Outcome(suffix: parts[1].last)
      let isWrite = letters[0] == "w"
      calls.append(
        Call(
          process: process, isWrite ? "write" : "read", key: .text(letters[1]),
          input: isWrite ? value : .none,
          output: isWrite ? .none : value, outcome: outcome, invoked: 2 * index,
          returned: outcome == .unknown ? nil : 2 * index + 1))
    }
    return History(calls, processes: processes)
  }
}

extension Call.Outcome {
  /// Reads the last character of a call in a timeline: `?` for no response, `!` for a failure.
  init(suffix: Character?) {
    switch suffix {
    case "?": self = .unknown
    case "!": self = .fail
    default: self = .ok
    }
  }
}

extension History {
  /// Every call with its outcome and timing, so that a test failure can be reproduced.
  var transcript: String {
    calls.indices.map { index in
      let call = calls[index]
      let end = call.returned.map(String.init) ?? "never"
      return "\(summary(of: index)) (\(call.outcome.rawValue), \(call.invoked) to \(end))"
    }.joined(separator: "; ")
  }
}

extension Consistency {
  func check(_ timeline: String) throws -> Report {
    try check(Timeline(timeline).history)
  }
}
