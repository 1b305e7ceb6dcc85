import Engine
import Maelstrom
import Testing

/// Requests with IDs, which a client may send more than once.
@Suite struct RetryTests {
  private func failures(after script: String) throws -> [String] {
    let start = #"n0 write 0 1 -> ok"# + "\n" + #"n0 read 0 -> {"value": 1}"# + "\n"
    return try ScriptedRun(.linKV, start + script).verdict.failures.map(\.kind)
  }

  @Test(arguments: [("ok", 3, true), ("error 22", 3, false), ("ok", 2, false)])
  func `a retry gets the original answer, and has no effect`(answer: String, last: Int, isRight: Bool) throws
  {
    let script = """
      n0 cas 0 1 2 as u1 1 -> timeout
      n1 read 0 -> {"value": 2}
      n1 write 0 3 as u2 1 -> ok
      n2 cas 0 1 2 as u1 1 -> error 11
      n2 cas 0 1 2 as u1 1 -> \(answer)
      n1 read 0 -> {"value": \(last)}
      """
    #expect(try failures(after: script) == (isRight ? [] : ["not-linearizable"]))
  }

  @Test func `a refused retry doesn't rule out the first attempt`() throws {
    let script = """
      n0 write 0 2 as u1 1 -> timeout
      n1 write 0 2 as u1 1 -> error 11
      n1 read 0 -> {"value": 2}
      """
    #expect(try failures(after: script) == [])
  }

  @Test func `requests with different IDs are different operations`() throws {
    let script = """
      n0 write 0 2 as u1 1 -> ok
      n1 write 0 3 as u2 1 -> ok
      n0 write 0 2 as u1 2 -> ok
      n1 read 0 -> {"value": 2}
      """
    #expect(try failures(after: script) == [])
  }

  @Test func `a write with an ID is sent again until it's served, and then its user moves on`() throws {
    var options = WorkloadOptions()
    options.retries = true
    var generator = RequestGenerator(.linKV, options: options, clientCount: 3, seed: 0)
    var run = ScriptedRun(.linKV)
    var unserved: [Word]?
    var sequenceNumbers: [Int] = []
    var anonymousCount = 0
    for turn in 0..<60 {
      let words = generator.next(for: turn % 3)
      #expect(unserved == nil || words == unserved)
      let number = run.invoke(words, at: turn % 3)
      guard words[0].text != "read" else { continue }
      guard let sequenceNumber = Workload.linKV.request(from: words)?["seq"]?.int else {
        anonymousCount += 1
        continue
      }
      if unserved == nil { sequenceNumbers.append(sequenceNumber) }
      let isServed = turn % 3 == 0
      run.finish(number, with: isServed ? ["type": .string(words[0].text + "_ok")] : nil)
      generator.observe(run.history[number], by: turn % 3)
      unserved = isServed ? nil : words
    }
    #expect(sequenceNumbers.count > 5 && sequenceNumbers == Array(1...sequenceNumbers.count))
    #expect(anonymousCount > 0)
  }
}
