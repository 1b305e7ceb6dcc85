import Foundation
import Sampling
import TestSupport
import Testing

/// What a newcomer types either works, or names a command that does.
@Suite(.long) struct GuessedCommandTests {
  private let home: Home

  init() throws { home = try Home(["NETSPLIT_LESSONS": Program.lessonsFolder]) }

  private func run(_ line: String, input: String = "") throws -> ProcessRun {
    try ProcessRun(
      ["/bin/sh", "-c", "cd && '\(Home.executable)' \(line)"], environment: home.environment, input: input)
  }

  @Test(arguments: [
    ("version", "--version"), ("-V", "--version"), ("play --list", "systems"),
    ("learn --plain Lack of Global Clock", "learn clock-skew"), ("learn 2", "learn why-distribute"),
    ("learn 1 --track interview", "learn timeouts --track interview"), ("learn intro", "learn"),
    ("examples figure 8", "examples raft-figure-8"), ("start", "learn"), ("resume --plain", "learn"),
    ("learn next", "learn"),
    ("recap CAP", "recap cap-theorem"), ("play 2pc", "play two-phase-commit"),
    ("inspect chaos monkey", "inspect streaming-service"), ("lab Unique IDs", "lab unique-ids"),
  ])
  func `a guess does the same as the exact command`(_ guess: String, _ exact: String) throws {
    let result = try run(guess)
    #expect(result.exitCode == 0, "\(result.errors)")
    #expect(try result.output == Self().run(exact).output)
  }

  @Test(arguments: [
    ("lern cap", "learn cap"), ("list", "lessons"), ("list systems", "systems"), ("raft", "play raft"),
    ("lesson 3", "learn 3"), ("what is paxos", "ask what is paxos"), ("search quorum", "ask quorum"),
    ("learn paxso", "learn paxos"), ("play rfat", "play raft"), ("play", "systems"),
    ("learn 99", "learn --list"), ("lab list", "lab"), ("help spanner", "learn truetime"),
    ("inspect", "inspect raft"), ("--list", "lessons"), ("examples rfat", "examples raft"),
    ("99", "learn --list"), ("lesson 0", "learn --list"), ("start raft", "play raft"),
  ])
  func `an error names a command that works, and runs nothing`(_ guess: String, _ meant: String) throws {
    let result = try run(guess)
    #expect(result.exitCode == 64 && result.output == "" && result.errors.hasPrefix("netsplit: "))
    let line = try #require(
      result.errorLines.first { $0.contains("netsplit \(meant)  ") }, "\(result.errors)")
    #expect(try run(String(line.trimmingPrefix("  netsplit "))).exitCode == 0)
  }

  @Test func `continue reopens the last lesson, wherever it is in the course`() throws {
    let title = try #require(run("learn timeouts", input: "skip\nnext\n").outputLines.first)
    #expect(try run("continue").outputLines.first == title)
  }

  @Test func `continue reopens an interview that was left unfinished`() throws {
    _ = try run("interview --plain", input: "1\n")
    #expect(try run("continue").output.contains("Design interview"))
  }

  @Test func `search names the commands that replace it`() throws {
    let result = try run("search paxos")
    #expect(
      result.exitCode == 64 && result.errors.contains("model-check paxos")
        && result.errors.contains("ask paxos"))
  }

  @Test func `a recording has names, but a file with the same name comes first`() throws {
    #expect(try run("replay last --headless").exitCode == 66)
    for system in ["token-ring", "udp-and-tcp"] {
      _ = try run("play \(system)", input: "crash n1\nplay 1s\n")
    }
    try #require(home.recordings.count == 2)
    #expect(try run("replay --list").outputLines.first?.hasSuffix(home.recordings[1]) == true)
    for (name, index) in ["last": 1, "2": 0, "Token Ring": 0] {
      let result = try run("replay \(name) --headless")
      let expected = try run("replay '\(home.recordings[index])' --headless")
      #expect(result.exitCode == 0 && result.output == expected.output, "\(name)")
    }
    _ = try home.write("last", "not a recording\n")
    #expect(try run("replay last --headless").exitCode == 65)
  }

  @Test(arguments: [
    (["learn", "hashing"], "Search: hashing"), (["play", "generals"], "Search: generals"),
    (["play"], "netsplit play replicated-kv"),
  ])
  func `a terminal gets a choice instead of an error`(_ arguments: [String], _ text: String) throws {
    try home.launch(arguments).wait(forText: text)
  }
}
