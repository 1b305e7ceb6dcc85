/// A search that fills in a table of harms, a piece at a time: one hunt, or several side by side.
package protocol HarmSearch: Sendable {
  var table: HuntTable { get }
  var isFinished: Bool { get }
  var runCount: Int { get }
  /// How much of the budget is spent, from 0 to 1.
  var progress: Double { get }

  mutating func advance(jobs: Int?, while shouldContinue: @escaping @Sendable () -> Bool)

  /// Ends the search early, and keeps what it has.
  mutating func stop()
}
