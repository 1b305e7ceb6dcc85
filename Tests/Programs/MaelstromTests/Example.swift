import Maelstrom
import Testing

/// A handwritten history, in the notation of `ScriptedRun`, and the verdict that it deserves.
struct Example: CustomTestStringConvertible {
  enum Expectation {
    case valid, unknown
    /// The run is invalid, and its first failure is of this kind.
    case fails(String)
  }

  let testDescription: String
  let workload: Workload
  let expectation: Expectation
  let script: String

  init(_ name: String, _ workload: Workload, _ expectation: Expectation, _ script: String) {
    testDescription = "\(workload.rawValue): \(name)"
    self.workload = workload
    self.expectation = expectation
    self.script = script
  }

  static let all = [basics, sets, counters, registers, transactions, logs].flatMap { $0 }

  static let basics = [
    Example(
      "the same payload", .echo, .valid,
      """
      n0 echo hi there -> {"echo": "hi there"}
      n1 echo 5 -> timeout
      """),
    Example(
      "a number turned into a string", .echo, .fails("wrong-echo"),
      """
      n0 echo 5 -> {"echo": "5"}
      """),
    Example(
      "an extra field", .echo, .fails("malformed-reply"),
      """
      n0 echo 5 -> {"echo": 5}
      n0 echo 5 -> {"echo": 5, "x": 1}
      """),
    Example(
      "no replies", .echo, .fails("nothing-succeeded"),
      """
      n0 echo 5 -> timeout
      n1 echo 6 -> error 11
      """),
    Example(
      "IDs that a Double would confuse", .uniqueIDs, .valid,
      """
      n0 generate -> {"id": 100000000000000000000001}
      n1 generate -> {"id": 100000000000000000000002}
      n1 generate -> {"id": 1}
      n2 generate -> {"id": "1"}
      """),
    Example(
      "IDs that only Unicode considers the same", .uniqueIDs, .valid,
      #"""
      n0 generate -> {"id": "\u00e9"}
      n1 generate -> {"id": "e\u0301"}
      n0 generate -> {"id": [{"\u212b": 1}]}
      n1 generate -> {"id": [{"\u00c5": 1}]}
      """#),
    Example(
      "text that has been normalized", .echo, .fails("wrong-echo"),
      #"n0 echo \#u{e9} -> {"echo": "e\u0301"}"#),
    Example(
      "the same ID in another form", .uniqueIDs, .fails("duplicate-id"),
      """
      n0 generate -> {"id": {"a": 1, "b": 2}}
      n1 generate -> {"id": {"b":2,"a":1}}
      """),
  ]

  static let sets = [
    Example(
      "null for no messages", .broadcast, .valid,
      """
      n0 read -> {"messages": null}
      n0 broadcast 1 -> ok
      final
      n0 read -> {"messages": [1]}
      """),
    Example(
      "null in a final read", .gSet, .fails("lost-element"),
      """
      n0 add 1 -> ok
      final
      n0 read -> {"value": null}
      """),
    Example(
      "a stale read and an add that never happened", .broadcast, .valid,
      """
      n0 broadcast 1 -> ok
      n0 broadcast 2 -> timeout
      n1 read -> {"messages": []}
      final
      n0 read -> timeout
      n0 read -> {"messages": [1]}
      n1 read -> {"messages": [1]}
      """),
    Example(
      "missing from a final read that isn't the last", .broadcast, .fails("lost-element"),
      """
      n0 broadcast 1 -> ok
      final
      n1 read -> {"messages": []}
      n0 read -> {"messages": [1]}
      """),
    Example(
      "seen once and then forgotten", .gSet, .fails("lost-element"),
      """
      n0 add 1 -> ok
      n0 add 2 -> timeout
      n0 read -> {"value": [1, 2]}
      final
      n0 read -> {"value": [1]}
      """),
    Example(
      "an element twice", .gSet, .fails("duplicate-element"),
      """
      n0 add 1 -> ok
      final
      n0 read -> {"value": [1, 1]}
      """),
    Example(
      "an element from nowhere", .gSet, .fails("unexpected-element"),
      """
      n0 add 1 -> ok
      final
      n0 read -> {"value": [1, 9]}
      """),
    Example(
      "a refused element", .gSet, .fails("refused-element"),
      """
      n0 add 1 -> ok
      n0 add 2 -> error 11
      final
      n0 read -> {"value": [1, 2]}
      """),
    Example(
      "a node that never recovers", .gSet, .fails("no-final-read"),
      """
      n0 add 1 -> ok
      final
      n0 read -> {"value": [1]}
      n1 read -> timeout
      """),
    Example(
      "no final phase", .gSet, .unknown,
      """
      n0 add 1 -> ok
      n1 read -> {"value": []}
      """),
    Example(
      "only reads", .gSet, .unknown,
      """
      final
      n0 read -> {"value": []}
      """),
  ]

  static let counters = [
    Example(
      "an uncertain add that happened", .pnCounter, .valid,
      """
      n0 add 5 -> ok
      n1 add -2 -> timeout
      n1 add 10 -> error 13
      n2 read -> {"value": -2}
      final
      n0 read -> {"value": 3}
      n1 read -> {"value": 3}
      """),
    Example(
      "a total between the possible ones", .pnCounter, .fails("wrong-total"),
      """
      n0 add 5 -> ok
      n1 add -2 -> timeout
      final
      n0 read -> {"value": 4}
      """),
    Example(
      "a lost add", .gCounter, .fails("wrong-total"),
      """
      n0 add 1 -> ok
      n1 add 2 -> ok
      final
      n0 read -> {"value": 3}
      n1 read -> {"value": 2}
      """),
    Example(
      "sums that overflow", .gCounter, .fails("wrong-total"),
      """
      n0 add 9223372036854775807 -> ok
      n0 add 1 -> ok
      final
      n0 read -> {"value": 0}
      """),
    Example(
      "an uncertain add on only one node", .gCounter, .fails("diverged"),
      """
      n0 add 1 -> ok
      n1 add 2 -> timeout
      final
      n0 read -> {"value": 1}
      n1 read -> {"value": 3}
      """),
    Example(
      "counting an add too early", .gCounter, .fails("impossible-read"),
      """
      n0 add 1 -> ok
      n0 read -> {"value": 2}
      n0 add 1 -> ok
      final
      n0 read -> {"value": 2}
      """),
    Example(
      "adds that aren't implemented", .gCounter, .fails("never-succeeded"),
      """
      n0 add 1 -> error 10
      final
      n0 read -> {"value": 0}
      """),
    Example(
      "too few adds to tell", .gCounter, .unknown,
      """
      n0 add 1 -> timeout
      final
      n0 read -> {"value": 0}
      """),
  ]

  static let registers = [
    Example(
      "a write that takes effect after its timeout", .linKV, .valid,
      """
      n0 read 0 -> error 20
      n0 cas 0 1 2 -> error 20
      n0 write 0 1 -> ok
      n1 write 0 2 -> timeout
      n2 read 0 -> {"value": 1}
      n2 cas 0 1 3 -> error 11
      n2 cas 0 1 3 -> error 22
      n2 cas 0 2 4 -> ok
      """),
    Example(
      "a stale read", .linKV, .fails("not-linearizable"),
      """
      n0 write 0 1 -> ok
      n0 write 0 2 -> ok
      n1 read 0 -> {"value": 1}
      """),
    Example(
      "a key that disappears", .linKV, .fails("not-linearizable"),
      """
      n0 write 0 1 -> ok
      n1 read 0 -> error 20
      """),
    Example(
      "a cas that doesn't compare", .linKV, .fails("not-linearizable"),
      """
      n0 write 0 1 -> ok
      n1 cas 0 7 2 -> ok
      """),
    Example(
      "a cas that fails for no reason", .linKV, .fails("not-linearizable"),
      """
      n0 write 0 1 -> ok
      n1 cas 0 1 2 -> error 22
      """),
    Example(
      "a refused write that happened", .linKV, .fails("not-linearizable"),
      """
      n0 write 0 1 -> ok
      n0 write 0 2 -> error 11
      n1 read 0 -> {"value": 2}
      """),
    Example(
      "only missing keys", .linKV, .fails("nothing-succeeded"),
      """
      n0 read 0 -> error 20
      """),
  ]

  static let transactions = [
    Example(
      "a serial history", .txnListAppend, .valid,
      """
      n0 txn r 1 append 1 5 -> {"txn": [["r", 1, null], ["append", 1, 5]]}
      n1 txn append 1 6 -> timeout
      n2 txn r 1 -> {"txn": [["r", 1, [5, 6]]]}
      """),
    Example(
      "a stale list", .txnListAppend, .fails("G-single-realtime"),
      """
      n0 txn append 1 5 -> {"txn": [["append", 1, 5]]}
      n1 txn r 1 -> {"txn": [["r", 1, null]]}
      n2 txn r 1 -> {"txn": [["r", 1, [5]]]}
      """),
    Example(
      "an aborted read", .txnListAppend, .fails("G1a"),
      """
      n0 txn append 1 5 -> error 30
      n1 txn r 1 -> {"txn": [["r", 1, [5]]]}
      """),
    Example(
      "lists in different orders", .txnListAppend, .fails("G0"),
      """
      n0 txn append 1 1 append 2 1 -> {"txn": [["append", 1, 1], ["append", 2, 1]]}
      n1 txn append 1 2 append 2 2 -> {"txn": [["append", 1, 2], ["append", 2, 2]]}
      n2 txn r 1 r 2 -> {"txn": [["r", 1, [1, 2]], ["r", 2, [2, 1]]]}
      """),
    Example(
      "an intermediate read", .txnRWRegister, .fails("G1b"),
      """
      n0 txn w 1 5 w 1 6 -> {"txn": [["w", 1, 5], ["w", 1, 6]]}
      n1 txn r 1 -> {"txn": [["r", 1, 5]]}
      """),
    Example(
      "half of each of two writes", .txnRWRegister, .fails("no-valid-order"),
      """
      n0 txn w 1 5 w 2 5 -> timeout
      n1 txn w 1 6 w 2 6 -> timeout
      n2 txn r 1 r 2 -> {"txn": [["r", 1, 5], ["r", 2, 6]]}
      """),
    Example(
      "write skew", .txnRWRegister, .fails("G2-item"),
      """
      n0 txn r 1 w 2 5 -> {"txn": [["r", 1, null], ["w", 2, 5]]}
      n1 txn r 2 w 1 6 -> {"txn": [["r", 2, null], ["w", 1, 6]]}
      """),
    Example(
      "a value typed twice", .txnRWRegister, .unknown,
      """
      n0 txn w 1 5 -> {"txn": [["w", 1, 5]]}
      n1 txn w 1 5 -> {"txn": [["w", 1, 5]]}
      """),
  ]

  static let logs = [
    Example(
      "gaps, lag and short polls", .kafka, .valid,
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> {"offset": 4}
      n1 poll a 0 -> {"msgs": {}}
      n1 poll a 0 -> {"msgs": {"a": null}}
      n0 commit_offsets a 4 -> ok
      n1 list_committed_offsets a -> {"offsets": {}}
      n1 commit_offsets a 1 -> ok
      n0 list_committed_offsets a -> {"offsets": {"a": 1}}
      final
      n1 poll a 0 -> {"msgs": {"a": [[1, 7]]}}
      n1 poll a 2 -> {"msgs": {"a": [[4, 8]]}}
      """),
    Example(
      "one offset given out twice", .kafka, .fails("inconsistent-offsets"),
      """
      n0 send a 7 -> {"offset": 1}
      n1 send a 8 -> {"offset": 1}
      """),
    Example(
      "one message appended twice", .kafka, .fails("duplicate"),
      """
      n0 send a 7 -> {"offset": 1}
      n1 poll a 0 -> {"msgs": {"a": [[1, 7], [2, 7]]}}
      """),
    Example(
      "a message from nowhere", .kafka, .fails("unexpected-message"),
      """
      n0 send a 7 -> {"offset": 1}
      n1 poll a 0 -> {"msgs": {"a": [[1, 7], [2, 9]]}}
      """),
    Example(
      "a refused message", .kafka, .fails("aborted-read"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> error 11
      n1 poll a 0 -> {"msgs": {"a": [[1, 7], [2, 8]]}}
      """),
    Example(
      "offsets that go backward", .kafka, .fails("nonmonotonic-send"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> {"offset": 0}
      """),
    Example(
      "a poll out of order", .kafka, .fails("nonmonotonic-poll"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> {"offset": 4}
      n1 poll a 0 -> {"msgs": {"a": [[4, 8], [1, 7]]}}
      """),
    Example(
      "a poll that ignores its offset", .kafka, .fails("nonmonotonic-poll"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> {"offset": 4}
      n1 poll a 2 -> {"msgs": {"a": [[1, 7], [4, 8]]}}
      """),
    Example(
      "a poll with a hole", .kafka, .fails("poll-skip"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> {"offset": 4}
      n1 poll a 0 -> {"msgs": {"a": [[4, 8]]}}
      """),
    Example(
      "a lost message", .kafka, .fails("lost-write"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 send a 8 -> {"offset": 4}
      final
      n1 poll a 0 -> {"msgs": {"a": [[1, 7]]}}
      n1 poll a 2 -> {"msgs": {"a": []}}
      """),
    Example(
      "a forgotten commit", .kafka, .fails("lost-commit"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 commit_offsets a 1 -> ok
      n0 list_committed_offsets a -> {"offsets": {}}
      """),
    Example(
      "a made-up commit", .kafka, .fails("unexpected-commit"),
      """
      n0 send a 7 -> {"offset": 1}
      n0 commit_offsets a 1 -> ok
      n0 list_committed_offsets a -> {"offsets": {"a": 2}}
      """),
    Example(
      "no final polls", .kafka, .unknown,
      """
      n0 send a 7 -> {"offset": 1}
      """),
  ]
}
