import Foundation
import Testing

/// Tells `Tests/run` and the sweep what ran and what didn't, so that they can pick up the rest.
///
/// Each line of the file at `NETSPLIT_CASE_LOG` has three fields, separated by tabs: a `Status`, a pattern
/// that selects the test with `--filter`, and the case's name, which is empty for a whole test.
enum CaseLog {
  enum Status: String {
    case ran
    case skipped
    /// Skipped, and CI shouldn't pick it up.
    case tooSlowForCI = "too-slow"
  }

  /// Several runners share the file, so it's opened for appending.
  private static let file = ProcessInfo.processInfo.environment["NETSPLIT_CASE_LOG"].map {
    FileHandle(fileDescriptor: open($0, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644))
  }

  static func record(_ test: Test, case name: String = "", as status: Status) {
    let id = "\(test.id.moduleName).\(test.id.nameComponents.joined(separator: "/"))"
    // A dot matches any punctuation, and needs no escaping in either a regex or a shell.
    let pattern = String(id.map { $0.isLetter || $0.isNumber || " /".contains($0) ? $0 : "." })
    file?.write(Data("\(status.rawValue)\t\(pattern)/\t\(name)\n".utf8))
  }
}
