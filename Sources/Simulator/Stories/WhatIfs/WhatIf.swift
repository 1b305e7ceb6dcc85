import Engine
import Figures
import Sessions

/// One version of an episode, and what it cost.
package struct WhatIf: Equatable, Sendable {
  package enum Kind: Equatable, Sendable {
    /// The run as it was.
    case actual
    /// Without one of the episode's moves, and its repair.
    case withoutMove
    /// Without any of them.
    case withoutAnyMove
    /// Without a fault or a setting that was left over from an earlier episode.
    case withoutEarlierMove
    case withSafeguard(Safeguard)
    case withoutDefense(Defense)
  }

  package internal(set) var kind: Kind

  /// The words that complete "What if", or the name of a safeguard.
  package internal(set) var title: String

  /// The run, to play beside the actual one.
  package let run: Run

  /// When it first differs from the actual run.
  package let divergence: Instant

  /// The name of the setting that it puts back, if that's all it does.
  var setting: String?

  /// The trace records of the moves that it leaves out or undoes, without their repairs.
  var omittedRecords: [Int] = []

  /// The episode's problems that its safeguard is meant for.
  var problems: [Problem] = []

  /// A sentence on one of the `problems` that it prevents or ends, which the costs may barely show.
  var cure: String?

  /// For a version without a fault, the first decision that came out differently at another fault's node.
  var sideEffect: String?

  /// Whether it was played to its end, and so has costs.
  var isFinished = false

  /// The cost by each of the system's indicators, with open requests followed to their end.
  package internal(set) var costs: [Cost] = []

  /// The costs as the episode's impact measures them, or nil if the run doesn't go that far.
  var costsSoFar: [Cost]?

  /// The breach that's being explained if it happens, or else the first in the episode, if there is one.
  package internal(set) var breach: Problem?

  /// Whether the breach that's being explained happens.
  var repeatsBreach = false

  /// How far it was played past its end, to see whether that breach was only postponed.
  var followUpEnd: Instant?

  /// When that breach happens, if it was only postponed.
  var laterBreachTime: Instant?

  /// The names of all the guarantees that break.
  var brokenGuarantees: [String] = []

  /// A sentence on what it costs the users, besides what the moves do.
  var price: String?

  /// Whether its settings can't be used together, so that it's no use as advice.
  var hasNewConflict = false

  var skippedMoves: SkippedMoves?

  /// If it keeps just one of several faults, when that began, and then what its story has to say.
  var soloStart: Instant?
  var solo: SoloStory?

  /// The title, with a warning if the costs may be low only because some moves couldn't be made.
  package var label: String {
    guard let count = skippedMoves?.count, count > 0 else { return title }
    return "\(title) (skips \(counted(count, "move")))"
  }

  package var safeguard: Safeguard? {
    if case .withSafeguard(let safeguard) = kind { safeguard } else { nil }
  }

  /// Returns whether it changes a setting, by adding a safeguard or removing a defense.
  func changes(_ setting: String?) -> Bool {
    guard let setting else { return false }
    let settings: [String] =
      switch kind {
      case .withSafeguard(let safeguard): safeguard.settings
      case .withoutDefense(let defense): defense.settings
      default: []
      }
    return settings.contains { $0.hasPrefix(setting + " ") }
  }
}
