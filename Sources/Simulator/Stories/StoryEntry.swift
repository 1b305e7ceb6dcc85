import Engine
import Figures

/// One thing that happened in a run, in a sentence. A `Story` folds repeated entries into one line.
package struct StoryEntry: Equatable, Sendable {
  package enum Kind: Equatable, Sendable {
    /// A fault, a setting or a request.
    case move(Command)
    /// What became of a request that was a move.
    case response(Operation.Status)
    /// A freeze ended by itself.
    case thaw
    /// A node's decision.
    case turningPoint
    /// A background request failed.
    case traffic
    /// A concern began, or got worse. The value is its index in the run's `Concerns`.
    case problem(Int)
    /// A concern ended.
    case recovery(Int)
  }

  /// Why a node mattered, such as that `n1` `led partition 0`.
  struct Role: Equatable {
    let name: String
    let predicate: String
  }

  /// An operation's number, and how a sentence about it starts.
  struct RequestName: Equatable {
    let number: Int
    let subject: String
  }

  /// What makes a decision one that a safeguard would have prevented.
  struct Lapse: Equatable {
    let setting: String
    /// The number of the only operation that it can have harmed, if it's about one.
    let request: Int?
    /// Whether the story tells of it even if nothing breaks.
    let isTold: Bool
  }

  package internal(set) var kind: Kind
  package var time: Instant

  /// The index of the trace record that it's about, or else of the latest one at that time.
  package internal(set) var record: Int

  /// The sentence, which is empty for a recovery that goes without saying.
  package var text: String

  /// The nodes and clients that it's about, starting with the one that acted.
  package var nodes: [NodeID] = []

  /// What entries have in common if they count as repeats of each other, or nil if this one never does.
  package var topic: String?

  /// The sentence for several such entries, with `{}` for their number.
  var repeated: String?

  /// The sentence as the first of the `nodes` could tell it, or nil if that node can't know about it.
  var ownText: String?

  /// For a move, who made it.
  var actor = ""

  /// For a fault, why the nodes that it hit mattered.
  var roles: [Role] = []

  /// For a request that's a move, and for its response, which request it is.
  var request: RequestName?

  /// For a request that timed out, the cause that its sentence gives.
  var timeoutCause: TimeoutCause?

  var tally: FailureTally?
  var lapse: Lapse?

  /// For lost writes, the number of the one that it names.
  var lostWrite: Int?

  /// Whether an episode makes sense without it.
  var isDetail = false

  /// Whether it's a move that only sets the scene, as a lesson's first settings do.
  package internal(set) var isSetup = false

  /// Whether it's a move that ends a fault.
  var isRepair = false

  /// Whether it tells of a problem again, because its cause has changed.
  var isNewCause = false

  /// For a consequence, the index of the trace record that shows it.
  package internal(set) var witness: Int?

  /// For a condition, what bears out the faults that it names.
  package var citations: [Citation] = []

  /// For a condition, the witnesses that it had by the time that it was told.
  var witnesses = WitnessIndex()

  /// For a condition, when its state began, which can be well before it had a witness.
  package internal(set) var conditionStart: Instant?

  /// For a guarantee that was only found to be broken some time after it broke, when it did.
  var breachTime: Instant?

  /// The time to show. A run pauses for a broken guarantee at `time`, since that's when it's certain.
  package var date: Instant { breachTime ?? time }

  /// Whether it tells how the system coped, and so explains no harm.
  package internal(set) var isCoping = false

  /// The command of a move that does something to the system.
  var intervention: Command? { command.flatMap { isSetup || $0.isBackdrop ? nil : $0 } }

  /// For a condition, how long it had to last before it was worth telling.
  var delay = Duration.zero

  /// How many records the trace gained during the `delay`.
  var recordDelay = 0

  /// When it became part of the story. Entries are kept in this order.
  package var timeTold: Instant { time + delay }

  /// The index of the latest trace record at that moment.
  package var recordTold: Int { record + recordDelay }

  /// Returns whether the entry has happened by a moment of its run.
  package func hasHappened(in world: any World) -> Bool {
    timeTold <= world.now && recordTold < world.traceCount
  }

  /// Returns whether two entries start the same line, whose text changes as others are folded into it.
  package func isSame(as other: StoryEntry?) -> Bool {
    record == other?.record && kind == other?.kind && topic == other?.topic
  }

  package var command: Command? { if case .move(let command) = kind { command } else { nil } }

  /// Returns the entry as an audience knows it, or nil if it doesn't.
  func known(to audience: Audience) -> StoryEntry? {
    guard let node = audience.node else { return self }
    guard nodes.first == node, let ownText else { return nil }
    var entry = self
    entry.text = ownText
    // To its client, a stale read looks like any other.
    if case .problem = kind { entry.kind = .response(.ok) }
    entry.nodes = [node]
    return entry
  }
}

/// Formats a moment for a story, such as `1.42 s`. It's rounded up, so that seeking to it, or putting a
/// caption there, shows what it dates.
package func storyTimeText(_ time: Instant) -> String {
  RoundedDuration(time - Instant.zero + .microseconds(9_999), in: .seconds, places: 2).description
}

/// Returns the time that `storyTimeText` prints.
package func storyTime(of time: Instant) -> Instant {
  .zero + .milliseconds((time.microseconds + 9_999) / 10_000 * 10)
}

/// Formats the time of a line that's beside a clock. Rounding up mustn't date it later than the clock reads.
package func storyTimeText(_ time: Instant, beside now: Instant) -> String {
  guard time <= now, storyTime(of: time) > now else { return storyTimeText(time) }
  return isRoundedPast(now, time) ? "now" : eventTimeText(time) + "s"
}

package func eventTimeText(_ time: Instant, beside now: Instant) -> String {
  isRoundedPast(now, time) ? "now" : eventTimeText(time)
}

private func isRoundedPast(_ now: Instant, _ time: Instant) -> Bool {
  time <= now && (time.microseconds + 999) / 1_000 * 1_000 > now.microseconds
}

/// Formats an event's time as `timestampText` does a clock's, but rounded up, for the same reason.
package func eventTimeText(_ time: Instant) -> String { timestampText(time + .microseconds(999)) }
