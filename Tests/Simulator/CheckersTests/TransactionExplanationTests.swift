import Checkers
import Engine
import Testing

/// Returns the explanation for the anomaly called `name` in the timeline `text`.
private func explanation(_ kind: Transactions.Kind, _ text: String, _ name: String) throws -> String {
  try #require(try TransactionTimeline(kind, text).check().findings.first { $0.name == name }).explanation
}

private let expectedExplanations:
  [(kind: Transactions.Kind, anomaly: String, timeline: String, expected: String)] = [
    (
      .listAppend, "G0", "a: ax1 ay1; b: ax2 ay2; c: rx12 ry21",
      "T2 appended 2 to x after T1's 1, as T3 saw; T1 appended 1 to y after T2's 2, as T3 saw; so each "
        + "must come before the other."
    ),
    (
      .listAppend, "G0", "a: ax1 ay1; b: ax2 ay2; c: rx12 ry2",
      "T2 appended 2 to x after T1's 1, as T3 saw; T3 read y with T2's 2, but without T1's 1 before it, "
        + "so 1 came later or was lost; so each must come before the other."
    ),
    (
      .listAppend, "G1c", "a: ax1 ry1; b: ay1 rx1",
      "T2 read x as [1], with T1's 1; T1 read y as [1], with T2's 1; so each must come before "
        + "the other."
    ),
    (
      .listAppend, "G-single-process", "a 1-2: ax1; a 3-4: rx",
      "T2 read x as [], before T1 appended 1; a issued T1 before T2; so each "
        + "must come before the other."
    ),
    (
      .listAppend, "G-single-realtime", "a 1-2: ax1; b 3-4: rx",
      "T2 read x as [], before T1 appended 1; T1 had ended before T2 began; so "
        + "each must come before the other."
    ),
    (
      .listAppend, "incompatible-order", "a: ax1; b: ax2; c: rx12; d: rx21",
      "T4 read x as [2 1] and T3 read it as [1 2]: neither list is a prefix of the other, so no single order "
        + "of appends explains both."
    ),
    (
      .listAppend, "dirty-update", "a!: ax1; b: ax2; c: rx12",
      "T3 read x as [1 2], so T2's append of 2 builds on T1's append of 1, though T1 failed."
    ),
    (
      .listAppend, "G1a", "a!: ax1; b: ax2; c: rx12",
      "T3 read x as [1 2], with T1's append of 1, though T1 failed."
    ),
    (
      .listAppend, "G1b", "a: ax1 ax2; b: rx1",
      "T2 read x as [1], an intermediate state of T1, which appended 1 and then 2."
    ),
    (
      .listAppend, "duplicate-elements", "a: ax1; b: rx11",
      "T2 read x as [1 1], with 1 twice, though it was appended once."
    ),
    (
      .listAppend, "internal", "a: ax1 rx",
      "T1 read x as [], but given its own earlier operations, it should end in [1]."
    ),
    (
      .listAppend, "future-read", "a: rx1 ax1",
      "T1 read x as [1] before it wrote 1 itself."
    ),
    (
      .listAppend, "garbage-read", "a: rx7",
      "T1 read x as [7], but no transaction wrote 7."
    ),
    (
      .listAppend, "lost-update", "a: rx ax1; b: rx ax2; c: rx12",
      "T1 and T2 both read x as [] and then wrote to x, so neither saw the other's write."
    ),
    (
      .register, "G-single", "a: wx1 wy1; b: rx1 ry-",
      "T2 read y as nil, before T1 wrote 1; T2 read x as 1, which T1 wrote; so each must come "
        + "before the other."
    ),
    (
      .register, "cyclic-versions", "a: rx2 wx1; b: rx1 wx2",
      "The values of x overwrote each other in a cycle: T2 read 1 and wrote 2, T1 read 2 and "
        + "wrote 1."
    ),
    (
      .register, "G0-realtime", "a 1-2: wx1; b 3-4: wx2; c 5-6: rx1",
      "T1 wrote 1 to x before T2 wrote 2, since T1, which wrote 1, had ended before T2, which wrote 2, "
        + "began; T2 wrote 2 to x before T1 wrote 1, since T2, which wrote 2, had ended before T3, which "
        + "read 1, began; so each must come before the other."
    ),
    (
      .register, "internal", "a: wx1; b: wx2; c: rx1 rx2",
      "T3 read x as 2, but given its own earlier operations, it should be 1."
    ),
  ]

@Suite struct TransactionExplanationTests {
  @Test func `each edge of a cycle has a reason`() throws {
    let writeSkew = TransactionTimeline(.listAppend, "a: rx1 ay1; b: ry ax2; c: ax1")
    let finding = try #require(try writeSkew.check(.serializable).findings.first)
    #expect(
      finding.cycle.map(\.reason)
        == [
          "T1 read x as [1], before T2's append of 2", "T2 read y as [], before T1 appended 1",
        ])
    #expect(
      finding.explanation
        == "T1 read x as [1], before T2's append of 2; T2 read y as [], before T1 appended 1;"
        + " so each must come before the other.")
  }

  @Test func `explanations name the values that were read and written`() throws {
    for (kind, name, text, expected) in expectedExplanations {
      #expect(try explanation(kind, text, name) == expected, "\(name)")
    }
  }
}

@Suite struct TransactionInputTests {
  private func errorMessage(
    _ kind: Transactions.Kind, _ input: Value, _ output: Value = .none, function: String = "txn"
  ) -> String? {
    let call = Call(
      process: 0, function, input: input, output: output, outcome: output == .none ? .unknown : .ok,
      invoked: 0,
      returned: 1, line: 3)
    do throws(TransactionError) {
      _ = try Transactions.check(History([call], processes: ["a"]), as: kind)
      return nil
    } catch {
      return error.description
    }
  }

  private func step(_ name: String, _ value: Value = .none) -> Value {
    .list([.text(name), .text("x"), value])
  }

  @Test func `a leading colon in an operation's name is ignored`() throws {
    let steps: [Value] = [step(":append", .int(1)), step(":r", .list([.int(1)]))]
    let invocation: [Value] = [step(":append", .int(1)), step(":r")]
    #expect(errorMessage(.listAppend, .list(invocation), .list(steps)) == nil)
    #expect(errorMessage(.register, .list([step(":w", .int(1))])) == nil)
  }

  @Test func `an invalid transaction is rejected with its line number`() {
    #expect(
      errorMessage(.listAppend, .none, function: "read")
        == "line 3: found the operation \"read\", expected only transactions (:f :txn); a model such as "
        + "register checks operations on one key")
    #expect(
      errorMessage(.listAppend, .int(4))
        == "line 3: found the transaction \"4\", expected a list of operations such as [[:r 1 nil] "
        + "[:append 1 2]]"
    )
    #expect(
      errorMessage(.listAppend, .list([step("w", .int(1))]))
        == "line 3: \"[w x 1]\" isn't a list operation; expected [append KEY VALUE] or [r KEY nil]; "
        + "the model for [w KEY VALUE] is rw-register")
    #expect(
      errorMessage(.register, .list([step("append", .int(1))]))
        == "line 3: \"[append x 1]\" isn't a register operation; expected [w KEY VALUE] or [r KEY nil]; "
        + "the model for [append KEY VALUE] is list-append")
    #expect(
      errorMessage(.register, .list([step("w")]))
        == "line 3: nil was written to \"x\", but nil is reserved for unwritten keys")
    #expect(
      errorMessage(.register, .list([step("w", .int(1)), step("w", .int(1))]))
        == "line 3: \"1\" was already written to \"x\"; values must be unique, so that each read identifies "
        + "the write it saw")
    #expect(
      errorMessage(.listAppend, .list([step("r")]), .list([step("r", .int(1))]))
        == "line 3: \"1\" was read, expected a list of the appended values; the model for single values is "
        + "rw-register")
    #expect(
      errorMessage(.listAppend, .list([step("r")]), .list([]))
        == "line 3: \"[]\" doesn't match the invocation \"[[r x -]]\"; expected the same operations, with "
        + "the values read")
    #expect(
      errorMessage(.register, .list([step("w", .int(1))]), .list([step("w", .int(2))]))
        == "line 3: \"[[w x 2]]\" doesn't match the invocation \"[[w x 1]]\"; expected the same operations, "
        + "with the values read"
    )
  }
}
