import Platform
import Sessions

/// Prepares the standard streams. Call it before anything is opened or printed.
package func prepareStreams() {
  // If a standard stream is closed, the next file we open would take its number and receive our messages.
  // Fill the gap with /dev/null, opened in the wrong direction so that using the stream still fails.
  let placeholders: [(FileDescriptor, FileDescriptor.AccessMode)] = [
    (.standardInput, .writeOnly), (.standardOutput, .readOnly), (.standardError, .readOnly),
  ]
  for (stream, mode) in placeholders where !stream.isOpen {
    _ = try? FileDescriptor.open("/dev/null", mode)
  }
  // Exceeding the file size limit then fails the write, which we can report, instead of killing us.
  Signal.fileSizeLimitExceeded.ignore()
}

/// Prints a line at once, even when standard output is a file, so that somebody can follow it. When it cannot
/// be written, the program ends: its output would have a hole.
package func say(_ line: String = "", ending: String = "\n") {
  do {
    try FileDescriptor.standardOutput.writeAllBlocking(line + ending)
  } catch { exitAfterOutputFailure(error) }
}

/// Prints a message on standard error. It may quote arguments, file names or the environment, so it goes
/// through `printable` first.
package func warn(_ message: String) { writeToStandardError(printable(message) + "\n") }

/// Writes to standard error without removing escape sequences. Use it only for the program's own text.
package func writeToStandardError(_ text: String) {
  try? FileDescriptor.standardError.writeAllBlocking(text)
}

/// Returns the text with its line breaks, but with no other character that a terminal would act on.
package func printable(_ text: String) -> String {
  text.split(separator: "\n", omittingEmptySubsequences: false).map { shownPath(String($0)) }
    .joined(separator: "\n")
}

/// Writes out what the standard library still holds back of `print`. Call it before the program ends.
package func finishOutput() {
  do {
    try CurrentProcess.flushOutput()
  } catch { exitAfterOutputFailure(error) }
}

private func exitAfterOutputFailure(_ error: any Error) -> Never {
  // The reader has seen enough, like `head`. Exit quietly with SIGPIPE, even if our parent ignored it.
  if error as? Errno == .brokenPipe { Signal.brokenPipe.raiseWithDefaultAction() }
  warn("netsplit: can't write to standard output: \(error)")
  CurrentProcess.exitImmediately(status: ExitStatus.cannotOpen.rawValue)
}
