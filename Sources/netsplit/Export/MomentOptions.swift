import ArgumentParser
import Console
import Engine
import Sessions
import TextLayout

/// Returns the index of the attempt that `--attempt` names.
///
/// - Throws: An exit code, after listing the choices.
func attemptIndex(numbered number: Int, among attempts: [AttemptSummary]) throws -> Int {
  if number >= 1, number <= attempts.count { return number - 1 }
  let failure = ExitStatus.usage.error(
    "--attempt \(number): the recording has \(counted(attempts.count, "attempt"))")
  let rows = zip(1..., attempts).map { ["\($0)", escapingControls($1.title), escapingControls($1.detail)] }
  for line in TextTable(rows).lines { printError("  " + line) }
  throw failure
}

/// Parses the value of an option such as `--at`, if it was passed.
func instant(_ text: String?, of option: String) throws -> Instant? {
  guard let text else { return nil }
  guard let position = try? Position(parsing: text), position.eventCount == nil else {
    throw ValidationError("\(option) \(quotedForMessage(text)): expected a time such as 2.5s or 300ms.")
  }
  return position.instant
}
