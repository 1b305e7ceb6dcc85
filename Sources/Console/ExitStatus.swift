import ArgumentParser
import Sessions

/// The exit status of a subcommand. Scripts rely on these numbers.
package enum ExitStatus: Int32, CaseIterable {
  case checkFailed = 1
  /// The check was not complete, and found nothing wrong so far.
  case unknown = 2
  case usage = 64
  case badInput = 65
  case cannotOpen = 66
  case noTerminal = 69
  case internalError = 70

  /// The meaning of the status, for `netsplit help commands`.
  package var sentence: String {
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

  /// Prints the message on standard error. Returns the error that ends the subcommand with this status.
  package func error(_ message: String) -> any Error {
    warn("netsplit: \(message)")
    return ExitCode(rawValue)
  }
  /// The same for a message that begins with a place in a file. Editors understand
  /// `file:line:column: message`.
  package func error(at message: String) -> any Error {
    warn(message)
    return ExitCode(rawValue)
  }
}

/// Opens a text file.
///
/// - Throws: An exit code of 66 if the file can't be opened, or 65 if it isn't text.
package func open(_ path: String, mayBeCut: Bool = false) throws -> TextFile {
  do {
    return try TextFile(reading: path, mayBeCut: mayBeCut)
  } catch {
    if case .cannotOpen = error { throw ExitStatus.cannotOpen.error(at: error.description) }
    throw ExitStatus.badInput.error(at: error.description)
  }
}
