import Engine
import Sessions

/// Words a fault or a change of setting in the past tense, such as "You cut off n1 and west."
package struct MoveSentence {
  /// Who made the move, as the subject of a sentence.
  let actor: String
  let roster: Roster

  package init(actor: String, roster: Roster) {
    self.actor = actor
    self.roster = roster
  }

  package func text(of command: Command, in world: any World) -> String {
    "\(actor) \(Self.predicate(of: command, in: world))."
  }

  /// Returns a move in words that follow "you", such as `cut off n1 and west`.
  ///
  /// - Parameter label: What the action bar calls a request, to use in place of the system's own words.
  package static func predicate(of command: Command, in world: any World, label: String? = nil) -> String {
    let sentence = MoveSentence(actor: "", roster: world.roster)
    switch command {
    case .fault(let fault): return sentence.predicate(for: world.labels.applied(to: fault))
    case .set(let name, let value): return sentence.predicate(forSetting: name, to: value, world.labels)
    case .call(let sender, let words):
      var request = RequestSentence(words, from: sender, in: world)
      request.label = label
      return request.predicate
    }
  }

  /// Returns one sentence for some moves and another at the same instant, or nil if that needs its own.
  func merging(_ earlier: [Command], on nodes: [NodeID], with next: Command, worded text: String) -> String? {
    guard let previous = earlier.last else { return nil }
    return switch (previous, next) {
    // The notches of a slider are one change.
    case (.set(let name, _), .set(let other, _)) where name == other: text
    // The first request stops the traffic by itself.
    case (.set(ParameterSchema.workload.name, .bool(false)), .call): text
    case (.fault(.crash(_, .plain)), .fault(.crash(let node, .plain))):
      "\(actor) crashed \(roster.list(nodes + [node]))."
    case (.fault(.crash(_, .wipe)), .fault(.crash(let node, .wipe))):
      "\(actor) crashed \(roster.list(nodes + [node])), and wiped their disks."
    case (.fault(.restart), .fault(.restart(let node))): "\(actor) restarted \(roster.list(nodes + [node]))."
    case (.fault(.cut(.one, nil)), .fault(.cut(.one, nil))):
      phrase(forLinksOf: earlier + [next]).map { "\(actor) cut \($0)." }
    case (.fault(.restore(.one, nil)), .fault(.restore(.one, nil))):
      phrase(forLinksOf: earlier + [next]).map { "\(actor) restored \($0)." }
    default: nil
    }
  }

  /// Names the one-way links of some moves, or returns nil if the last shares neither end with the others.
  private func phrase(forLinksOf moves: [Command]) -> String? {
    let links = moves.map(\.subjects).uniqued()
    guard let last = links.last, links.dropLast().contains(where: { $0[0] == last[0] || $0[1] == last[1] })
    else { return nil }
    let senders = links.map { $0[0] }.uniqued().sorted()
    let receivers = links.map { $0[1] }.uniqued().sorted()
    let subject = links.count == senders.count * receivers.count ? "the links" : counted(links.count, "link")
    return "\(subject) from \(roster.list(senders)) to \(roster.list(receivers))"
  }

  private func predicate(forSetting name: String, to value: Value, _ labels: Labels) -> String {
    switch (name, value) {
    case (ParameterSchema.workload.name, .bool(let isOn)):
      "\(isOn ? "started" : "stopped") the background traffic"
    case ("scheduling", .text("manual")): "switched to delivering messages by hand"
    case ("scheduling", _): "switched to delivering messages automatically"
    case (_, .bool(let isOn)): "turned \(isOn ? "on" : "off") \"\(labels[.setting(name)])\""
    default: "set \"\(labels[.setting(name)])\" to \(labels.text(ofSetting: value))"
    }
  }

  private func predicate(for fault: Fault) -> String {
    let name = roster.name
    return switch fault {
    case .crash(let id, .plain): "crashed \(name(id))"
    case .crash(let id, .wipe): "crashed \(name(id)), and wiped its disk"
    case .crash(let id, .unsynced): "crashed \(name(id)) before it could sync its disk"
    case .crash(let id, .torn): "crashed \(name(id)) in the middle of a disk write"
    case .restart(let id): "restarted \(name(id))"
    case .freeze(let id, let length): "froze \(name(id))" + (length.map { " for \(abbreviated($0))" } ?? "")
    case .thaw(let id): "thawed \(name(id))"
    case .slow(let id, 1): "brought \(name(id)) back to normal speed"
    case .slow(let id, let factor): "made \(name(id)) \(factor) times slower"
    case .fire(let id, let timer, _): "fired \(roster.possessive(id)) \(timer) timer early"
    case .partition(let sides): predicate(forPartition: sides)
    case .isolate(let ids): "cut off \(roster.list(ids))"
    case .cut(let links, nil): "cut \(phrase(for: links))"
    case .cut(let links, let kind?): "blocked \"\(kind)\" messages on \(phrase(for: links))"
    case .restore(let links, nil): "restored \(phrase(for: links))"
    case .restore(let links, let kind?): "unblocked \"\(kind)\" messages on \(phrase(for: links))"
    case .clog(let links, let length): "stalled \(phrase(for: links)) for \(abbreviated(length))"
    case .heal: "healed the network"
    case .link(let links, let change):
      "made \(phrase(forChanged: links)) "
        + StatusSentence.verbPhrase(for: change, plural: true).replacing(", ", with: " and ")
        + (change.hasRates ? " of its messages" : "")
    case .drop(let message): "dropped \(message.phrase(in: roster))"
    case .duplicate(let message): "duplicated \(message.phrase(in: roster))"
    case .hold(let message): "held back \(message.phrase(in: roster))"
    case .release(let message): "released \(message.phrase(in: roster))"
    case .deliver(let message): "delivered \(message.phrase(in: roster))"
    case .corrupt(let message): "corrupted \(message.phrase(in: roster))"
    case .clock(let id, let jump, let drift): predicate(forClockOf: id, jump: jump, driftPPM: drift)
    }
  }

  private func predicate(forPartition sides: [[NodeID]]) -> String {
    let members = sides.flatMap(\.self)
    guard sides.count == 2, members.count == Set(members).count, members.count == roster.count else {
      return "split the network into " + sides.map { "(\(roster.list($0)))" }.joined(separator: " and ")
    }
    return "cut off \(roster.list(sides[0]))"
  }

  private func predicate(forClockOf id: NodeID, jump: Duration?, driftPPM: Int?) -> String {
    let clock = "\(roster.possessive(id)) clock"
    let step = jump.map {
      "set \(clock) \($0 < .zero ? "back" : "ahead") by \(abbreviated(max($0, .zero - $0)))"
    }
    let drift = driftPPM.map { ppm in
      let direction = ppm < 0 ? "slow" : "fast"
      let rate = ppm == 0 ? "at the right speed" : "\(percentText(ppm: abs(ppm))) \(direction)"
      return "made \(step == nil ? clock : "it") run \(rate)"
    }
    return [step, drift].compactMap(\.self).joined(separator: ", and ")
  }

  /// Unlike a cut, a change to all links also applies between clients and the nodes that they aren't near.
  private func phrase(forChanged links: LinkSet) -> String {
    guard case .all = links, !roster.clients.isEmpty else { return phrase(for: links) }
    return "every link (except clients' local ones)"
  }

  private func phrase(for links: LinkSet) -> String {
    switch links {
    case .one(let from, let to): "the link from \(roster.name(from)) to \(roster.name(to))"
    case .both(let first, let second): "the link between \(roster.name(first)) and \(roster.name(second))"
    case .all: "every link between nodes"
    }
  }
}

extension LinkChange {
  fileprivate var hasRates: Bool { lossPPM != nil || duplicatePPM != nil || reorderPPM != nil }
}

extension Command {
  /// The nodes and clients that the command acts on.
  package var subjects: [NodeID] {
    switch self {
    case .call(let sender, _): [sender]
    case .set: []
    case .fault(let fault): fault.subjects
    }
  }
}

extension Fault {
  fileprivate var subjects: [NodeID] {
    switch self {
    case .crash(let id, _), .restart(let id), .freeze(let id, _), .thaw(let id), .slow(let id, _),
      .fire(let id, _, _), .clock(let id, _, _):
      [id]
    case .partition(let sides): sides.dropLast().flatMap(\.self).uniqued()
    case .isolate(let ids): ids
    case .heal: []
    case .cut(let links, _), .restore(let links, _), .clog(let links, _), .link(let links, _):
      switch links {
      case .one(let first, let second), .both(let first, let second): [first, second]
      case .all: []
      }
    case .drop(let message), .duplicate(let message), .hold(let message), .release(let message),
      .deliver(let message), .corrupt(let message):
      [message.from, message.to]
    }
  }
}
