import Platform

/// How to start one of the learner's nodes.
package struct NodeProgram: Equatable, Sendable {
  /// The program and its arguments. A program without a slash is looked up in `PATH`.
  package var command: [String]
  /// The absolute path of the folder that each node gets a copy of, to run in.
  package var workingDirectory: String
  /// The path of a netsplit executable, which runs the program when it's given `--supervise`.
  package var supervisorPath: String
  /// Whether to use the wall clock even where virtual time would work.
  package var isRealTime: Bool
  package var isolation: Isolation

  package init(
    command: [String], workingDirectory: String, supervisorPath: String, isRealTime: Bool = false,
    isolation: Isolation
  ) {
    self.isolation = isolation
    self.command = command
    self.workingDirectory = workingDirectory
    self.supervisorPath = supervisorPath
    self.isRealTime = isRealTime
  }

  /// Returns the command line of a supervisor for this program.
  func supervisorArguments(for boot: Boot, folder: String, lastLine: Int?) -> [String] {
    var options = [
      "--seed", String(boot.seed), "--clock", String(boot.clock.microseconds), "--folder", folder,
    ]
    if let lastLine { options += ["--last-line", String(lastLine)] }
    if isolation == .enforced { options.append("--isolate") }
    // The copy of the working directory doesn't have everything above it.
    let copy = DiskImage.path(of: workingDirectory, in: folder)
    let command = command.map { word in
      guard word.hasPrefix("../") else { return word }
      return isolation == .copies && FilePath("\(copy)/\(word)").metadata != nil
        ? word : "\(workingDirectory)/\(word)"
    }
    return [supervisorPath, "--supervise"] + options + (isRealTime ? ["--real-time", "--"] : ["--"]) + command
  }
}
