import ArgumentParser
import Console
import Engine
import Labs
import TextLayout

/// What a learner does with one lab from the shell: reading it, asking for hints and running its stages.
struct LabWork {
  private let lab: Lab
  private let file: String?
  private var saved = SavedProgress()

  /// - Parameter file: The path of a lab that isn't built in.
  init(on lab: Lab, file: String?) {
    self.lab = lab
    self.file = file.map(shellQuoted)
  }

  /// What to call the lab on the command line.
  private var name: String { file ?? lab.id }

  private var progress: LabProgress { LabProgress(of: lab, in: saved.current) }

  func printBrief() {
    printHeading("\(lab.title) (\(progress.summary))", underline: "=")
    printLine()
    print(LabBrief(progress, file: file).lines)
  }

  func printRecap() {
    printHeading("Recap: \(lab.title)", underline: "=")
    print(lab.recap)
  }

  /// Reveals and prints one more hint. Once there are none left, it prints them all again.
  ///
  /// - Parameter chosenStage: The stage to help with, or nil for the first one that hasn't been passed.
  mutating func printNextHint(for chosenStage: Lab.Stage?) {
    guard let stage = chosenStage ?? progress.currentStage else {
      printLine("You've passed every stage. To read a stage's hints anyway, add --stage and its number.")
      return
    }
    printHeading(stage.heading, underline: "-")
    guard let change = progress.revealingHint(in: stage) else {
      for index in stage.hints.indices { print(stage.labeledHint(at: index) + [.text("")]) }
      printLine("There are no more hints for this stage.")
      return
    }
    print(stage.labeledHint(at: progress.hintCount(in: stage)))
    saved.apply(change)
  }

  /// Tests a node against some stages in order, and saves each one that it passes on the lab's own seeds.
  ///
  /// - Throws: An exit code, at the first stage that fails or is inconclusive.
  mutating func run(_ stages: [Lab.Stage], with test: LabTest) throws {
    let wasDone = progress.isDone
    for stage in stages {
      if let status = try attempt(stage, with: test).exitStatus { throw ExitCode(status.rawValue) }
    }
    guard test.seeds == nil else { return printLine("Passed. With --seeds, progress isn't saved.") }
    printWhatsNext(after: test, showsRecap: !wasDone || stages == lab.stages)
  }

  /// Reruns a stage after every save until it passes, and then does the same with the ones after it.
  ///
  /// - Parameter chosenStage: The stage to start at, or nil for the first one that hasn't been passed.
  mutating func watch(from chosenStage: Lab.Stage?, with test: LabTest, _ watcher: SourceWatcher) throws {
    var remaining = lab.stages.dropFirst(((chosenStage ?? progress.currentStage)?.number ?? 1) - 1)
    var introduced: Lab.Stage?
    while true {
      var isPassing = try watcher.prepare()
      while isPassing, let stage = remaining.first {
        isPassing = try attempt(stage, with: test, watcher, showsTask: stage != introduced) == .passed
        introduced = stage
        if isPassing { remaining.removeFirst() }
      }
      if remaining.isEmpty { return printWhatsNext(after: test, showsRecap: true) }
      watcher.waitForChange()
    }
  }

  /// Runs one stage, and saves it if it passes. If the program is edited meanwhile, the verdict is unknown.
  private mutating func attempt(
    _ stage: Lab.Stage, with test: LabTest, _ watcher: SourceWatcher? = nil, showsTask: Bool = true
  ) throws -> TestOutcome.Verdict {
    printHeading("Stage \(stage.number) of \(lab.stages.count): \(stage.title)", underline: "-")
    if showsTask, !progress.hasPassed(stage) { print(stage.task + [.text("")]) }
    let isObsolete = { watcher?.hasChanged() == true }
    let (outcome, _) = try test.run(stage) { $0.isObsolete = isObsolete }
    guard !isObsolete() else {
      printLine("You saved, so the stage starts over.")
      return .unknown
    }
    if outcome.verdict == .passed {
      if test.seeds == nil { saved.apply(progress.passing(stage)) }
      printLine()
    } else {
      let stageOption = stage == progress.currentStage ? "" : " --stage \(stage.number)"
      let offer = stage.hints.isEmpty ? "" : " For a hint: netsplit lab \(name)\(stageOption) --hint"
      printLine("\nStage \(stage.number) didn't pass.\(offer)")
    }
    return outcome.verdict
  }

  private func printWhatsNext(after test: LabTest, showsRecap: Bool) {
    if let next = progress.currentStage {
      let words = (test.noIsolation ? ["--no-isolation", "--"] : ["--"]) + test.command
      let node = words.map(shellQuoted).joined(separator: " ")
      printLine("Next is stage \(next.number):\n  netsplit lab \(name) --stage \(next.number) \(node)")
    } else if showsRecap {
      printRecap()
      printLine("\nYou've passed every stage of this lab.")
      let next = LabProgress.all(in: saved.current).drop { $0.lab != lab }.first { !$0.isDone }
      if let next { printLine("Next is \(next.lab.title):\n  netsplit lab \(next.lab.id)") }
    }
  }

  private func print(_ prose: Lab.Prose) {
    for line in prose {
      switch line {
      case .heading(let heading):
        printLine()
        printHeading(heading, underline: "-")
      case .text(let paragraph): printLine(plainText(paragraph, indent: 0))
      case .item(let item): printLine("- " + plainText(item, indent: 2).dropFirst(2))
      // Code is never wrapped, so that it can be copied.
      case .code(let code): printLine("  \(code)")
      }
    }
  }

  /// Wraps a paragraph. It keeps its backticks, since there's no color to set code apart.
  private func plainText(_ paragraph: String, indent: Int) -> String {
    wrapped(paragraph.replacing("**", with: ""), width: HelpPage.width, indent: indent).joined(
      separator: "\n")
  }

  private func printHeading(_ heading: String, underline: Character) {
    printLine(heading + "\n" + String(repeating: underline, count: heading.count))
  }
}
