/// Stops simulations whose result nobody is waiting for anymore.
///
/// Almost any action can replay a run, so the signal belongs to the work as a whole, instead of being passed
/// to every method. A canceled simulation stops short of its target, so its result must be discarded.
package enum Cancellation {
  /// The most events that a simulation executes between two checks.
  static let checkInterval = 8_192
  /// Simulations shorter than this always finish, so a loop that calls them still makes progress.
  private static let minSteps = 500

  private static let signal = TaskLocal<(@Sendable () -> Bool)?>(wrappedValue: nil)

  package static var isRequested: Bool { signal.get()?() == true }

  /// Runs `work`, and cuts its simulations short once `isCanceled` returns true.
  package static func run<Output>(until isCanceled: @escaping @Sendable () -> Bool, _ work: () -> Output)
    -> Output
  {
    signal.withValue(isCanceled, operation: work)
  }

  /// Returns whether to stop a simulation that has been through this many events and commands.
  static func interrupts(after stepCount: Int) -> Bool { stepCount >= minSteps && isRequested }
}
