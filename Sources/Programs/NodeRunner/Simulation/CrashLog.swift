import Engine

/// Picks the part of a program's last output that's most likely to say why it ended.
enum CrashLog {
  private static let tailLength = 12
  /// Enough for the frames of a starter's `send` and `reply`, and for the learner's own that called them.
  private static let traceLength = 24
  private static let linesBeforeError = 4

  /// Returns the stack trace, or else the last lines. Python's trace ends with the error, while those of
  /// JavaScript, Go and Java start with it.
  static func excerpt(of log: [String]) -> [String] {
    let log = foldingLibraryFrames(in: log)
    let tailStart = max(0, log.count - tailLength)
    if let error = lastError(in: log), error < tailStart,
      !log[error...].contains(where: isPythonFrame)
    {
      let lines = log[max(0, error - linesBeforeError)...]
      let rest = lines.count - traceLength
      return Array(lines.prefix(traceLength)) + (rest > 0 ? ["(\(counted(rest, "more line")))"] : [])
    }
    let traceback = log.lastIndex { $0.hasPrefix("Traceback ") } ?? tailStart
    return Array(log[min(traceback, tailStart)...].suffix(traceLength))
  }

  /// Returns the index of the last line that names an error, as a stack trace does.
  static func lastError(in log: [String]) -> Int? {
    let headline = #/[\w.]*(Error|Exception)\b|panic: |(.*: )?[Ff]atal error: /#
    return log.lastIndex { $0.starts(with: headline) }
  }

  private static func isPythonFrame(_ line: String) -> Bool { line.hasPrefix("  File \"") }

  /// Replaces each series of frames in Python's libraries with one line, so they can't crowd out the others.
  private static func foldingLibraryFrames(in log: [String]) -> [String] {
    let library = #//lib(64)?/(python|pypy)\d|"<frozen /#
    var lines: [String] = []
    var frameCount = 0
    for line in log {
      if isPythonFrame(line), line.contains(library) {
        if frameCount > 0 { lines.removeLast() }
        frameCount += 1
        lines.append("  (\(counted(frameCount, "call")) in Python's libraries)")
      } else if frameCount == 0 || !line.hasPrefix("    ") {
        frameCount = 0
        lines.append(line)
      }
    }
    return lines
  }
}
