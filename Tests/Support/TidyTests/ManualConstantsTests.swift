import Foundation
import Testing

/// Checks the constants that the manuals quote. It reads their declarations, because many belong to the
/// executable, which the tests don't import.
@Suite struct ManualConstantsTests {
  /// For each manual, a constant as `File.name`, and the phrase that has its value in place of `#`.
  private static let quotations = [
    "grading-labs": ["Assignment.header": "```text\n#\n"],
    "histories": ["ExitStatus.checkFailed": "not ok (#)", "ExitStatus.unknown": "unknown (#)"],
    "hosting": ["Caddyfile.screenReaderQuery": "`/?#`, or add `&#`"],
    "labs": ["TestPlan.quietPeriod": "get # s of quiet", "TrialShrinker.maxRuns": "up to # runs"],
    "limits": [
      "TextFile.maxBytes": "text file | # MiB", "TypedFile.maxLineBytes": "# bytes in a line",
      "TimedLineParser.maxNodes": "| # nodes", "TimedLineParser.maxClients": ", # clients",
      "TimedLineParser.maxGroups": "# regions", "TimedLineParser.maxCommands": "# commands",
      "ScenarioFileReader.maxExpectations": "# expectations", "ScenarioFileReader.maxCaptions": "# captions",
      "TokenReader.maxNameLength": "command | names of #", "RequestText.maxRequestWords": "of # words",
      "RequestText.maxWordLength": "with # characters", "LongSimulation.maxEvents": "| # events",
      "ConditionLimits.maxSize": "# parts", "ConditionLimits.maxDepth": "# levels",
      "ConditionLimits.maxPairedEvents": "first # events",
      "ConditionLimits.maxCombinations": "# combinations",
      "ConditionLimits.maxStepsPerEvaluation": "rows, # steps", "DocumentSource.maxBytes": "lesson | # MiB",
      "DocumentSource.maxSteps": "MiB, # steps", "DocumentSource.maxParagraphLength": "# characters in a",
      "LessonLimits.maxWordsPerPage": "# words on", "LessonLimits.maxEvents": "and # events",
      "CourseSearch.maxQuestionLength": "| # characters", "RecordingText.maxBytes": "recording | # MiB",
      "RecordingText.maxLines": "MiB, # lines", "RecordingText.maxRuns": "# runs",
      "RunNote.maxCount": "# notes",
      "Truncation.maxOutputBytes": "# MiB of their", "RecordedCluster.maxBytesWithLogs": "under # MiB",
      "ModelCheckCommand.maxRequests": "# requests", "JSONParser.maxDepth": "JSON nested # deep",
      "Assignment.maxPoints": "# points", "Submission.maxBytes": "submission | # MiB",
      "Submission.maxItemCount": "# items", "LabWorker.maxGigabytes": "lab | # GB",
      "LabWorker.maxTasks": "# processes and", "HostedSeat.maxFileMegabytes": "# MB in a file",
      "LabWorkerProcess.maxMinutesPerStep": "# minutes for a", "Sandbox.maxDiskGigabytes": ", # GB of disk",
      "StudentTerminal.maxConnections": "| # connections",
      "StudentTerminal.maxMegabytes": "connections, and # MB",
    ],
    "on-call": ["Shift.timeLimit": "have # simulated seconds"],
    "plain": ["PlainText.comfortableWidth": "most # columns"],
    "playing": ["FreePlayScenario.maxOffsetMilliseconds": "1 to # ms"],
    "presenting": ["RunNote.maxLength": "up to # characters"],
    "scenarios": ["LessonLimits.maxPauseMessageLength": "up to # characters"],
    "teaching": [
      "Assignment.defaultPoints": "is # points", "Assignment.header": "```text\n#\n",
      "GradingWorker.maxGigabytes": "exceeds # GB",
    ],
    "troubleshooting": ["ExitStatus.cannotOpen": "saved (status #)", "ExitStatus.noTerminal": "or status #"],
  ]

  @Test func `the manuals quote the current values`() throws {
    let files = try SourceTree.swiftFiles()
    // A string, a number of seconds, or a plain number, which may be a count of mebibytes.
    let literal = #/ = (?:"(.*)"|Duration\.seconds\((\d+)\)|([\d_]+)(?: << 20)?)$/#
    for (manual, phrases) in Self.quotations {
      let text = try SourceTree.text("lessons/manual/\(manual).md").replacing(#/,(?=\d{3})/#, with: "")
      for (constant, phrase) in phrases {
        let names = constant.split(separator: ".")
        let lines = files.filter { $0.path.hasSuffix("/\(names[0]).swift") }.flatMap(\.lines)
        let declaration = lines.first {
          $0.contains(" \(names[1]) = ") || $0.contains(" \(names[1]): Int = ")
        }
        let match = try #require(declaration?.firstMatch(of: literal), "can't read \(constant)")
        let value = match.1 ?? match.2 ?? match.3?.filter(\.isNumber) ?? ""
        let expected = phrase.replacing("#", with: value)
        if !text.contains(expected) { Issue.record("\(manual).md should say \"\(expected)\" (\(constant))") }
      }
    }
  }
}
