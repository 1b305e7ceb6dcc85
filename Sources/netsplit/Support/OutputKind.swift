import App
import Checkers
import Console
import Engine
import Lessons
import NodeRunner
import Sessions
import Systems

/// What a subcommand writes to a file that the user names. Without `--force`, it only replaces a file of the
/// same kind.
enum OutputKind: String {
  case trace, history, recording
  case progress = "progress export"

  /// Checks that this kind of output can be written to `path`.
  ///
  /// - Parameter inputs: The files that the subcommand reads, which even `force` doesn't replace.
  /// - Throws: An exit code, after printing what's in the way.
  func file(at path: String, force: Bool, inputs: [String]) throws -> OutputFile {
    do {
      return try OutputFile(path, replacing: force ? .anything : .earlierOutput(matches), inputs: inputs)
    } catch {
      guard case .exists = error else { throw ExitStatus.cannotOpen.error(error.description) }
      let author = self == .recording ? "a test or a model check" : "netsplit"
      throw ExitStatus.cannotOpen.error(
        "\(printablePath(path)) already exists, and isn't a \(rawValue) that \(author) wrote; "
          + "choose another name, or pass --force to replace it")
    }
  }

  /// Returns whether all of `text` is this kind of output. The first line alone proves nothing.
  private func matches(_ text: String) -> Bool {
    guard text.utf8.last == UInt8(ascii: "\n") else { return false }
    switch self {
    case .trace: return text.split(separator: "\n").allSatisfy(TraceOptions.isTraceLine)
    case .history:
      // A history from Jepsen parses too, but it doesn't print the same.
      guard let history = try? HistoryText.read(text) else { return false }
      return HistoryText.lines(of: history).joined(separator: "\n") + "\n" == text
    case .recording:
      let result = try? RecordingText.read(text, systems: .netsplit.readingProgramRecordings)
      // A sitting, or a run with someone's own moves, can't be made again by repeating a command. A
      // counterexample's moves are the model checker's.
      guard let runs = result?.recording.runs, !runs.isEmpty else { return false }
      return !text.contains("\nsitting ")
        && runs.allSatisfy { $0.commands.isEmpty || $0.name == "counterexample" }
    case .progress: return (try? CourseProgress(parsing: text)) != nil
    }
  }
}

extension OutputFile {
  /// Checks the path of a file that's made to be edited, so that even one of ours may be someone's work.
  static func forEditing(at path: String, force: Bool, inputs: [String]) throws -> OutputFile {
    do {
      return try OutputFile(path, replacing: force ? .anything : .nothing, inputs: inputs)
    } catch {
      guard case .exists = error else { throw ExitStatus.cannotOpen.error(error.description) }
      throw ExitStatus.cannotOpen.error(
        "\(printablePath(path)) already exists; choose another name, or pass --force to replace it")
    }
  }

  /// Writes the text, and returns whether it went to a file of its own.
  ///
  /// - Throws: An exit code, after printing why the write failed.
  @discardableResult
  func writeOrFail(_ text: String) throws -> Bool { try writeOrFail(Array(text.utf8)) }

  @discardableResult
  func writeOrFail(_ bytes: [UInt8]) throws -> Bool {
    do {
      return try write(bytes)
    } catch { throw ExitStatus.cannotOpen.error(error.description) }
  }
}
