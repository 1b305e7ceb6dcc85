import Engine
import Figures

extension MessageFate {
  /// A few words for beside the message's arrow, or nil if nothing happened to it.
  package var label: String? {
    switch kind {
    case .lost(.random): "lost by the network"
    case .lost(.cut), .lost(.messageKindCut): "lost on a cut link"
    case .lost(.partition): "lost in the partition"
    case .lost(.receiverDown): "lost: the receiver was down"
    case .lost(.receiverCrashed): "lost when the receiver crashed"
    case .lost(.dropped): "dropped"
    case .lost(.corrupted): "discarded as corrupt"
    case .waiting(.frozenReceiver), .delayed(.frozenReceiver): "held by a frozen receiver"
    case .waiting(.busyReceiver), .waiting(.manualDelivery): "waiting to be handled"
    case .waiting(.hold), .delayed(.hold): "held"
    case .waiting(.clog), .delayed(.clog): "stuck on a clogged link"
    case .inTransit, .waiting(.slowLink): "on its way"
    case .altered: "corrupted"
    case .duplicated: "a duplicate"
    case .delayed(.slowLink): "on a slow link"
    case .delayed(.busyReceiver), .delayed(.manualDelivery), .delivered: nil
    }
  }

  /// Returns what stopped the message and when that began, in words that follow "was" or "is". It's nil if
  /// nothing did.
  func explanation(to receiver: String) -> String? {
    let time = move.map { storyTimeText($0.time) }
    switch (kind, time) {
    case (.lost(.partition), let time?): return "lost in the partition that began at \(time)"
    case (.lost(.cut), let time?), (.lost(.messageKindCut), let time?):
      return "lost on a link that was cut at \(time)"
    case (.lost(.receiverDown), let time?): return "lost because \(receiver) had been down since \(time)"
    case (.lost(.receiverCrashed), let time?):
      return "erased from \(receiver)'s queue by its crash at \(time)"
    case (.lost(.random), let time?): return "lost on a link that was made lossy at \(time)"
    case (.lost(.dropped), let time?): return "dropped by the move at \(time)"
    case (.lost(.corrupted), let time?): return "corrupted by the move at \(time), and discarded"
    case (.lost, _): return label
    case (.waiting(let holdup), _), (.delayed(let holdup), _):
      return Self.explanation(of: holdup, since: time, at: receiver)
    case (.inTransit, _), (.altered, _), (.duplicated, _), (.delivered, _): return nil
    }
  }

  private static func explanation(of holdup: Holdup, since time: String?, at receiver: String) -> String {
    let when = time.map { " at \($0)" } ?? ""
    return switch holdup {
    case .frozenReceiver: "held by \(receiver), which froze\(when)"
    case .busyReceiver: "queued at \(receiver)" + (time == nil ? "" : ", which was slowed down\(when)")
    case .hold: "held back by the move\(when)"
    case .clog: "stuck on a link that stalled\(when)"
    case .slowLink: "on a link that was slowed down\(when)"
    case .manualDelivery: "waiting to be delivered by hand"
    }
  }
}
