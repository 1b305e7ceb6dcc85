import ArgumentParser
import Sessions

/// The exit status of a subcommand. Scripts rely on these numbers.
package enum ExitStatus: Int32, CaseIterable {
  case checkFailed = 1
  /// The check couldn't be completed, but found no violations.
  case unknown = 2
  case usage = 64
  case badInput = 65
  case cannotOpen = 66
  case noTerminal = 69
  case internalError = 70

  /// What the status means, as shown by `netsplit help limits`.
  package var summary: String {
    switch self {
    case .checkFailed: "a check failed, or a guarantee was violated"
    case .unknown: "inconclusive: the check was incomplete, but found nothing wrong"
    case .usage: "invalid arguments"
    case .badInput: "invalid input file, reported as `file:line:column: message`"
    case .cannotOpen: "a file can't be opened or written"
    case .noTerminal: "there is no terminal to draw on"
    case .internalError: "a bug in netsplit"
    }
  }

  /// Prints the message to standard error, and returns an error that exits with this status when thrown.
  package func error(_ message: String) -> any Error {
    printError("netsplit: \(message)")
    return ExitCode(rawValue)
  }

  /// Like `error(_:)`, but omits the `netsplit:` prefix so that editors can parse a message of the form
  /// `file:line:column: message`.
  package func error(withLocation message: String) -> any Error {
    printError(message)
    return ExitCode(rawValue)
  }
}

/// Reads a text file, printing an error message if that fails.
///
/// - Parameter mayBeTruncated: Whether the file may end in the middle of a character, as an append-only file
///   can.
/// - Throws: Exit code 66 if the file can't be opened, or 65 if it isn't valid text.
package func readTextFile(
  _ path: String, mayBeTruncated: Bool = false, waitsForWriter: Bool = false, dropsJoiners: Bool = false
) throws -> TextFile {
  do {
    return try TextFile(
      reading: path, allowsPartialLastLine: mayBeTruncated, waitsForWriter: waitsForWriter,
      dropsJoiners: dropsJoiners)
  } catch {
    if case .cannotOpen = error { throw ExitStatus.cannotOpen.error(error.description) }
    throw ExitStatus.badInput.error(withLocation: error.description)
  }
}
