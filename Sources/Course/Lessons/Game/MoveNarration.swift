import Engine
import Figures
import Sessions

extension Command {
  /// Returns the label of the button that sends this request, or nil if it doesn't have one.
  ///
  /// - Parameter activity: A lesson's rules, or nil in free play.
  package func requestLabel(in world: any World, activity: Activity?) -> String? {
    guard case .call(_, let words) = self else { return nil }
    if let activity { return activity.label(of: self) }
    return world.playground.requests.lazy.compactMap { $0.label(of: words, in: world.roster) }.first
  }

  /// Returns what the learner did, in words that follow "you", such as `cut off n3 and shop`.
  ///
  /// - Parameter activity: The rules that the move was made under, whose offers may have a name for it.
  package func narration(in world: any World, activity: Activity?) -> String {
    let labels = world.labels
    switch self {
    case .set(let name, let value): return "set \(labels[.setting(name)]) to \(labels.text(ofSetting: value))"
    case .fault(let fault): return labels.applied(to: fault).narration(in: world.roster)
    case .call(let id, let words):
      let name = world.roster.name(id)
      let request =
        requestLabel(in: world, activity: activity).map { "chose \"\($0.replacing("\"", with: "'"))\"" }
        ?? "requested \"\(words.map(\.text).joined(separator: " "))\""
      return name == "you" ? request : "\(request) for \(name)"
    }
  }
}

extension Fault {
  fileprivate func narration(in roster: Roster) -> String {
    switch self {
    case .crash(let id, .wipe): "crashed \(roster.name(id)) and wiped its disk"
    case .crash(let id, _): "crashed \(roster.name(id))"
    case .restart(let id): "restarted \(roster.name(id))"
    case .freeze(let id, _): "froze \(roster.name(id))"
    case .thaw(let id): "thawed \(roster.name(id))"
    case .slow(let id, 1): "returned \(roster.name(id)) to normal speed"
    case .slow(let id, _): "slowed \(roster.name(id)) down"
    case .fire(let id, let timer, _): "fired \(roster.possessive(id)) \(timer) timer"
    case .partition(let sides) where sides.count == 2 && sides.joined().count == roster.count:
      "cut off \(roster.list(sides[sides[1].count < sides[0].count ? 1 : 0]))"
    case .partition(let sides): "separated \(sides.map(roster.list).joined(separator: " from "))"
    case .isolate(let ids): "cut off \(roster.list(ids))"
    case .cut(let links, let kind?): "blocked \"\(kind)\" on \(links.name(in: roster))"
    case .cut(let links, nil): "cut \(links.name(in: roster))"
    case .restore(let links, _): "restored \(links.name(in: roster))"
    case .clog(let links, _): "stalled \(links.name(in: roster))"
    case .link(let links, let change):
      "made \(links.name(in: roster)) \(StatusSentence.verbPhrase(for: change, plural: true))"
    case .heal: "healed the network"
    case .drop(let message): "dropped \(message.phrase(in: roster))"
    case .duplicate(let message): "duplicated \(message.phrase(in: roster))"
    case .hold(let message): "held \(message.phrase(in: roster))"
    case .release(let message): "released \(message.phrase(in: roster))"
    case .deliver(let message): "delivered \(message.phrase(in: roster))"
    case .corrupt(let message): "corrupted \(message.phrase(in: roster))"
    case .clock(let id, let jump?, _): "set \(roster.possessive(id)) clock \(jump.jumpText)"
    case .clock(let id, nil, _): "changed the speed of \(roster.possessive(id)) clock"
    }
  }
}

extension Duration {
  /// The duration as a clock's jump, such as `2 s back`.
  var jumpText: String { self > .zero ? "\(abbreviated(self)) ahead" : "\(abbreviated(.zero - self)) back" }
}
