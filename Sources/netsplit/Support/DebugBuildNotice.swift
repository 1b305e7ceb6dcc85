import Engine
import Platform
import Console
import Synchronization

/// Tells someone who's waiting for a debug build how to get a faster one.
enum DebugBuildNotice {
  private static let hasAppeared = Atomic(false)

  /// Prints the notice once, if this is a debug build that has kept a terminal waiting for three seconds.
  static func show(afterWaiting time: Duration) {
    #if DEBUG
      guard time > .seconds(3), FileDescriptor.standardError.isTerminal,
        !hasAppeared.exchange(true, ordering: .relaxed)
      else { return }
      let arguments = CommandLine.arguments.dropFirst().map(shellQuoted).joined(separator: " ")
      writeToStandardError("\r\u{1B}[K")
      printError(
        "This is a debug build. A release build takes minutes to compile, but is several times faster:")
      printError("  swift run -c release netsplit \(arguments)")
    #endif
  }
}
