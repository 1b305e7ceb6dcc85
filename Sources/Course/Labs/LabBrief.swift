import Lessons

/// What a learner reads while working on a lab: the brief, the stages with the hints that they've asked for,
/// and the commands to run.
package struct LabBrief: Sendable {
  package private(set) var lines: Lab.Prose
  /// The index in `lines` of the current stage's latest hint, or nil if none has been revealed.
  package private(set) var latestHintLine: Int?

  /// - Parameter file: The path of a lab that isn't built in, quoted for the shell.
  package init(_ progress: LabProgress, file: String? = nil) {
    let lab = progress.lab
    lines = lab.brief
    for stage in lab.stages {
      lines.append(.heading(stage.heading + (progress.hasPassed(stage) ? " (passed)" : "")))
      lines += stage.task
      for index in 0..<progress.hintCount(in: stage) {
        lines.append(.text(""))
        if stage == progress.currentStage { latestHintLine = lines.count }
        lines += stage.labeledHint(at: index)
      }
    }
    lines += file.map { Self.instructions(for: lab, file: $0) } ?? Self.instructions(for: lab)
  }

  private static func instructions(for lab: Lab, file: String) -> Lab.Prose {
    let similar = Lab.all.first { $0.workload == lab.workload }
    let starter = similar.map { "`netsplit new node \($0.id)` creates a file to start from. " } ?? ""
    return [
      .heading("How to start"),
      .text(
        starter + "`netsplit help nodes` describes the protocol. To run the stages, put the command that "
          + "starts your node after `--`."),
      .text(""),
      .code("netsplit lab \(file) -- python3 node.py"),
    ]
  }

  private static func instructions(for lab: Lab) -> Lab.Prose {
    let testing =
      "The stages run in order, and the first one that fails tells you what went wrong and how to watch that "
      + "run on screen. Whatever follows `--` is the command that starts your node."
    var first = lab
    while let earlier = first.continues.flatMap(Lab.named) { first = earlier }
    var lines: Lab.Prose = [.heading("How to start")]
    if let previous = lab.continues {
      lines.append(.text("Keep working in the file that passed the `\(previous)` lab. \(testing)"))
    } else {
      lines += [
        .text(
          "In a shell, create a starter file in `python`, `go`, `javascript` or `swift`. It already reads "
            + "and writes the JSON messages, answers `init`, and has timers, so you only write the "
            + "handlers."),
        .text(""),
        .code("netsplit new node \(lab.id) --language python"),
        .text(""),
        .text("Then test it. \(testing)"),
      ]
    }
    return lines + [
      .text(""),
      .code("netsplit lab \(lab.id) -- \(Starter(for: first, in: .python).runCommand)"),
      .text(""),
      .text("Add `--watch` before the `--` to rerun your stage whenever you save."),
      .text(""),
      .text("If you get stuck, ask for a hint. Each one gives away a little more."),
      .text(""),
      .code("netsplit lab \(lab.id) --hint"),
    ]
  }
}

extension Lab.Stage {
  /// The stage's number and title, such as `Stage 2: Five nodes`.
  package var heading: String { "Stage \(number): \(title)" }

  /// Returns a hint, starting with a label such as `Hint 1 of 3`.
  package func labeledHint(at index: Int) -> Lab.Prose {
    let label = "**Hint \(index + 1) of \(hints.count).**"
    guard case .text(let opening) = hints[index].first else { return [.text(label)] + hints[index] }
    return [.text("\(label) \(opening)")] + hints[index].dropFirst()
  }
}
