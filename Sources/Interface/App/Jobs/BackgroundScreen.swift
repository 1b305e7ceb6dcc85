/// A screen that can take any amount of time to respond. The app changes a copy of it in the background, so
/// that canceling leaves no trace.
protocol BackgroundScreen: Screen {
  /// Whether even a tick can be slow.
  var ticksInBackground: Bool { get }
  /// Whether it's showing the progress of a task of its own, which only Esc or q can interrupt.
  var hasLongTask: Bool { get }
  /// Whether a job is running for most of every frame, so that q means "leave" rather than "cancel".
  var isAlwaysWorking: Bool { get }

  /// Prepares the copy for a change that reports its progress here.
  mutating func beginJob(_ progress: JobProgress)
  /// Does anything that would otherwise stall the next frame.
  mutating func endJob()
  /// Stops whatever would start the canceled job again.
  mutating func jobWasCanceled()
}

extension BackgroundScreen {
  /// Returns a changed copy, and what `change` returned.
  func changed<Output>(by change: (inout any Screen) -> Output, progress: JobProgress) -> (
    screen: any Screen, output: Output
  ) {
    var copy = self
    copy.beginJob(progress)
    var screen: any Screen = copy
    let output = change(&screen)
    guard var result = screen as? Self else { preconditionFailure("A job can't replace its screen.") }
    result.endJob()
    return (result, output)
  }
}
