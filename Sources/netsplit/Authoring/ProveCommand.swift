import ArgumentParser
import Console
import Documents
import Engine
import Interviews
import Lessons
import Panels
import Sessions
import Stage
import Systems

/// `netsplit prove`, which runs a lesson's simulations to verify what the lesson claims about them.
struct ProveCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prove",
    abstract: "Verify lessons by running their goals, solutions, answer keys and watches.",
    discussion:
      "Prints one line per claim, with ok or FAILED and what was measured. Failures also go to standard "
      + "error as file:line:column: message. Exits with status 1 if any claim fails.")

  @Argument(
    help: "Lessons (*.lesson.md), challenges (*.challenge.md) or incidents (*.incident.md).",
    completion: .lessonFile)
  var files: [String]
  @Option(
    help: "The seeds for a goal's random scripts (default: 0...199), or for an incident (default: 1...3).")
  var seeds: String?
  @Flag(help: "For an incident, also print its metrics over time, and try fixes that need no diagnosis.")
  var verbose = false
  @Flag(help: "Print JSON.") var json = false

  /// The output of `--json` for one lesson.
  struct Report: Encodable {
    /// Something that the lesson asserts about a simulation, such as an answer key, and whether it holds.
    struct Claim: Encodable {
      let line: Int
      let subject: String
      let label: String?
      let holds: Bool
      let message: String
      /// The seed of the fault plan that `script` came from.
      let seed: UInt64?
      /// Commands that reach a goal: either the shortest script found, or a counterexample to a goal that's
      /// marked as impossible.
      let script: [String]?

      private enum CodingKeys: String, CodingKey {
        case line, subject, label, holds, seed, script
        case message = "sentence"
      }

      init(_ claim: BriefProof.Claim) {
        line = claim.line
        subject = "design"
        holds = claim.holds
        message = claim.text
        label = nil
        seed = nil
        script = nil
      }

      init(_ finding: ProofFinding) {
        line = finding.line
        subject = finding.subject
        label = finding.label
        holds = finding.holds
        message = finding.message
        seed = finding.counterexample?.seed
        script = finding.counterexample?.lines
      }
    }

    let file: String
    let lesson: String
    let holds: Bool
    let claims: [Claim]
  }

  func run() throws {
    let range = try parseSeeds(or: "0...199")
    let drillSeeds = try parseSeeds(or: "1...3")
    var worstStatus: ExitStatus?
    var reports: [Report] = []
    let start = ContinuousClock.now
    for file in files {
      defer { DebugBuildNotice.show(afterWaiting: .now - start) }
      if IncidentAuthoring.handles(file) {
        guard !json else { throw ExitStatus.usage.error("--json isn't available for incidents") }
        let status = IncidentAuthoring(files: files).prove(file, seeds: drillSeeds, isVerbose: verbose)
        if let status { worstStatus = ExitStatus.worse(worstStatus, status) }
        continue
      }
      do {
        if file.hasSuffix(Brief.suffix) {
          let report = prove(try Brief(file: file), in: file, seeds: drillSeeds)
          reports.append(report)
          if !report.holds { worstStatus = ExitStatus.worse(worstStatus, .checkFailed) }
          continue
        }
        let lesson = try LessonFile.read(file, systems: .netsplit, panels: PanelInfo.lessonNames)
        let findings = Proof.findings(for: lesson, seeds: range, calloutJudge: CalloutCheck.problem)
        let holds = findings.allSatisfy(\.holds)
        reports.append(
          Report(
            file: file, lesson: lesson.header.id, holds: holds, claims: findings.map(Report.Claim.init)))
        if !json { print(file, findings) }
        for finding in findings where !finding.holds {
          printError(locatedMessage(file, Diagnostic(line: finding.line, column: 1, finding.text)))
        }
        if !holds { worstStatus = ExitStatus.worse(worstStatus, .checkFailed) }
      } catch { worstStatus = ExitStatus.worse(worstStatus, error.report()) }
    }
    if json { try printJSON(reports) }
    if let worstStatus { throw ExitCode(worstStatus.rawValue) }
  }

  private func prove(_ brief: Brief, in file: String, seeds: Range<UInt64>) -> Report {
    let claims = BriefProof.claims(for: brief, seeds: seeds)
    for claim in claims {
      if !json {
        printLine((claim.holds ? "ok      " : "FAILED  ") + "line \(claim.line)".padded(to: 10) + claim.text)
      }
      if !claim.holds {
        printError(locatedMessage(file, Diagnostic(line: claim.line, column: 1, claim.text)))
      }
    }
    return Report(
      file: file, lesson: brief.id, holds: claims.allSatisfy(\.holds), claims: claims.map(Report.Claim.init))
  }

  private func parseSeeds(or fallback: String) throws -> Range<UInt64> {
    do {
      return try Range(seeds: seeds ?? fallback)
    } catch { throw ExitStatus.usage.error("--seeds: \(error)") }
  }

  private func print(_ file: String, _ findings: [ProofFinding]) {
    for finding in findings {
      let verdict = finding.holds ? "ok      " : "FAILED  "
      printLine(verdict + "line \(finding.line)".padded(to: 10) + finding.text)
      guard let counterexample = finding.counterexample else { continue }
      for line in counterexample.lines { printLine("          \(line)") }
      if !finding.holds {
        printLine("reproduce: netsplit prove \(shellQuoted(file)) --seeds \(counterexample.seed)")
      }
    }
    let provenCount = findings.count { $0.holds }
    printLine("\(printablePath(file)): \(provenCount) of \(findings.count) claims hold")
  }
}
