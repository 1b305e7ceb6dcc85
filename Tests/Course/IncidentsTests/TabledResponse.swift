import Engine
import Foundation
import Incidents
import TestSupport
import Testing

/// A row of `Tests/Fixtures/on-call-responses.txt`.
struct TabledResponse: Sendable, CustomTestStringConvertible {
  static let all: [TabledResponse] = {
    let file = projectRoot.appending(path: "Tests/Fixtures/on-call-responses.txt")
    let lines = ((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n")
    return lines.compactMap { $0.wholeMatch(of: #/([a-z-]+) +(\w+) +(\w+) +(\d.*)/#) }.map {
      TabledResponse(incident: String($0.1), kind: String($0.2), rating: String($0.3), script: String($0.4))
    }
  }()

  let incident: String
  let kind: String
  let rating: String
  let script: String

  var shouldPass: Bool { ["mitigated", "resolved"].contains(rating) }
  var testDescription: String { "\(incident), \(kind): \(script)" }

  func expects(_ actual: Rating) -> Bool { rating == "fails" ? !actual.isPassing : rating == "\(actual)" }
}

extension Postmortem {
  /// Plays moves such as `0 escalate, 5 tries 1`, which are written as in the table, and rates them.
  init(playing script: String, in incident: Incident) {
    let text: String = script.replacing("{fix}", with: incident.best.moves[0].action)
      .replacing("{origin}", with: incident.truth.origin)
    let moves = text.split(separator: ", ").map { move -> TimedAction in
      let words = move.split(separator: " ", maxSplits: 1)
      return TimedAction(second: Int(words[0]) ?? 0, action: String(words[1]))
    }
    self.init(IncidentProof(incident).shift(after: moves.sorted { $0.second < $1.second }))
    while !isRated { advance() }
  }

  /// The verdicts, and the command that plays the same moves.
  var explanation: Comment {
    let verdicts = decisions.map { decision in
      "\(decision.last.id): \(decision.verdict.map { "\($0)" } ?? "?"), \(decision.effect?.predicate ?? "?")"
    }
    let lines = shift.moves.plainLines(from: 0)
    let input = (lines + ["wait 240", "1", "1", "1"]).map { "'\($0)'" }.joined(separator: " ")
    let file = "lessons/on-call/\(shift.incident.id).incident.md"
    return """
      \(rating) (\(verdicts.joined(separator: "; "))). \
      printf '%s\\n' \(input) | netsplit on-call \(file) --seed \(shift.incident.seed) --plain
      """
  }
}
