import Engine

/// What has been worked out about one run, so that each sample of its story needn't start from scratch.
///
/// Whoever takes the samples owns the memo, and lends it to the code that they call. It never changes an
/// answer: without one, everything is simply worked out again.
package struct RunMemo: Sendable {
  /// It's only used by the thread that has borrowed it.
  fileprivate final class Loan: @unchecked Sendable {
    var notes: [String: any Sendable]

    init(_ notes: [String: any Sendable]) { self.notes = notes }
  }

  fileprivate static let loan: TaskLocal<Loan?> = TaskLocal(wrappedValue: nil)

  private var notes: [String: any Sendable] = [:]

  package init() {}

  /// Makes the memo available to some work.
  ///
  /// - Precondition: Every world that the work looks at is a moment of the same run as before.
  package mutating func lend<Output>(to work: () -> Output) -> Output {
    let loan = Loan(notes)
    notes = [:]
    defer { notes = loan.notes }
    return Self.loan.withValue(loan, operation: work)
  }

  /// Lets some work carry on from the notes that it left last time, or else start with blank ones.
  ///
  /// They can be from any moment of the run, including a later one, so it has to check that they apply.
  package static func consult<Notes: Sendable, Output>(
    _ topic: String, blank: Notes, _ work: (inout Notes) -> Output
  ) -> Output {
    let loan = loan.get()
    var notes = loan?.notes.removeValue(forKey: topic) as? Notes ?? blank
    let output = work(&notes)
    loan?.notes[topic] = notes
    return output
  }
}

/// A value, and the moment of a run at which it was worked out.
private struct DatedValue<Value: Sendable>: Sendable {
  let value: Value
  let time: Instant
  let eventCount: Int
  let traceCount: Int
}

extension Simulation {
  /// Returns a value that several of a story's conditions need, and works it out only once for each sample.
  ///
  /// - Parameter name: What tells it from the system's other such values. It's the caller's name by default.
  public func oncePerSample<Value: Sendable>(_ name: String = #function, _ compute: () -> Value) -> Value {
    guard let loan = RunMemo.loan.get() else { return compute() }
    if let known = loan.notes[name] as? DatedValue<Value>, known.time == now, known.eventCount == eventCount,
      known.traceCount == traceCount
    {
      return known.value
    }
    let value = compute()
    loan.notes[name] = DatedValue(value: value, time: now, eventCount: eventCount, traceCount: traceCount)
    return value
  }
}
