import Foundation
import TestSupport

/// Runs the built executable without a terminal, in a temporary home folder that's deleted afterward.
final class Program {
  let folder: String

  init() throws {
    folder = NSTemporaryDirectory() + "netsplit-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
  }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  func run(_ arguments: String..., environment: [String: String] = [:]) throws -> ProcessRun {
    try run(arguments, environment: environment)
  }

  func run(_ arguments: [String], environment: [String: String] = [:]) throws -> ProcessRun {
    let defaults = ["HOME": folder, "XDG_STATE_HOME": "\(folder)/state", "XDG_DATA_HOME": "\(folder)/data"]
    return try ProcessRun(
      [BuiltProgram.path("netsplit")] + arguments, environment: defaults.merging(environment) { $1 },
      seconds: 120)
  }

  /// Writes a file in the temporary folder and returns its path.
  func write(_ name: String, _ bytes: Data) throws -> String {
    let path = "\(folder)/\(name)"
    try bytes.write(to: URL(fileURLWithPath: path))
    return path
  }

  func write(_ name: String, _ text: String) throws -> String { try write(name, Data(text.utf8)) }

  /// The path of the project's `lessons` folder.
  static let lessonsFolder =
    projectRoot.appending(path: "lessons").path

  /// Returns the path of one of the real course's lessons.
  static func lessonPath(_ id: String) -> String { SampleCourse.path(of: id, in: lessonsFolder) }
}

extension ProcessRun {
  /// The exit code, or nil if the process didn't exit normally.
  var exitCode: Int32? { if case .exited(let code) = status { Int32(code) } else { nil } }
  var outputLines: [Substring] { output.split(separator: "\n") }
  var errorLines: [Substring] { errors.split(separator: "\n") }

  /// Whether both output streams are free of control characters and bidirectional overrides, apart from
  /// newlines.
  var isTerminalSafe: Bool {
    (output + errors).unicodeScalars.allSatisfy { scalar in
      switch scalar.value {
      case 0x00...0x1F: scalar == "\n"
      case 0x7F...0x9F, 0x202A...0x202E: false
      default: true
      }
    }
  }
}
