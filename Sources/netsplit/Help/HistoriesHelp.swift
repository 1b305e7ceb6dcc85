import Checkers
import Console

/// `netsplit help histories`: the formats that `history check` reads, and what it can check.
enum HistoriesHelp {
  static var page: HelpPage {
    var page = HelpPage("Histories")
    page.addParagraph(
      """
      A history records the requests that clients sent to a database and the responses they got. `netsplit \
      history check` tells you whether those responses satisfy a consistency model. It reads histories from \
      Jepsen (history.edn, its log, history.txt), Knossos and netsplit. `netsplit run SYSTEM --history FILE` \
      writes one.
      """)
    page.addExamples(
      "netsplit run replicated-kv --faults 1 --history answers.edn",
      "netsplit history check answers.edn --model register")
    page.addSection("Your own database")
    page.addParagraph(
      """
      Write one line of JSON when a client sends a request, and another when it gets the response. The \
      response's `type` is ok, fail (it definitely didn't happen) or info (outcome unknown). An operation \
      with no response doesn't need a second line, and `key` is optional. Lines must be in chronological \
      order. Use `-` as the file name to read standard input.
      """)
    page.addExamples(
      #"{"process": 1, "type": "invoke", "f": "write", "key": "x", "value": 5}"#,
      #"{"process": 1, "type": "ok", "f": "write", "key": "x", "value": 5}"#,
      #"{"process": 2, "type": "invoke", "f": "read", "key": "x"}"#,
      #"{"process": 2, "type": "ok", "f": "read", "key": "x", "value": 5}"#)
    page.addSection("Verdict")
    page.addParagraph(
      """
      The verdict is ok, not ok or unknown. If a history is not ok, netsplit explains why. It then shows \
      either the longest valid order and the operation that doesn't fit, or a cycle of transactions with the \
      reason for each edge. The check may stop at the first bad key, so other keys may have unreported \
      violations.
      """)
    page.addParagraph(
      """
      netsplit reports ok only for a file it understands. These are errors: a nonempty file with no client \
      operations; a line that looks like an operation in an unknown format; an operation that the model \
      doesn't support. The verdict is unknown if no operation succeeded, or if a successful one has no \
      value.
      """)
    page.addSection("Models")
    page.addParagraph("`--model` is the kind of object the clients were using:")
    page.addTable(HistorySpecification.models)
    page.addSection("Consistency")
    page.addParagraph(
      """
      `--consistency` is the guarantee to check. The default is strict-serializable for transactions. For \
      everything else it's linearizable: each operation takes effect at one instant between its request and \
      its response. For a register, you can check a weaker guarantee:
      """)
    page.addTable(Consistency.allCases.map { ($0.rawValue, $0.summary) })
    page.addParagraph(
      """
      For transactions, you can check any of these isolation levels: \
      \(HistorySpecification.isolationLevels.joined(separator: ", ")).
      """)
    explainOptions(on: &page)
    return page
  }

  private static func explainOptions(on page: inout HelpPage) {
    page.addSection("Options")
    page.addTable([
      ("--initial 0", "each key's value before the first write, nil by default"),
      ("--independent", "each value is `[key value]`, as in Jepsen's independent tests"),
      ("--steps N", "how many steps a search may take"),
      ("--seconds N", "how long each history may take to parse and check, 60 by default"),
      ("--memory 512MB", "how much memory a search may use, 1GB by default"),
      ("--json", "prints all findings as JSON"),
    ])
    page.addParagraph(
      """
      Without `--initial`, netsplit also tries 0, false, an empty string and an empty list as the initial \
      value. If one works, the verdict is ok and notes the assumption. Without `--independent`, values are \
      treated as `[key value]` if a client reads `[key nil]`.
      """)
    page.addParagraph(
      """
      If a search hits the `--steps`, `--seconds` or `--memory` limit, the verdict is unknown. The exit \
      status is \(ExitStatus.checkFailed.rawValue) for not ok and \(ExitStatus.unknown.rawValue) for \
      unknown.
      """)
  }
}

extension Consistency {
  /// Describes the guarantee for people who haven't read the papers.
  fileprivate var summary: String {
    switch self {
    case .causal: "each client's reads fit an order in which every cause precedes its effect"
    case .readYourWrites: "a client reads its own last write, or something newer"
    case .monotonicReads: "a client's reads never go back in time"
    case .monotonicWrites: "anyone who sees a client's write sees that client's earlier writes too"
    case .writesFollowReads: "anyone who sees a write also sees what its writer had read"
    }
  }
}
