import ArgumentParser
import Console
import Documents
import Engine
import Labs
import Maelstrom
import Sessions

extension Lab {
  /// Reads a lab that a teacher wrote, and checks every stage's options, so that no mistake waits until a
  /// student gets that far.
  ///
  /// - Parameter reserved: The labs whose saved progress this one mustn't share.
  /// - Throws: An exit code, after printing `file:line:column: message`.
  init(readingFile path: String, distinctFrom reserved: [Lab] = []) throws {
    let file = try readTextFile(path)
    do throws(Diagnostic) {
      let lab = try Lab(parsing: file.text)
      try lab.check(against: file.lines, distinctFrom: reserved)
      self = lab
    } catch { throw ExitStatus.badInput.error(withLocation: locatedMessage(path, error)) }
  }

  private func check(against lines: [String], distinctFrom reserved: [Lab]) throws(Diagnostic) {
    func error(atKey key: String, _ message: String) -> Diagnostic {
      Diagnostic(line: (lines.firstIndex { $0.hasKey(key) } ?? 0) + 1, column: 1, message)
    }
    if reserved.contains(where: { $0.id == id && $0 != self }) {
      throw error(atKey: "id", "a built-in lab saves its progress under the id \"\(id)\"; choose another")
    }
    guard let workload = Workload(rawValue: workload) else {
      let names = Workload.allCases.map(\.rawValue)
      throw error(
        atKey: "workload",
        "unknown workload \(quotedForMessage(self.workload))\(didYouMean(self.workload, among: names)) "
          + "(workloads: \(names.joined(separator: ", ")))")
    }
    for stage in stages {
      guard let problem = stage.problem(with: workload) else { continue }
      let fence = lines.dropFirst(stage.line).firstIndex { $0.lowercased().contains("```test") }
      throw Diagnostic(line: fence.map { $0 + 1 } ?? stage.line, column: 1, "in this test fence: \(problem)")
    }
  }
}

extension Lab.Stage {
  /// Returns what's wrong with the options, if anything.
  fileprivate func problem(with workload: Workload) -> String? {
    do {
      try OptionWords(options, of: TestArguments.self).validate()
      let arguments = try TestArguments.parse(options)
      // Opening a lab must never run a program of its author's choosing.
      guard arguments.cluster.commandWords.isEmpty, !options.contains("--") else {
        return "the student says which program to run; remove --bin and --"
      }
      _ = try arguments.plan(for: workload)
      if let seeds = arguments.seeds { _ = try Range<UInt64>(seeds: seeds) }
      return nil
    } catch { return TestArguments.message(for: error) }
  }
}
