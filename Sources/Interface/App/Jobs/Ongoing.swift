/// A value that a job keeps improving, such as a hunt or a sweep, and as much of it as is ready.
struct Ongoing<Value: Sendable>: Sendable {
  private(set) var value: Value
  private var job: Job<Value>?

  /// - Parameter advance: Does some more of the work, and returns whether any is left.
  init(_ start: Value, advance: @escaping @Sendable (inout Value, JobProgress) -> Bool) {
    value = start
    job = Job(publishing: { progress, publish in
      var value: Value = start
      while !progress.isCanceled, advance(&value, progress) { publish(value) }
      return value
    })
  }

  var isRunning: Bool { job != nil }

  mutating func poll(waiting timeout: Duration) {
    let finished: Value? = job?.output(within: timeout)
    value = finished ?? job?.partialOutput ?? value
    // Another copy of the screen may have stopped it.
    if finished != nil || job?.progress.isCanceled == true { job = nil }
  }

  /// Cancels the job, and lets `finish` tidy up what's there.
  mutating func stop(then finish: (inout Value) -> Void) {
    poll(waiting: .zero)
    job.take()?.progress.cancel()
    finish(&value)
  }
}
