import Engine
import Panels
import Platform
import Synchronization

/// Shows how far an export has come, if standard error is a terminal.
final class ExportProgress: ProgressReporting {
  private let state = Mutex((title: "", line: ProgressLine()))
  private let isTerminal = FileDescriptor.standardError.isTerminal

  func start(_ title: String) { state.withLock { $0.title = title } }

  func report(_ fraction: Double) -> Bool {
    guard isTerminal else { return true }
    state.withLock { state in
      let text = "\(state.title): \(Percentage(fraction: fraction))"
      state.line.update { _ in text }
    }
    return true
  }

  func clear() { state.withLock { $0.line.clear() } }
}
