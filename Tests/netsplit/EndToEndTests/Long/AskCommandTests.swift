import Sampling
import TestSupport
import Testing

@Suite(.long) struct AskCommandTests {
  @Test(arguments: ["why does raft need a majority", "how do snowflake IDs work", "how do I crash a node"])
  func `each passage comes with a command that opens it`(_ question: String) throws {
    let home = try Home()
    let run = try home.run(["ask", question])
    let commands = run.output.split(separator: "\n").filter { $0.hasPrefix("   $ netsplit ") }
    #expect(run.exitCode == 0 && run.isTerminalSafe && commands.count == 3, "\(run.output)")
    for command in commands {
      var arguments = command.split(separator: " ").dropFirst(2).map(String.init)
      if ["learn", "play"].contains(arguments[0]) { arguments.append("--plain") }
      #expect(try home.run(arguments).exitCode == 0, "\(command)")
    }
  }

  @Test func `the exit status tells a missing question from a missing answer`() throws {
    #expect(try Home().run(["ask"]).exitCode == 64)
    let run = try Home().run(["ask", "xqzzy\u{1B}"])
    #expect(run.exitCode == 1 && run.isTerminalSafe && run.output.contains("xqzzy"))
  }
}
