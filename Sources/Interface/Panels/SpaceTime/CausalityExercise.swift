import Engine
import Lessons
import Sessions
import Stage

/// An exercise in which the learner picks two events, A and B, and says whether A happened before B, after B,
/// or concurrently with it. If the lesson lists pairs of events, it does the picking, and each pair can be
/// answered only once.
struct CausalityExercise: Sendable {
  /// At most two events: A, then B.
  private(set) var picks: [TraceEvent] = []
  /// Whether the learner has answered correctly, in which case the next pick starts over.
  private var isSolved = false

  var awaitsAnswer: Bool { picks.count == 2 && !isSolved }

  /// Returns the lesson's pairs that haven't been answered, in the order to ask them. It's empty unless the
  /// page's goal is open.
  private static func openPairs(in context: ViewContext) -> [[EventName]] {
    guard let lesson = context.lesson, isQuiz(in: context) else { return [] }
    let state = lesson.learnerState
    return lesson.pairsToAsk.filter { pair in
      !state.claims.contains { Set($0.claim.events) == Set(pair) }
    }
  }

  /// Returns whether the lesson is picking the events.
  static func isQuiz(in context: ViewContext) -> Bool {
    context.lesson.map { $0.taskState == .open && !$0.layout.pairs.isEmpty } ?? false
  }

  /// Returns the two events that the lesson is asking about, or nil while the last answer is on display.
  func question(in context: ViewContext) -> [TraceEvent]? {
    guard let next = Self.openPairs(in: context).first, picks.isEmpty || arePicksOpen(in: context) else {
      return nil
    }
    return next.compactMap(context.world.event)
  }

  private func arePicksOpen(in context: ViewContext) -> Bool {
    let names = Set(picks.compactMap { context.world.name(of: $0) })
    return Self.openPairs(in: context).contains { Set($0) == names }
  }

  /// Makes the lesson's question the picks, if it's asking one.
  mutating func pickQuestion(in context: ViewContext) {
    picks = question(in: context) ?? picks
  }

  /// Puts away the last answer, and states the lesson's next question.
  mutating func askNext(in context: ViewContext) -> Intent {
    picks = []
    guard let pair = Self.openPairs(in: context).first else {
      return .showMessage("You've answered every pair. \(press: .startOver) to start over.")
    }
    return .showMessage("Is A (\(pair[0].text)) before B (\(pair[1].text)), after it, or concurrent with it?")
  }

  /// Picks an event, or unpicks it if it's already A.
  mutating func pick(_ event: TraceEvent, in world: any WorldView) -> Intent {
    if isSolved || picks.count == 2 || picks.contains(where: { world.eventIfStillInTrace($0) == nil }) {
      picks = []
    }
    isSolved = false
    if picks.contains(event) {
      picks = []
      return .showMessage("Event unpicked.")
    }
    picks.append(event)
    return .showMessage(
      picks.count == 1
        ? "That's A. Pick B with the arrows and Enter, then say which came first."
        : "Is A before B, after B, or are they concurrent? 1 before, 2 after, 3 concurrent.")
  }

  /// Picks the two events that a `label` command names. Returns an error message if that isn't possible.
  mutating func pick(_ label: EventLabel, in context: ViewContext) -> StatusText? {
    let names = [label.first, label.second]
    for name in names {
      guard let node = context.roster.id(named: name.node) else {
        return StatusText(
          unknownNameMessage("No node or client is named", name.node, among: context.roster.names))
      }
      guard context.audience.canSee(node) else {
        return "\(name.node) is hidden in this node's view. \(press: .key("v")) to switch."
      }
    }
    guard label.first != label.second else { return "Name two different events." }
    var events: [TraceEvent] = []
    for name in names {
      guard let event = context.world.event(name) else {
        return "\(name.node) has no event \(name.number) yet."
      }
      events.append(event)
    }
    guard !Self.isQuiz(in: context) || Self.openPairs(in: context).contains(where: { Set($0) == Set(names) })
    else {
      let next = Self.openPairs(in: context).first.map { " Try \($0[0].text) and \($0[1].text)." }
      return "That isn't one of the page's open questions.\(next ?? "")"
    }
    picks = events
    return nil
  }

  /// Checks how the learner has ordered the picks, and explains the true order.
  mutating func answer(_ order: CausalOrder, stamps: TimestampKind, in context: ViewContext) -> [Intent] {
    let world = context.world
    let picks = picks.compactMap(world.eventIfStillInTrace)
    guard picks.count == 2 else {
      return [.showMessage("Pick two events first with Enter, or name them: label n1 3 n2 5 before.")]
    }
    let isQuiz = Self.isQuiz(in: context)
    guard !isQuiz || arePicksOpen(in: context) else { return [askNext(in: context)] }
    let causality = Causality(world, from: picks[0].index, to: picks[1].index)
    let actualOrder = causality.order(picks[0].index, picks[1].index)
    isSolved = order == actualOrder
    var intents: [Intent] = []
    if let first = world.name(of: picks[0]), let second = world.name(of: picks[1]) {
      intents.append(.record(.label(EventLabel(first, second, order))))
    }
    let reason = reason(for: actualOrder, picks, causality, stamps: stamps, in: context)
    if isQuiz { return intents + [.showMessage("\(isSolved ? "Right" : "No"): \(reason)")] }
    guard isSolved else { return intents + [.showMessage("No: \(reason)", hint: StatusHint.labelAgain)] }
    return intents + [.showMessage("Right: \(reason)")]
  }

  private func reason(
    for order: CausalOrder, _ picks: [TraceEvent], _ causality: Causality, stamps: TimestampKind,
    in context: ViewContext
  ) -> String {
    guard order != .concurrent else {
      let a = picks[0].lamport
      let b = picks[1].lamport
      let isMisleading = a != b && stamps == .lamport && picks.allSatisfy(\.ticksLogicalClock)
      let caveat = isMisleading ? ", although \(a) \(a < b ? "<" : ">") \(b) in Lamport time" : ""
      return "A and B are concurrent: no chain of messages leads from one to the other\(caveat)."
    }
    let first = order == .before ? picks[0] : picks[1]
    let second = order == .before ? picks[1] : picks[0]
    let conclusion = order == .before ? "A is before B" : "A is after B"
    let chain = causality.chain(from: first.index, to: second.index) ?? []
    guard !chain.isEmpty else {
      let node = first.node.map(context.roster.name) ?? "it"
      return "\(conclusion): both happened on \(node), one after the other."
    }
    let messages = chain.prefix(3).map(context.commandText.print).joined(separator: ", then ")
    let more = chain.count > 3 ? " and \(chain.count - 3) more" : ""
    let from = order == .before ? "A" : "B"
    let to = order == .before ? "B" : "A"
    let verb = inflected("carries", plural: "carry", for: chain.count)
    return "\(conclusion): \(messages)\(more) \(verb) news of \(from) to \(to)."
  }
}
