import Engine
import Figures

/// What a general reports in a battle, with its reasons.
enum ByzantineDecision: Reportable {
  case lie(ByzantineGenerals.General, isRandom: Bool)
  case missOrder(relaying: ByzantineGenerals.Order?)
  case expose(NodeID)
  case decide(ByzantineGenerals.Order, by: ByzantineGenerals.General)

  var note: Note? {
    switch self {
    case .lie, .missOrder: nil
    case .expose(let traitor): "knows from the signatures that \(traitor) is a traitor"
    case .decide(let order, _): "decides to \(order.rawValue)"
    }
  }

  var telling: Telling? {
    switch self {
    case .lie(let general, let isRandom):
      Telling(
        "lied, telling \(general.lie)", repeated: isRandom ? "lied in {} battles" : nil)
    case .missOrder(let order):
      Telling(
        "got no order in time, so it relayed \(order?.rawValue ?? "nothing")",
        repeated: "got no order in time, and relayed \(order?.rawValue ?? "nothing") instead, {} times")
    case .decide(let order, let general) where !general.isCommander:
      Telling(
        "decided to \(order.rawValue), \(general.reason)",
        repeated: "made {} decisions to \(order.rawValue), \(general.reason)")
    case .decide, .expose: nil
    }
  }
}

extension ByzantineGenerals.General {
  /// What the general has told each lieutenant, such as `ann "attack" and cal nothing`.
  fileprivate var lie: Note {
    sentOrders.enumerated().reduce("") { text, sent in
      let separator =
        if sent.offset == 0 { "" } else if sent.offset == sentOrders.count - 1 { " and " } else { ", " }
      let words = sent.element.order.map { quoted([$0.rawValue]) } ?? "nothing"
      return "\(text)\(separator)\(sent.element.to) \(words)"
    }
  }

  /// Why a lieutenant decided as it did.
  fileprivate var reason: String {
    let votes = peers.map(vote)
    let attacks = votes.count { $0 == .order(.attack) }
    if activeSettings.isSigned {
      if exposedTraitor == nodes.first { return "because the commander had signed conflicting orders" }
      if attacks == 0, !votes.contains(.order(.retreat)) { return "because no signed order had arrived" }
      return votes.contains(.forged)
        ? "following the signed order and ignoring a forgery" : "following the signed order"
    }
    let silence =
      votes.contains(.missing) && attacks * 2 <= votes.count ? ", with silence counting as retreat" : ""
    return (attacks * 2 == votes.count ? "because the votes were tied" : "following the majority") + silence
  }
}
