import Foundation
import TestSupport
import Testing

/// `netsplit recap`, which prints the last step of a lesson.
@Suite struct RecapCommandTests {
  @Test func `a recap is printed as plain text, with all of its sections`() throws {
    let lesson = try LessonWording(LessonWording.splitBrain)
    let run = try Home().run(["recap", "split-brain"])
    #expect(run.exitCode == 0 && run.errors == "", "\(run.errors)")
    #expect(run.isTerminalSafe && run.output.hasPrefix("\(lesson.title)\n"), "\(run.output)")
    let headings = lesson.lines.filter { $0.hasPrefix("### ") }.map { String($0.dropFirst(4)) }
    let printedHeadings = run.output.components(separatedBy: "\n").filter { headings.contains($0) }
    #expect(!headings.isEmpty && printedHeadings == headings, "\(run.output)")
    #expect(!run.output.contains("```") && !run.output.contains("**"), "\(run.output)")
  }

  @Test func `an unknown ID is an error with a suggestion`() throws {
    let run = try Home().run(["recap", "split-brian"])
    #expect(run.exitCode == 64 && run.output == "")
    #expect(run.errors.contains("did you mean \"split-brain\"?"), "\(run.errors)")
  }
}
