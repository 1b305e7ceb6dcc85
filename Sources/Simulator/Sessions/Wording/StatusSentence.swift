import Engine

/// Sentences for the status line that describe a command's effect or a node's state.
package enum StatusSentence {
  /// Describes the effect of a command that has just been applied to `world`.
  package static func describe(_ command: Command, in world: any World) -> StatusText {
    let roster = world.roster
    func name(_ id: NodeID) -> String { roster.name(id) }
    switch command {
    case .set("scheduling", .text("manual")):
      return
        "Manual delivery: \(press: .selectMessage) to select a message, then \(key: .key("g")) to deliver it."
    case .set("scheduling", _): return "Messages are delivered automatically again."
    case .set("workload", .bool(true)): return "The background traffic is running again."
    case .set("workload", _): return "The background traffic is off."
    case .set(let parameter, let value): return "\(world.labels.change(ofSetting: parameter, to: value))."
    case .call(let id, _) where world.condition(of: id) == .frozen:
      return "\(name(id)) is frozen, so the request has to wait until it thaws."
    case .call(let id, let request):
      return "\(name(id)) requests: \(request.map(\.text).joined(separator: " "))."
    case .fault(let fault):
      switch world.labels.applied(to: fault) {
      case .crash(let id, .plain):
        return "\(name(id)) is down: it lost its memory and timers, but its disk is intact."
      case .crash(let id, .wipe): return "\(name(id)) is down, and its disk is empty."
      case .crash(let id, .unsynced):
        return "\(name(id)) is down, and its last write never reached the disk."
      case .crash(let id, .torn) where world.schema.isExternal:
        return "\(name(id)) is down, and may have lost what it wrote after its last message."
      case .crash(let id, .torn): return "\(name(id)) is down, and its last write is only partly on disk."
      case .restart(let id): return "\(name(id)) restarts, knowing only what's on its disk."
      case .freeze(let id, _): return "\(name(id)) is frozen: it's alive, but not responding."
      case .thaw(let id): return "\(name(id)) resumes, unaware that any time has passed."
      case .slow(let id, 1): return "\(name(id)) is back to normal speed."
      case .slow(let id, _): return "\(name(id)) is slowed: it takes longer to handle each message and timer."
      case .fire(let id, let timer, _): return "The \(timer) timer on \(name(id)) fires now."
      case .partition(let sides): return StatusText(partitionSentence(sides, roster))
      case .isolate: return StatusText(partitionSentence(world.partitionSides, roster))
      case .cut(let links, let kind):
        return "\(kind.map { "No \($0)" } ?? "Nothing") gets through \(linksText(links, roster)) anymore."
      case .restore(let links, _) where isPartitioned(links, in: world):
        let blocked: String = links == .all ? "some links" : linksText(links, roster)
        return "The partition still blocks \(blocked); \(key: .heal.asSubject) heals it."
      case .restore(let links, _) where isLossy(links, in: world):
        return "The cut is gone, but some messages are still lost on \(linksText(links, roster))."
      case .restore(let links, let kind):
        return "\(kind.map { "Every \($0)" } ?? "Everything") gets through \(linksText(links, roster)) again."
      case .clog(let links, let duration):
        return "Messages on \(linksText(links, roster)) queue up for \(abbreviated(duration)). "
          + "\(press: .heal) to clear the clog."
      case .heal: return "The network is healed and all links are back to normal. Nodes are unchanged."
      case .link(let links, let change):
        return "From now on \(linksText(links, roster)) \(verbPhrase(for: change, plural: links == .all))."
      case .drop(let message): return "\(message.phrase(in: roster)) will never arrive."
      case .duplicate(let message): return "A copy of \(message.phrase(in: roster)) is on its way too."
      case .hold(let message): return "\(message.phrase(in: roster)) is on hold until you release it."
      case .release(let message): return "\(message.phrase(in: roster)) is released."
      case .deliver(let message): return "\(message.phrase(in: roster)) arrives now."
      case .corrupt(let message): return StatusText(corruptionSentence(message, in: world))
      case .clock(let id, let jump, let drift):
        let changes = [jump.map(clockJump), drift.map(clockRate)].compactMap(\.self)
        return "The clock of \(name(id)) \(changes.joined(separator: ", and "))."
      }
    }
  }

  private static func clockJump(_ jump: Duration) -> String {
    jump < .zero ? "jumped \(abbreviated(Duration.zero - jump)) back" : "jumped \(abbreviated(jump)) ahead"
  }

  private static func clockRate(_ driftPPM: Int) -> String {
    if driftPPM == 0 { return "now runs at the right speed" }
    return "now runs \(percentText(ppm: abs(driftPPM))) \(driftPPM < 0 ? "slow" : "fast")"
  }

  /// Returns whether a command's description is still true of a later `world`.
  ///
  /// A timed fault ends by itself, and a script or a chaos monkey can undo one too.
  ///
  /// - Parameter wasHeld: Whether it was a request from a frozen sender.
  package static func stillHolds(of command: Command, wasHeld: Bool, in world: any World) -> Bool {
    func isTrue(of links: LinkSet, _ predicate: (LinkSnapshot) -> Bool) -> Bool {
      links.directions(in: world.roster).allSatisfy { predicate(world.link(from: $0.from, to: $0.to)) }
    }
    switch command {
    case .set(let name, let value): return world.global(name).map { $0 == value } ?? true
    case .fault(.crash(let id, _)): return world.condition(of: id) == .down
    case .fault(.freeze(let id, _)): return world.condition(of: id) == .frozen
    case .fault(.restart(let id)), .fault(.thaw(let id)): return world.condition(of: id) == .up
    case .fault(.partition), .fault(.isolate): return !world.partitionSides.isEmpty
    case .fault(.heal): return world.partitionSides.isEmpty
    case .fault(.cut(let links, _)): return isTrue(of: links) { $0.isCut || !$0.cutKinds.isEmpty }
    case .fault(.clog(let links, _)): return isTrue(of: links) { $0.cloggedUntil != nil }
    case .call(let id, _): return world.condition(of: id) == .frozen || !wasHeld
    case .fault(.clock(let id, _, let drift?)): return world.node(id).driftPPM == drift
    default: return true
    }
  }

  private static func partitionSentence(_ sides: [[NodeID]], _ roster: Roster) -> String {
    "A partition separates \(sides.map(roster.list).joined(separator: " from "))."
  }

  private static func isLossy(_ links: LinkSet, in world: any World) -> Bool {
    links.directions(in: world.roster).contains { world.link(from: $0.from, to: $0.to).lossPPM > 0 }
  }

  private static func isPartitioned(_ links: LinkSet, in world: any World) -> Bool {
    switch links {
    case .one(let a, let b), .both(let a, let b): world.link(from: a, to: b).isPartitioned
    case .all: !world.partitionSides.isEmpty
    }
  }

  private static func corruptionSentence(_ name: MessageName, in world: any World) -> String {
    let subject = name.phrase(in: world.roster)
    guard let message = world.inFlightMessages.first(where: { world.labels.applied(to: $0.name) == name })
    else {
      return "\(subject) will be corrupted in transit."
    }
    return "\(subject) is corrupted. It now says \(message.labeledPayload.roundedText)."
  }

  /// Describes what a link does after a change, such as `takes 1 s, loses 30%`. Set `plural` if the subject
  /// is several links.
  package static func verbPhrase(for change: LinkChange, plural: Bool) -> String {
    let suffix = plural ? "" : "s"
    var parts: [String] = []
    if let delay = change.delay { parts.append("take\(suffix) \(delay.fullText)") }
    if let ppm = change.lossPPM { parts.append("lose\(suffix) \(percentText(ppm: ppm))") }
    if let ppm = change.duplicatePPM { parts.append("duplicate\(suffix) \(percentText(ppm: ppm))") }
    if let ppm = change.reorderPPM { parts.append("reorder\(suffix) \(percentText(ppm: ppm))") }
    return parts.isEmpty ? "behave\(suffix) differently" : parts.joined(separator: ", ")
  }

  private static func linksText(_ links: LinkSet, _ roster: Roster) -> String {
    links == .all ? "all links" : links.name(in: roster)
  }

  /// Describes a node by its condition and its first four nonempty fields.
  package static func describe(_ node: NodeSnapshot, in schema: Schema) -> String {
    let allFields = node.inspection?.fields ?? []
    var nonemptyFields = allFields.filter { !isBlank($0.value) }
    // One zero among many blanks only means that the node hasn't done anything yet.
    if allFields.count > 8, nonemptyFields.map(\.value) == [.int(0)] { nonemptyFields = [] }
    let fields = nonemptyFields.prefix(4).map(schema.labeled).map { field in
      // A long log would fill the status, and push a lesson's goal off a small screen.
      guard case .list(let items) = field.value, items.count > 8 else {
        return "\(field.name) \(abbreviated(field.value))"
      }
      return "\(field.name) (\(counted(items.count, "item")))"
    }
    let list = fields.joined(separator: ", ")
    if node.condition == .up, !fields.isEmpty { return "\(node.name): \(list)." }
    // The fields stopped changing when the node did, so a rate among them is no longer true.
    return "\(node.name) is \(node.condition.rawValue)." + (fields.isEmpty ? "" : " Before that: \(list).")
  }

  /// Returns whether a value has nothing to show. Some systems use the string `-` for a missing value.
  private static func isBlank(_ value: Value) -> Bool {
    switch value {
    case .none, .text(""), .text("-"): true
    case .list(let items): items.count <= 1 && items.allSatisfy(isBlank)
    case .table(let rows): rows.count <= 1 && rows.allSatisfy { isBlank(.list($0)) }
    default: false
    }
  }
}
