import Foundation
import Labs
import Sampling
import Testing

/// Builds and runs the starter files, using the commands that netsplit tells the learner to use.
@Suite(.long, .serialized)
struct StarterRunTests {
  /// The starters of the last two Raft labs differ from the one before them only in their comments.
  private static let distinctLabs = Lab.all.map(\.id).filter { !["raft-persistence", "lin-kv"].contains($0) }
  private static let starters = Starter.Language.allCases.flatMap { language in
    let examples = language == .python ? distinctLabs : ["election"]
    return Sample.of(Lab.all.map(\.id), examples: examples).map { ($0, language) }
  }

  /// A starter that crashed, or didn't answer `init`, would fail with a different kind.
  @Test(arguments: starters)
  func `a starter speaks the protocol but doesn't pass yet`(id: String, language: Starter.Language) throws {
    let starter = Starter(for: try #require(Lab.named(id)), in: language)
    let shell = try LearnerShell()
    try shell.require("netsplit new node \(id) --language \(language)")
    if let build = starter.buildCommand { try shell.require(build) }
    try shell.expectFailure(
      id == "election" ? "no-leader" : "nothing-succeeded",
      "\(starter.lab.workload) --node-count 1 --time-limit 1 --seeds 0 --no-shrink", node: starter.runCommand)
  }

  @Test(arguments: Starter.Language.allCases)
  func `the echo starter passes its lab once it's filled in`(language: Starter.Language) throws {
    let starter = Starter(for: try #require(Lab.named("echo")), in: language)
    let shell = try LearnerShell()
    try starter.solvedEcho()
      .write(to: shell.folder.appending(path: starter.fileName), atomically: false, encoding: .utf8)
    try shell.require(starter.testCommand)
  }
}

extension Starter {
  /// Returns the echo lab's starter, with the stub's last statement replaced as a learner would.
  func solvedEcho() throws -> String {
    let (stub, answer) =
      switch language {
      case .python:
        ("self.reply_error(", #"self.reply(request, {"type": "echo_ok", "echo": request.body["echo"]})"#)
      case .go:
        ("node.ReplyError(", #"node.Reply(request, Body{"type": "echo_ok", "echo": request.Body["echo"]})"#)
      case .javascript:
        ("node.replyError(", #"node.reply(request, { type: "echo_ok", echo: request.body.echo });"#)
      case .swift:
        ("node.reply(", #"node.reply(to: request, ["type": "echo_ok", "echo": request.body["echo"]!])"#)
      }
    let start = try #require(text.range(of: stub, options: .backwards)).lowerBound
    let end = try #require(text[start...].firstIndex(of: "\n"))
    return text.replacingCharacters(in: start..<end, with: answer)
  }
}
