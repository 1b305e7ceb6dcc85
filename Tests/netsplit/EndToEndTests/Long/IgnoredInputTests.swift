import Sampling
import TestSupport
import Testing

/// No option, move or goal is dropped without a word.
@Suite struct IgnoredInputTests {
  private func run(_ line: String) throws -> ProcessRun {
    try Program().run(line.split(separator: " ").map(String.init))
  }

  @Test(arguments: [
    ("sweep rpc --vary loss --vary seed", "--vary is given twice"),
    ("run rpc --seed=1 --until 1s --seed 2", "--seed is given twice"),
    ("history check h --model set --model log", "--model is given twice"),
    ("test -w echo --workload g-set --bin none", "--workload is given twice"),
    ("--theme dark --theme light", "--theme is given twice"),
    ("run raft --set servers=3 --set SERVERS=5", "two values"),
    ("sweep raft --vary servers=3,5 --set servers=7", "no effect"),
    ("test -w echo --bin none —rate 9", "--rate"), ("test -w echo --bin none –-nemisis kill", "dash"),
    ("test echo -- none –-nemesis kill", "--nemesis"), ("ask paxos –-plain –help", "dash"),
  ])
  func `an option that would be dropped is refused`(line: String, cause: String) throws {
    let result = try run(line)
    #expect(result.exitCode == 64 && result.errors.contains(cause), "\(result.errors)")
  }

  @Test(arguments: [
    "run rpc --until 1s --seed 1 --seed=1", "run raft --until 1s --set servers=3 --set reads=local",
    "test echo --nemesis kill --nemesis loss --help", "test echo --rate 1 --help -- node --rate 2 --rate 3",
    "ask paxos – ballots",
  ])
  func `lists, equal values and the program's own words are left alone`(line: String) throws {
    let result = try run(line)
    #expect(result.exitCode == 0, "\(result.errors)")
  }

  @Test(.long) func `every subcommand refuses a pasted dash`() throws {
    let names = try run("help --all").output.matches(of: /SUBCOMMANDS:\n((?:.+\n)+)/)
      .flatMap { $0.1.matches(of: #/(?m)^  ([a-z-]+) /#).map(\.1) }
    try #require(names.count > 20)
    for name in names {
      #expect(try run("\(name) –help").errors.contains("typographic dash"), "\(name)")
    }
  }

  @Test func `an option with a pasted dash isn't taken for part of a name`() throws {
    #expect(try run("run raft –seed 2").errors.contains("typographic dash"))
  }

  @Test func `one of our options isn't given to the program in silence`() throws {
    let result = try run("test echo --seeds 0 -- /none --nemesis kill --its-own -n")
    #expect(result.errorLines.count { $0.contains("goes to your program") } == 1, "\(result.errors)")
    #expect(result.errors.contains("--nemesis comes after --"))
  }

  @Test(arguments: [
    ("2s", "the same move. The runs end too soon for 1 later move."), ("4s", "same 2 moves."),
  ])
  func `a sweep counts only the moves that its runs get to`(end: String, remark: String) throws {
    let program = try Program()
    let file = try program.write("a.scenario", "system raft\nat 1s crash n1\nat 3s restart n1\n")
    let result = try program.run("sweep", file, "--vary", "seed=1", "--until", end)
    #expect(result.output.replacing("\n", with: " ").contains(remark), "\(result.output)\(result.errors)")
  }

  private func lesson(secondGoal: String, rules: String = "reset: again") -> String {
    """
    ---
    id: pair
    title: A pair
    minutes: 2
    ---
    ## one · One
    Crash a server.

    ```scenario
    system heartbeat-failover
    nodes n1 n2 n3
    ```
    ```do
    allow: crash
    reset: first
    ```
    ```goal opening
    Crash n2: n2.down
    ```
    Done.

    ## two · Two
    Crash another.

    ```do
    allow: crash
    \(rules)
    ```
    ```goal sequel
    \(secondGoal)
    ```
    Done.

    ```solution opening
    at 0s crash n2
    until 1s
    ```
    ```solution sequel
    at 0s crash n3
    until 1s
    ```

    """
  }

  @Test(arguments: [
    ("Crash n3: n3.down and in_run(first, n2.down)", "reset: again", true), ("Crash n3: n3.down", "", true),
    ("Crash n3: n3.down", "reset: again", false), ("Crash n3: n3.down\ngraded: no", "", false),
  ])
  func `a goal that can't be graded is named`(goal: String, rules: String, isNamed: Bool) throws {
    let program = try Program()
    let file = try program.write("pair.lesson.md", lesson(secondGoal: goal, rules: rules))
    let task = try program.write("task.txt", "netsplit assignment 1\nname task\nlesson pair\n")
    let shell = "cd '\(program.folder)' && HOME=$PWD '\(Home.executable)' "
    for command in [
      "check \(file)", "check \(task) --lessons .", "assignment \(task) --id ada --lessons . --status",
      "grade \(task) task-ada.submission --lessons .",
    ] {
      let result = try ProcessRun(["/bin/sh", "-c", shell + command])
      let text = (result.output + result.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
      #expect(
        result.exitCode == 0 && text.contains("sequel can't be graded") == isNamed, "\(command): \(text)")
    }
    let strict = try program.run("check", task, "--lessons", program.folder, "--strict")
    #expect(strict.exitCode == (isNamed ? 65 : 0))
  }

  @Test(arguments: [("n2", 0), ("n1", 1)])
  func `a puzzle that looks at another run is proved against that run`(node: String, status: Int) throws {
    let program = try Program()
    let goal = "Crash n3: n3.down and in_run(first, \(node).down)"
    let result = try program.run(
      "prove", "--seeds", "0", try program.write("pair.lesson.md", lesson(secondGoal: goal)))
    #expect(result.exitCode == Int32(status), "\(result.output)\(result.errors)")
  }
}
