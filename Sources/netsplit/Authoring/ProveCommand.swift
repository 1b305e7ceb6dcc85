import App
import ArgumentParser
import Console
import Documents
import Engine
import Incidents
import Interviews
import Lessons
import Platform
import Sessions
import Stage
import TextLayout

/// `netsplit prove`, which runs a document's simulations to verify what it claims about them.
struct ProveCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "prove",
    abstract: "Verify what lessons and other documents claim, by simulation.",
    discussion:
      "Prints one line per claim, with ok or FAILED and what was measured. Failures also go to standard "
      + "error as file:line:column: message. Exits with status 1 if any claim fails.")

  @Argument(
    help: "Scenarios, or files named ID.KIND.md: lessons, challenges, incidents, alerts or briefs.",
    completion: .draft)
  var files: [String]
  @Option(
    help:
      "The seeds for a goal's random scripts (default: 0...199), or for a drill or a design (1...3)."
  )
  var seeds: String?
  @Flag(
    help:
      "Skip the slowest checks: playing solutions slightly wrong, and hunting winning designs."
  )
  var skipNearMisses = false
  @Flag(help: "Also print the verdict on each near miss or design, or an incident's metrics over time.")
  var verbose = false

  func run() throws {
    let goalSeeds = try parseSeeds(seeds ?? "0...199")
    let drillSeeds = try parseSeeds(seeds ?? "1...3")
    let library = LessonLibrary()
    var worstCode: Int32 = 0
    var verdicts: [Bool] = []
    let start = ContinuousClock.now
    for file in files {
      defer { DebugBuildNotice.show(afterWaiting: .now - start) }
      do {
        switch try Draft(at: file, among: files, library: library, seeds: drillSeeds) {
        case .lesson(let lesson):
          if let design = lesson.design {
            verdicts.append(prove(design, in: file, seeds: drillSeeds))
            break
          }
          var findings = Proof.findings(
            for: lesson, seeds: goalSeeds, triesNearMisses: !skipNearMisses,
            calloutJudge: CalloutCheck.problem)
          // Getting to every page takes solutions that work.
          if lesson.challenge == nil, findings.allSatisfy(\.holds) {
            findings += PageProof(lesson).findings()
          }
          verdicts.append(report(findings, in: file))
        case .brief(let brief):
          verdicts.append(report(BriefProof.findings(for: brief, seeds: drillSeeds), in: file))
        case .incidents(let incidents):
          verdicts += prove(incidents)
        case .scenario(let scenario):
          guard !scenario.expectations.isEmpty || !scenario.captions.isEmpty else {
            throw ExitStatus.badInput.error("\(printablePath(file)) has nothing to prove; add an expect line")
          }
          let findings = scenario.results().map {
            ProofFinding(line: $0.expectation.line, subject: "expectation", holds: $0.isMet, message: $0.text)
          }
          let captions = scenario.captionFindings(calloutJudge: CalloutCheck.problem)
          verdicts.append(report(findings + captions, in: file))
        case .lab:
          throw ExitStatus.usage.error(
            "to prove a lab, run it on your solution: netsplit lab \(shellQuoted(file)) -- COMMAND")
        case .test:
          throw ExitStatus.usage.error("a test has nothing to simulate; prove its challenges instead")
        }
      } catch let code as ExitCode { worstCode = max(worstCode, code.rawValue) }
    }
    if worstCode != 0 { throw ExitCode(worstCode) }
    if verdicts.contains(false) { throw ExitCode(ExitStatus.checkFailed.rawValue) }
  }

  /// Warnings and the hunt's finds are only advice, so they don't affect the verdict.
  private func prove(_ design: DesignChallenge, in file: String, seeds: Range<UInt64>) -> Bool {
    let proof: DesignProof = DesignProof(design)
    let holds: Bool = report(proof.findings(seeds: seeds, calloutJudge: CalloutCheck.problem), in: file)
    for warning in proof.warnings {
      printError(
        locatedMessage(file, Diagnostic(line: warning.line, column: 1, "warning: \(warning.message)")))
    }
    guard holds, !skipNearMisses else { return holds }
    for winner in proof.winners { for line in WinnerHunt(of: winner, in: design).advice { printLine(line) } }
    return true
  }

  /// Returns one verdict per incident, which covers all of its seeds.
  private func prove(_ incidents: [Incident]) -> [Bool] {
    let findings = concurrentMap(incidents.count) { IncidentProof(incidents[$0]).findings() }
    return incidents.filter { $0.seed == incidents[0].seed }.map { cause in
      report(zip(incidents, findings).filter { $0.0.id == cause.id }.flatMap(\.1), in: cause.path)
    }
  }

  /// Prints a file's findings, and returns whether they all hold.
  private func report(_ findings: [ProofFinding], in file: String) -> Bool {
    print(file, findings)
    let failures = findings.filter { !$0.holds }
    for failure in failures {
      printError(locatedMessage(file, Diagnostic(line: failure.line, column: 1, failure.text)))
    }
    return failures.isEmpty
  }

  private func print(_ file: String, _ findings: [ProofFinding]) {
    for finding in findings {
      let verdict = finding.holds ? "ok      " : "FAILED  "
      printLine(verdict + "line \(finding.line)".padded(to: 10) + finding.text)
      if verbose { for sample in finding.samples { printLine("          \(sample)") } }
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
