import Drawing
import Engine
import Sessions
import TUI
import Wording

/// Why something is as it is, and where that came about.
struct WhyAnswer: Equatable, Sendable {
  enum Place: Equatable, Sendable { case record(Int), instant(Instant) }
  var sentence: String
  var place: Place?
}

/// What was asked last with `y`.
struct Inquiry: Sendable {
  /// Where Enter goes.
  var answer: WhyAnswer?
  /// The record that Enter went to, which `y` asks about next.
  var record: Int?
}

extension Play {
  /// Says why what is under the cursor is as it is.
  mutating func askWhy() {
    isPlaying = false
    let answer =
      inquiry.record.map { why(world.traceEvent($0)) } ?? panels[focus]?.why(in: self) ?? whySelected
    give(answer)
  }
  mutating func give(_ answer: WhyAnswer) {
    inquiry.answer = answer
    say(answer.sentence, hint: answer.place == nil ? nil : StatusHint.goesThere)
  }

  /// What another key than Enter and `y` ends.
  mutating func forgetWhy(for action: Action?) {
    switch action {
    case .why, .confirm, .enter: return
    default: break
    }
    inquiry = Inquiry()
  }

  /// Goes to the event of the answer that was just given. False where there is none.
  mutating func goToWhy() -> Bool {
    guard let place = inquiry.answer?.place else { return false }
    inquiry.answer = nil
    go(to: place)
    guard case .record(let index) = place, index < world.traceCount else {
      say(lastEvent, hint: StatusHint.goesBack)
      return true
    }
    inquiry.record = index
    let line = world.traceLine(index)
    say("\(clock(localTime(line.time))) s, \(line.sentence)", hint: StatusHint.asksOn)
    return true
  }
  mutating func go(to place: WhyAnswer.Place) {
    isPlaying = false
    switch place {
    case .record(let index): session.seek(toRecord: index)
    case .instant(let instant): session.seek(to: instant)
    }
    followPanels()
  }

  /// The last change of a value, looked for as long as somebody waits.
  func lastChange(of observed: ObservedValue, in session: Session) -> Change? {
    progress.begin("Looking for the cause")
    return session.lastChange(of: observed) { progress.goesOn($0) }
  }

  private var whySelected: WhyAnswer {
    switch selection {
    case .node(let id):
      if let fog, fog != id {
        return WhyAnswer(sentence: "\(roster.name(fog)) can't see the state of \(roster.name(id)).")
      }
      return why(.node(id), of: id)
    case .link(let link): return fog == nil ? why(link) : hiddenAnswer
    case .message(let name): return fog == nil ? why(name) : hiddenAnswer
    case nil: return WhyAnswer(sentence: "First select a node (1-9), a message (m) or a link (K).")
    }
  }
  private var hiddenAnswer: WhyAnswer {
    WhyAnswer(sentence: "\(fog.map(roster.name) ?? "It") can't know that. Press V to exit.")
  }

  func why(_ subject: InspectorRow.Subject, of id: NodeID) -> WhyAnswer {
    switch subject {
    case .field(let name): why(.field(id, name), of: id)
    case .disk(let name): why(.disk(id, name), of: id)
    case .timer(let name): why(.timer(id, name), of: id)
    case .condition: why(.condition(id), of: id)
    case .lamport: why(.lamport(id), of: id)
    case .clock: whyClock(id)
    }
  }

  // MARK: A node

  private func why(_ observed: ObservedValue, of id: NodeID) -> WhyAnswer {
    guard let change = lastChange(of: observed, in: session) else {
      return WhyAnswer(sentence: "Nothing has changed \(subject(of: observed)) since the start.")
    }
    if fog != nil, let record = change.record, world.traceKind(record) == .command {
      return WhyAnswer(sentence: "\(roster.name(id)) can't know that: the cause was external.")
    }
    let time = clock(localTime(change.instant))
    // Of a node the reason first: what changed may be much.
    let sentence =
      if case .node(let was, let old) = change.old, case .node(was, let new) = change.new {
        "\(roster.name(id)) last changed at \(time) s, \(cause(change)): \(Self.names(old, new))."
      } else {
        "\(subject(of: observed)) \(Self.became(change)) at \(time) s, \(cause(change))."
      }
    return WhyAnswer(sentence: sentence, place: change.record.map { .record($0) } ?? .instant(change.instant))
  }

  private func subject(of observed: ObservedValue) -> String {
    switch observed {
    case .field(let id, let name): "\(roster.name(id))'s \(name)"
    case .disk(let id, let name): "\(name) on \(roster.name(id))'s disk"
    case .node(let id), .condition(let id): roster.name(id)
    case .lamport(let id): "\(roster.name(id))'s Lamport clock"
    case .timer(let id, let name): "\(roster.name(id))'s timer \(name)"
    case .link(let from, let to): "\(roster.name(from))>\(roster.name(to))"
    }
  }

  /// `became 3`, `was set`: how it changed, in few words.
  private static func became(_ change: Change) -> String {
    switch (change.old, change.new) {
    case (.value(let old), .value(let new)): became(old, new)
    case (.node, .node(let condition, _)): "became \(condition.rawValue)"
    case (_, .condition(let condition)): "became \(condition.rawValue)"
    case (_, .timer): "was set"
    case (_, .noTimer): "stopped"
    default: "changed"
    }
  }
  private static func became(_ old: Value?, _ new: Value?) -> String {
    let news = ValueDifference(of: new, after: old)
    return news.isEmpty ? "became empty" : "\(news.isMore ? "got" : "became") \(news.text)"
  }
  /// The fields in which two memories differ.
  private static func names(_ old: [Field], _ new: [Field]) -> String {
    let changed = new.filter { !old.contains($0) }.map { field in
      let news = ValueDifference(of: field.value, after: old.first { $0.name == field.name }?.value)
      let verb = news.isMore ? "got" : "now"
      return news.isEmpty ? "\(field.name) (now empty)" : "\(field.name) (\(verb) \(news.text))"
    }
    return changed.isEmpty ? "its memory" : changed.prefix(3).joined(separator: ", ")
  }

  private func whyClock(_ id: NodeID) -> WhyAnswer {
    let name = roster.name(id)
    if fog != nil { return WhyAnswer(sentence: "\(name) cannot know whether its clock is right.") }
    if let change = world.clockChanges(of: id).last, change.isCorrection {
      return WhyAnswer(
        sentence: "\(name) corrected its own clock at \(clock(change.instant)) s.",
        place: .instant(change.instant))
    }
    let found = lastCommand { command in
      if case .fault(.clock(id, _, _)) = command { true } else { false }
    }
    guard let found else {
      return WhyAnswer(sentence: "Nothing has changed \(name)'s clock, so it shows the true time.")
    }
    let line = world.traceLine(found)
    return WhyAnswer(
      sentence: "\(name)'s clock was set at \(clock(line.time)) s, by the command \(line.text).",
      place: .record(found))
  }

  /// The record of the last command that fits and was carried out, newest first.
  private func lastCommand(_ fits: (Command) -> Bool) -> Int? {
    for landmark in stride(from: world.landmarkCount - 1, through: 0, by: -1) {
      let index = world.landmark(landmark)
      guard let command = world.traceLine(index).command, fits(command) else { continue }
      let isRefused = index + 1 < world.traceCount && world.traceLine(index + 1).refusal != nil
      if !isRefused { return index }
    }
    return nil
  }

  // MARK: A link, a message, an event

  private func why(_ link: Direction) -> WhyAnswer {
    let name = "\(roster.name(link.from))>\(roster.name(link.to))"
    guard let change = lastChange(of: .link(from: link.from, to: link.to), in: session) else {
      return WhyAnswer(sentence: "\(name) hasn't changed since the start of the run.")
    }
    let isUsual = !world.link(from: link.from, to: link.to).isUnusual
    return WhyAnswer(
      sentence:
        "\(name) \(isUsual ? "went back to normal at" : "last changed at") \(clock(change.instant)) s, "
        + "\(cause(change)).",
      place: change.record.map { .record($0) } ?? .instant(change.instant))
  }

  private func why(_ name: MessageName) -> WhyAnswer {
    guard let flight = world.flights.first(where: { $0.name == name }) else {
      return WhyAnswer(sentence: "That message is no longer in flight.")
    }
    let what = text.print(name)
    if flight.isHeld, let hold = lastCommand({ $0 == .fault(.hold(name)) }) {
      let time = clock(world.traceLine(hold).time)
      return WhyAnswer(
        sentence: "\(what) has been held since \(time) s. Press o to release it.", place: .record(hold))
    }
    if flight.isReady {
      let set = lastCommand { $0 == .set(parameter: "scheduling", to: .text("manual")) }
      let since = set.map { " since \(clock(world.traceLine($0).time)) s" } ?? ""
      return WhyAnswer(
        sentence: "\(what) is ready, but delivery has been manual\(since). Press Enter to deliver it.",
        place: set.map { .record($0) } ?? .instant(flight.sent))
    }
    if flight.isClogged {
      let clogged = why(Direction(name.from, name.to))
      return WhyAnswer(sentence: "\(what) is waiting: \(clogged.sentence)", place: clogged.place)
    }
    if name.copy != nil, let made = lastCommand({ $0 == .fault(.duplicate(name.original)) }) {
      let time = clock(world.traceLine(made).time)
      return WhyAnswer(sentence: "\(what) was duplicated by a command at \(time) s.", place: .record(made))
    }
    guard let send = sending(of: name, from: flight.sent) else {
      return WhyAnswer(sentence: "\(what) was sent at \(clock(flight.sent)) s.", place: .instant(flight.sent))
    }
    let who = roster.name(name.from)
    return WhyAnswer(
      sentence: "\(what) was sent at \(clock(flight.sent)) s, \(handlerCause(of: send) ?? "by \(who)").",
      place: .record(send))
  }

  /// The record of a message's send at that instant.
  private func sending(of name: MessageName, from time: Instant) -> Int? {
    var index = world.firstTraceIndex(after: time - .microseconds(1))
    while index < world.traceCount {
      let event = world.traceEvent(index)
      if event.time > time { return nil }
      if event.kind == .send, event.message == name.original { return index }
      index += 1
    }
    return nil
  }

  /// How far back a send or a handler is looked for.
  private static let reach = 200_000

  func why(_ event: TraceEvent) -> WhyAnswer {
    if let fog, event.node != fog { return hiddenAnswer }
    let what = world.traceLine(event.index).sentence
    switch event.kind {
    case .send:
      guard let cause = handler(of: event.index) else { break }
      return WhyAnswer(sentence: "\(what) That happened \(causeText(cause)).", place: .record(cause))
    case .receive:
      // Its sender's reasons are no business of a node.
      guard fog == nil, let name = event.message?.original else { break }
      let first = max(0, event.index - Self.reach)
      for index in stride(from: event.index - 1, through: first, by: -1) {
        let sent = world.traceEvent(index)
        guard sent.kind == .send, sent.message == name else { continue }
        let time = clock(sent.time)
        return WhyAnswer(
          sentence: "\(what) \(roster.name(name.from)) sent it at \(time) s.", place: .record(index))
      }
    case .timer: return whyTimer(event, what)
    case .lost: return whyLost(event, what)
    default: break
    }
    return WhyAnswer(sentence: "\(what) Nothing in the run caused it: it came from outside.")
  }

  /// The event that set a timer which went off.
  private func whyTimer(_ event: TraceEvent, _ what: String) -> WhyAnswer {
    guard let node = event.node, case .timer(let name) = world.traceLine(event.index).content else {
      return WhyAnswer(sentence: what)
    }
    // Asked of the moment before it went off.
    var past = session
    past.seek(toRecord: event.index)
    _ = past.stepBack()
    guard let set = lastChange(of: .timer(node, name), in: past) else {
      return WhyAnswer(sentence: "\(what) It was set at the start.")
    }
    return WhyAnswer(
      sentence: "\(what) It was set at \(clock(localTime(set.instant))) s, \(cause(set)).",
      place: set.record.map { .record($0) } ?? .instant(set.instant))
  }

  // MARK: Words

  func cause(_ change: Change) -> String {
    change.record.map(causeText) ?? "when it thawed"
  }
  /// `when the timer promote went off`: an event as the reason of something.
  func causeText(_ index: Int) -> String {
    let line = world.traceLine(index)
    let other = line.other.map(roster.name) ?? ""
    let node = line.node.map(roster.name) ?? ""
    return switch line.kind {
    case .command: "by the command \(line.text)"
    case .timer: "when the \(line.text) fired"
    case .receive: "when \(line.words) arrived from \(other)"
    case .serve: "when \(node) requested \(line.words)"
    case .boot: "when \(node) started"
    case .send: "when it sent \(line.words) to \(other)"
    default: "when \(line.words)"
    }
  }
  private func handlerCause(of send: Int) -> String? { handler(of: send).map(causeText) }
  /// The event in whose course a node sent something.
  private func handler(of send: Int) -> Int? {
    let event = world.traceEvent(send)
    for index in stride(from: send - 1, through: max(0, send - Self.reach), by: -1) {
      let before = world.traceEvent(index)
      if before.time < event.time { return nil }
      switch before.kind {
      case .boot, .receive, .timer: if before.node == event.node { return index }
      case .serve: return index
      default: break
      }
    }
    return nil
  }
}
