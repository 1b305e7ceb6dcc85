import Curses
import Glibc

/// Catches Ctrl-C and SIGTERM, so that the program can end cleanly. A second signal ends it at once.
struct StopSignal: Sendable {
  /// The signal that was received, or 0. It is global, because a signal handler can reach nothing else.
  nonisolated(unsafe) private static var number: sig_atomic_t = 0

  init() {
    // The parent process may have blocked these signals.
    var signals = sigset_t()
    sigemptyset(&signals)
    for number in [SIGINT, SIGTERM] { sigaddset(&signals, number) }
    sigprocmask(SIG_UNBLOCK, &signals, nil)
    for number in [SIGINT, SIGTERM] {
      var action = sigaction()
      action.__sigaction_handler.sa_handler = { StopSignal.number = $0 }
      action.sa_flags = Int32(bitPattern: UInt32(SA_RESETHAND))
      sigaction(number, &action, nil)
    }
  }
  var received: Int32? { Self.number == 0 ? nil : Self.number }
  /// Ends the program by the signal that it has received, if there is one.
  func passOn() { if let received { CursesTerminal.die(by: received) } }
}
