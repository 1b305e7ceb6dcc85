import Checkers
import Engine
import Testing

/// Checks a history written as `process type f value` lines, expects `verdict`, and returns the explanation
/// of the first finding, or an empty string if there is none.
private func explanation(
  _ model: ModelName, _ lines: String, verdict: Verdict = .notOk
) throws -> String {
  let edn = lines.split(separator: "\n").map { line in
    let parts = line.split(separator: " ", maxSplits: 3)
    return "{:process \(parts[0]), :type :\(parts[1]), :f :\(parts[2]), :value \(parts[3])}"
  }
  let report = try Linearizability.check(
    try HistoryText.read(edn.joined(separator: "\n") + "\n"), model: model)
  #expect(report.verdict == verdict)
  return report.findings.first?.explanation ?? ""
}

@Suite struct LinearizabilityTests {
  @Test(arguments: [("[99]", Verdict.ok), ("[7 99]", .ok), ("[]", .notOk)])
  func `timed-out appends that no read observed add no search steps`(_ read: String, _ verdict: Verdict)
    throws
  {
    func line(_ process: Int, _ type: String, _ function: String, _ value: String) -> String {
      "{:process \(process), :type :\(type), :f :\(function), :value \(value)}\n"
    }
    let timeouts = (1...20).map {
      line($0, "invoke", "append", "\($0)") + line($0, "info", "append", "\($0)")
    }
    let completedCalls =
      line(0, "invoke", "append", "99") + line(0, "ok", "append", "99") + line(0, "invoke", "read", "nil")
      + line(0, "ok", "read", read)
    let history = try HistoryText.read(timeouts.joined() + completedCalls)
    #expect(try Linearizability.check(history, model: .log, within: Bounds(steps: 100)).verdict == verdict)
  }

  @Test func `a stale read is explained by the write it missed`() throws {
    let message = try explanation(
      .register,
      """
      1 invoke write 1
      1 ok write 1
      1 invoke write 2
      1 ok write 2
      2 invoke read nil
      2 ok read 1
      """)
    #expect(
      message == "read -> 1 by process 2 started after write 2 by process 1 was acknowledged; "
        + "no order of the operations lets it see 1")
  }

  @Test func `in a long history, a stale read isn't blamed on a write that overlaps it`() throws {
    let past = (1...60).map { "1 invoke write \($0)\n1 ok write \($0)\n" }.joined()
    let ending = """
      2 invoke write 70
      2 ok write 70
      3 invoke read nil
      4 invoke read nil
      1 invoke write 80
      4 ok read 70
      3 ok read 60
      1 ok write 80
      """
    let message = try explanation(.register, past + ending)
    #expect(message.contains("after write 70 by process 2") && !message.contains("80"), "\(message)")
  }

  @Test func `a non-monotonic read is explained by the read before it`() throws {
    let message = try explanation(
      .register,
      """
      1 invoke write 1
      1 ok write 1
      1 invoke write 2
      2 invoke read nil
      2 ok read 2
      3 invoke read nil
      3 ok read 1
      """)
    #expect(
      message == "read -> 1 by process 3 started after read -> 2 by process 2 had returned; "
        + "no order of the operations lets it see 1")
  }

  @Test func `a read of a value that was never written is reported as such`() throws {
    let message = try explanation(.register, "1 invoke read nil\n1 ok read 7")
    #expect(
      message == "read -> 7 by process 1 saw a value that nobody wrote")
  }

  @Test func `a timed-out write may take effect late or never`() throws {
    let lines = """
      1 invoke write 1
      1 info write 1
      2 invoke read nil
      2 ok read nil
      2 invoke read nil
      2 ok read 1
      """
    _ = try explanation(.register, lines, verdict: .ok)
    _ = try explanation(.register, lines + "\n2 invoke read nil\n2 ok read nil")
  }

  @Test func `a failed cas proves nothing in Jepsen's model, but a mismatch in etcd's`() throws {
    let lines = """
      1 invoke write 1
      1 ok write 1
      2 invoke cas [1 2]
      2 fail cas [1 2]
      """
    _ = try explanation(.casRegister, lines, verdict: .ok)
    #expect(
      try explanation(.etcdRegister, lines)
        == "cas [1 2] failed by process 2 started after write 1 by process 1 was acknowledged; "
        + "no order of the operations lets it fail")
  }

  @Test func `the very first operation can be the violation`() throws {
    _ = try explanation(.etcdRegister, "1 invoke cas [1 2]\n1 ok cas [1 2]")
  }

  @Test func `a violation is attributed to its key`() throws {
    var calls: [Call] = []
    for (index, key) in ["x", "y", "z"].enumerated() {
      let write = Call(
        process: index, "write", key: .text(key), input: .int(index), invoked: 4 * index,
        returned: 4 * index + 1)
      let read = Call(
        process: index, "read", key: .text(key), output: key == "y" ? .int(9) : .int(index),
        invoked: 4 * index + 2, returned: 4 * index + 3)
      calls += [write, read]
    }
    let history = History(calls, processes: ["c1", "c2", "c3"])
    let report = try Linearizability.check(history, model: .register)
    #expect(report.verdict == .notOk)
    #expect(report.findings.map(\.key) == [.text("y")])
    #expect(report.findings.first?.linearization?.stuckCall == 3)
  }

  @Test func `the error for an unknown operation lists the supported ones`() throws {
    let history = History(
      [Call(process: 0, "wirte", input: .int(1), invoked: 0, returned: 1)], processes: ["c1"])
    let error = #expect(throws: ModelError.self) { try Linearizability.check(history, model: .register) }
    #expect(
      error?.description
        == "the model register has no operation \"wirte\"; did you mean \"write\"?; it has read, write")
  }
}
