import Audit
import Checkers
import Console

/// `netsplit help histories`: the formats that `history check` reads, and what it can check.
enum HistoriesHelp {
  static var page: HelpPage {
    var page = HelpPage("Histories")
    page.say(
      """
      A history says what clients asked of a database and what they were told. `netsplit history check` says \
      whether these answers can be right. It reads histories of Jepsen (history.edn, its log, history.txt), \
      of Knossos, of Porcupine (kv files) and of netsplit. `netsplit run SYSTEM --history FILE` writes one.
      """)
    page.show(
      "netsplit run replicated-kv --faults 1 --history answers.edn",
      "netsplit history check answers.edn --model register")
    page.section("Your own database")
    page.say(
      """
      Write a line of JSON when a client asks, and another when it gets its answer. `type` is ok, fail (it \
      certainly did not happen) or info (nobody knows). An operation without an answer needs no second line. \
      `key` may be left out. The lines stand in the order of time. The file `-` is standard input.
      """)
    page.show(
      #"{"process": 1, "type": "invoke", "f": "write", "key": "x", "value": 5}"#,
      #"{"process": 1, "type": "ok", "f": "write", "key": "x", "value": 5}"#,
      #"{"process": 2, "type": "invoke", "f": "read", "key": "x"}"#,
      #"{"process": 2, "type": "ok", "f": "read", "key": "x", "value": 5}"#)
    page.section("Verdict")
    page.say(
      """
      The verdict is ok, not ok or unknown. For a history that is not ok, a sentence says what is wrong. \
      Then follow the longest possible order and the operation that has no place in it, or a circle of \
      transactions with the reason for each step. One wrong key is enough for a verdict, so other keys may \
      be wrong too.
      """)
    page.section("Models")
    page.say("`--model` says what the clients spoke to:")
    page.list(HistoryQuestion.models)
    page.section("Consistency")
    page.say(
      """
      `--consistency` says what was promised. Without it, transactions must be strict-serializable, and \
      every other model must be linearizable: each operation happens at one moment between its call and its \
      answer. A register can be asked for less:
      """)
    page.list(Consistency.allCases.map { ($0.rawValue, $0.sentence) })
    page.say(
      """
      Transactions can be asked for one of these isolation levels: \
      \(HistoryQuestion.levels.joined(separator: ", ")).
      """)
    page.section("Options")
    page.list([
      ("--initial 0", "what each key held before the first write; nothing without this option"),
      ("--independent", "each value is `[key value]`, as in Jepsen's independent tests"),
      ("--whole", "looks at all keys as one object, which takes longer"),
      ("--steps N", "how many steps a search may take"),
      ("--seconds N", "how long a search may take, 60 without this option"),
      ("--memory 512MB", "how much memory a search may take, 1GB without this option"),
      ("--json", "prints everything that was found, for programs"),
    ])
    page.say(
      """
      Without `--initial`, a history that is right only if its keys began with 0, false, an empty text or an \
      empty list is ok, and the verdict says so. Without `--independent`, values are taken as `[key value]` \
      when a client reads `[key nil]`.
      """)
    page.say(
      """
      When a search reaches one of these bounds, the verdict is unknown. The exit status is \
      \(ExitStatus.checkFailed.rawValue) for not ok and \(ExitStatus.unknown.rawValue) for unknown.
      """)
    return page
  }
}

extension Consistency {
  /// The promise in plain words, for people who have not read the papers.
  fileprivate var sentence: String {
    switch self {
    case .sequential: "one order of all operations explains every answer, and keeps each client's own order"
    case .causal: "for each client an order explains its reads, and has every cause before its effect"
    case .readYourWrites: "a client reads its own last write, or something newer"
    case .monotonicReads: "what a client reads never gets older"
    case .monotonicWrites: "who sees a client's write sees that client's earlier writes too"
    case .writesFollowReads: "who sees a write sees what its writer had read before"
    case .eventual: "when the writes have ended, all clients come to read the same value"
    }
  }
}
