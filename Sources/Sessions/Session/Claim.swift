import Checkers
import Engine

/// What a learner says of a run, and the program can judge. It changes nothing in the run.
package enum Claim: Hashable, Sendable {
  /// How two events stand to each other.
  case label(EventLabel)
  /// In which order the clients' operations took effect.
  case order(GivenOrder)
  /// A line through the run, with one place for each node.
  case snapshot(GlobalSnapshot)
  /// Something in the learner's own words. The program only counts them.
  case note(String)

  /// The words with which the claims begin.
  package static let verbs = ["label", "order", "snapshot", "note"]
  package var verb: String {
    switch self {
    case .label: "label"
    case .order: "order"
    case .snapshot: "snapshot"
    case .note: "note"
    }
  }

  /// Parses a claim with its verb, such as `label n1 3 n2 5 before`.
  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    switch reader.take(anyOf: Self.verbs) {
    case "label": self = .label(try EventLabel(&reader))
    case "order": self = .order(try GivenOrder(&reader))
    case "snapshot": self = .snapshot(try GlobalSnapshot(&reader))
    case "note":
      guard reader.peek?.kind == .quoted, let token = reader.take() else {
        throw reader.unexpected("a quoted string")
      }
      self = .note(token.text)
    default: throw reader.unexpected("label, order, snapshot or note", among: Self.verbs)
    }
  }
  package var text: String {
    switch self {
    case .label(let label): "\(verb) \(label.text)"
    case .order(let order): "\(verb) \(order.text)"
    case .snapshot(let snapshot): "\(verb) \(snapshot.text)"
    case .note(let words): "\(verb) \(quotedText(words))"
    }
  }
  /// The table of conditions that has a row for each such claim.
  package var table: String { verb + "s" }
  /// The events that it names.
  package var events: [EventName] {
    switch self {
    case .label(let label): [label.first, label.second]
    case .order, .note: []
    case .snapshot(let snapshot): snapshot.events
    }
  }

  /// The claim with its verdict; nil while something that it names has not happened.
  package func judged(in world: any World) -> JudgedClaim? {
    switch self {
    case .note: return JudgedClaim(self, isRight: true)
    case .label(let label):
      return label.truth(in: world).map { JudgedClaim(self, isRight: $0 == label.order) }
    case .order(let order):
      let flaw = OrderJudge(world).flaw(of: order)
      if case .unknown = flaw { return nil }
      return JudgedClaim(self, isRight: flaw == nil)
    case .snapshot(let snapshot):
      return snapshot.content(in: world).map { content in
        JudgedClaim(
          self, isRight: content.isConsistent,
          measured: [
            .int(content.total), .int(content.held), .int(content.moving), .time(content.span),
          ])
      }
    }
  }
}

/// A claim of the learner with its verdict.
package struct JudgedClaim: Equatable, Sendable {
  package let claim: Claim
  package let isRight: Bool
  /// What was measured in the run for the row of the claim.
  private let measured: [Value]
  package init(_ claim: Claim, isRight: Bool, measured: [Value] = []) {
    self.claim = claim
    self.isRight = isRight
    self.measured = measured
  }

  /// What the claim is about. Of several claims about one thing, the last one counts.
  package var subject: String {
    switch claim {
    // The two events ordered by names and numbers, so that equal pairs have equal texts.
    case .label(let label):
      [label.first, label.second].sorted { ($0.node, $0.number) < ($1.node, $1.number) }.map(\.text)
        .joined(separator: " ")
    case .order(let order): order.text
    case .snapshot(let snapshot): snapshot.text
    case .note: claim.verb
    }
  }
  /// Its row in the table of such claims, in the order of the table's fields.
  package var row: [Value] {
    switch claim {
    case .label(let label): [.bool(isRight), .text(label.order.rawValue), .text(subject)]
    case .order(.order): [.bool(isRight), .text("possible"), .text(subject)]
    case .order(.impossible): [.bool(isRight), .text("impossible"), .text(subject)]
    case .snapshot: [.bool(isRight)] + measured
    case .note(let words): [.int(words.split(separator: " ").count)]
    }
  }
}
