import Foundation
import Sampling
import Sessions
import Systems
import TestSupport
import Testing

/// The output and exit statuses of the subcommands that don't need a terminal.
@Suite struct SubcommandTests {
  @Test func `systems lists one system per line`() throws {
    let result = try Program().run("systems")
    #expect(result.exitCode == 0 && result.errors == "")
    #expect(result.outputLines.map { $0.prefix { $0 != " " } }.contains("heartbeat-failover"))
  }

  @Test func `inspect gives a setting the range that a run accepts`() throws {
    let program = try Program()
    let output = try program.run("inspect", "web-tiers").output
    let most = try #require(output.firstMatch(of: #/  web = .*\(1 to (\d+)/#).flatMap { Int($0.1) })
    let statuses = try [most, most + 1].map {
      try program.run("run", "web-tiers", "--set", "web=\($0)", "--until", "10ms").exitCode
    }
    #expect(statuses == [0, 64])
  }

  @Test func `inspect says when each guarantee holds`() throws {
    let output = try Program().run("inspect", "token-ring").output
    #expect(output.contains("Guarantees, at all times\n  at most one station holds the token\n"))
    #expect(output.contains("Guarantees, once all faults heal\n  the token arrives somewhere"))
  }

  @Test func `inspect lists a system's fields, and suggests a name after a typo`() throws {
    let result = try Program().run("inspect", "udp-and-tcp")
    #expect(result.exitCode == 0 && result.output.contains("received"))
    #expect(result.output.contains("kind: none in this system"), "udp-and-tcp has no requests")
    let typoResult = try Program().run("inspect", "udp-and-tpc")
    #expect(typoResult.exitCode == 64)
    let message = "netsplit: no system \"udp-and-tpc\"; did you mean \"udp-and-tcp\"?"
    #expect(typoResult.errors.hasPrefix(message), "\(typoResult.errors)")
  }

  @Test(
    .long,
    arguments: [
      ("qourums", "quorum-kv"), ("split-brian", "heartbeat-failover"), ("generals", "byzantine-generals"),
      ("broadcast", "bank-broadcast"), ("paxso", "paxos"),
    ])
  func `play suggests the system that a name stands for`(_ name: String, _ system: String) throws {
    let result = try Program().run("play", name)
    #expect(result.exitCode == 64)
    #expect(result.errors.contains(system), "\(result.errors)")
  }

  @Test func `lessons are listed in course order`() throws {
    let program = try Program()
    let result = try program.run("lessons", "--lessons", SampleCourse.folder)
    #expect(result.exitCode == 0 && result.errors == "", "\(result.errors)")
    let ids = result.outputLines.map { String($0.prefix { $0 != " " }) }
    #expect(ids.first == "what-is-a-distributed-system")
    #expect(ids.firstIndex(of: "unreliable-networks")! < ids.firstIndex(of: "split-brain")!)
    let line = try #require(result.outputLines.first { $0.hasPrefix("split-brain") })
    let lesson = try LessonWording(LessonWording.splitBrain)
    let minutes = lesson.value(after: "minutes: ")
    #expect(line.contains("6 Consensus") && line.contains("\(minutes) min") && line.hasSuffix(lesson.title))
    let environmentResult = try program.run(
      "lessons", environment: ["NETSPLIT_LESSONS": SampleCourse.folder])
    #expect(environmentResult.output == result.output)
  }

  @Test func `a lesson is found by a term in bold`() throws {
    let program = try Program()
    _ = try program.write("1.lesson.md", try SampleCourse.text("split-brain") + "\nA **zebra crossing**.\n")
    let result = try program.run("lessons", "zebra crossing", "--lessons", program.folder)
    #expect(result.exitCode == 0 && result.output.hasPrefix("split-brain"))
  }

  @Test func `every command refuses settings that don't go together`() throws {
    let program = try Program()
    for command in ["run", "play", "chaos"] {
      #expect(try program.run(command, "quorum-kv", "--set", "w=7").exitCode == 64, "\(command)")
    }
    #expect(try program.run("run", "quorum-kv", "--set", "w=7", "--set", "n=7").exitCode == 0)
  }

  @Test func `a lesson that fails to load is still listed`() throws {
    let program = try Program()
    _ = try program.write("1.lesson.md", "no lesson")
    _ = try program.write("2.lesson.md", try SampleCourse.text("split-brain"))
    let result = try program.run("lessons", "--lessons", program.folder)
    #expect(result.exitCode == 0 && result.outputLines.count == 2)
    #expect(result.errors.hasPrefix("\(program.folder)/1.lesson.md:1:1: the file must begin"))
    #expect(try program.run("lessons", "--lessons", "\(program.folder)/none").exitCode == 66)
  }

  @Test func `a run ends with a digest that is the same for the same seed`() throws {
    let program = try Program()
    let script = try program.write("script", "0s link all 20ms jitter 10ms\nuntil 5s\n")
    func run(_ seed: String) throws -> ProcessRun {
      try program.run("run", "heartbeat-failover", "--seed", seed, "--script", script)
    }
    let first = try run("7")
    let second = try run("7")
    #expect(first.exitCode == 0 && first.output == second.output)
    let digest = try #require(first.outputLines.last)
    #expect(digest.hasPrefix("digest=") && digest.count == 23)
    #expect(try run("8").outputLines.last != digest)
  }

  @Test func `a run follows a script`() throws {
    let program = try Program()
    let script = try program.write("script", "at 210ms hold n1>n2 datagram#2\nuntil 1s\n")
    let result = try program.run("run", "udp-and-tcp", "--script", script)
    #expect(result.exitCode == 0 && result.output.contains("1 in flight"))
    let unwritableResult = try program.run("run", "udp-and-tcp", "--history", "\(program.folder)/no/history")
    #expect(unwritableResult.exitCode == 66 && unwritableResult.errors.contains("cannot write"))
  }

  @Test(.long) func `replay verifies a recording's digest`() throws {
    let program = try Program()
    let header =
      "netsplit recording 2\nrun main\nsystem udp-and-tcp\nseed 2\nnodes n1 n2\n210ms hold n1>n2 datagram#2\n"
    let unfinishedFile = try program.write("open.netsplit", header + "1s reached\n")
    let result = try program.run("replay", "--headless", unfinishedFile)
    #expect(result.exitCode == 0 && result.errors == "")
    let run = try #require(
      try RecordingText.read(header + "1s reached\n", systems: .netsplit).recording.runs.last)
    let digest = RunDigest(of: WorldDriver(playing: run).world).text
    let finishedFile = try program.write("ended.netsplit", header + "1s end \(digest)\n")
    #expect(try program.run("replay", "--headless", finishedFile).exitCode == 0)
    let mismatchedFile = try program.write("wrong.netsplit", header + "1s end digest=0123456789abcdef\n")
    let outOfSync = try program.run("replay", "--headless", mismatchedFile)
    #expect(outOfSync.exitCode == 1 && outOfSync.errors.contains("out of sync"))
    let truncatedFile = try program.write("cut.netsplit", header + "1s rea")
    let truncatedResult = try program.run("replay", "--headless", truncatedFile)
    #expect(
      truncatedResult.exitCode == 0
        && truncatedResult.errors.hasPrefix("\(truncatedFile):7:1: the last line is truncated"))
  }

  @Test(.long) func `check prints ok or lists every error`() throws {
    let program = try Program()
    let validFile = Program.lessonPath("split-brain")
    let validResult = try program.run("check", validFile)
    #expect(
      validResult.exitCode == 0 && validResult.output == "\(validFile): ok\n" && validResult.errors == "")
    let text = try SampleCourse.text("split-brain")
    let invalidFile = try program.write(
      "bad.lesson.md",
      text.replacing("minutes: 12", with: "minutes: soon").replacing("set rule alone", with: "set rul alone"))
    let result = try program.run("check", validFile, invalidFile)
    #expect(result.exitCode == 65 && result.output == "\(validFile): ok\n")
    #expect(result.errorLines.count >= 2 && result.errorLines.allSatisfy { $0.hasPrefix("\(invalidFile):") })
    #expect(try program.run("check", validFile, "\(program.folder)/none").exitCode == 66)
    #expect(try program.run("check").exitCode == 64)
  }

  @Test(.long) func `prove reports which claims hold and which fail`() throws {
    let program = try Program()
    let validFile = LessonWording.networks
    let validResult = try program.run("prove", validFile, "--seeds", "0...4")
    #expect(validResult.exitCode == 0 && validResult.errors == "" && !validResult.output.contains("FAILED"))
    #expect(validResult.outputLines.last?.hasSuffix("claims hold") == true)
    let text = try SampleCourse.text("unreliable-networks")
    let invalidFile = try program.write(
      "bad.lesson.md", text.replacing("at 360ms duplicate", with: "at 361ms drop"))
    let result = try program.run("prove", invalidFile, "--seeds", "0...4")
    #expect(result.exitCode == 1 && result.output.contains("FAILED"))
    #expect(result.errorLines.allSatisfy { $0.hasPrefix("\(invalidFile):") } && !result.errorLines.isEmpty)
    #expect(try program.run("prove", validFile, invalidFile, "--seeds", "0...4").exitCode == 1)
    #expect(try program.run("prove", try program.write("empty", "")).exitCode == 65)
    #expect(try program.run("prove", "\(program.folder)/none").exitCode == 66)
  }

  @Test(
    .long,
    arguments: [
      ["run", "x\u{1B}[2J"], ["run", "udp-and-tcp", "--set", "a\u{1B}=3"],
      ["run", "udp-and-tcp", "--until", "4"], ["run", "udp-and-tcp", "--until", "-4s"],
      ["run", "udp-and-tcp", "--set", "interval=-4s"],
      ["run", "udp-and-tcp", "--set", "count=51"], ["run", "udp-and-tcp", "--set", "interval=11s"],
      ["run", "udp-and-tcp", "--set", "rule"], ["run", "udp-and-tcp", "--seed", "x\u{9B}2J"],
      ["\u{1B}[2J", "\u{7}"],
      ["run"], ["run", "udp-and-tcp", "--set", "count=\u{1B}]0;x\u{7}"], ["--\u{1B}[2J"],
    ])
  func `invalid arguments exit with 64 and print no control characters`(_ arguments: [String]) throws {
    let result = try Program().run(arguments)
    #expect(result.exitCode == 64, "\(result.errors)")
    #expect(result.isTerminalSafe && !result.errors.isEmpty)
  }

  @Test(.long, arguments: ["check", "prove", "replay", "run"])
  func `a file that cannot be opened exits with 66`(_ subcommand: String) throws {
    let program = try Program()
    for path in ["\(program.folder)/no\u{1B}[2J", program.folder] {
      let result = try program.run(
        [subcommand] + (subcommand == "run" ? ["udp-and-tcp", "--script", path] : [path]))
      #expect(result.exitCode == 66 && result.isTerminalSafe, "\(result.errors)")
      #expect(result.errors.hasPrefix("netsplit: cannot open "), "\(result.errors)")
    }
  }
}
