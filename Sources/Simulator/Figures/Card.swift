import Engine

/// What a figure says about one node or client.
///
/// The views add whatever the engine knows about every node: that it's down, frozen, slow or selected, and
/// how wrong its clock is.
public struct Card: Equatable, Sendable {
  /// One row inside a card.
  public struct Line: Equatable, Sendable, ExpressibleByStringInterpolation {
    public var caption: Caption

    /// A gauge that follows the caption.
    public var gauge: Gauge?

    /// Whether a short card in a cluster drops this line first, as with a role that most nodes have.
    public var isMinor = false

    /// Whether the line may take the blank column inside each border, before it turns to a shorter wording.
    public var mayTouchBorders = false

    /// What the node's own view has instead of the caption, if that says more than the node knows.
    public var ownCaption: Caption?

    fileprivate var isHindsight = false
    private var isGaugeDecorative = false

    /// The line, marked as something that the node couldn't know. Its own view leaves it out.
    public var asHindsight: Line {
      var line = self
      line.isHindsight = true
      return line
    }

    /// The line, marked as having a gauge that only illustrates the words, so it isn't read out.
    public var withDecorativeGauge: Line {
      var line = self
      line.isGaugeDecorative = true
      return line
    }

    /// The line in words. A bar only illustrates a caption that has its own number, such as `2 behind`.
    fileprivate var text: String {
      let words = caption.spokenText
      if isGaugeDecorative { return words }
      let hasNumber = words.split(separator: " ").contains { $0.first?.isNumber == true }
      if case .bar? = gauge, hasNumber { return words }
      return [words, gauge?.text ?? ""].filter { !$0.isEmpty }.joined(separator: " ")
    }

    public init(_ caption: Caption, gauge: Gauge? = nil) {
      self.caption = caption
      self.gauge = gauge
    }

    public init(_ text: String, or shorter: String? = nil, state: State = .normal, gauge: Gauge? = nil) {
      let caption = shorter.map { Caption(text, or: $0, state: state) } ?? Caption(text, state: state)
      self.init(caption, gauge: gauge)
    }

    public init(stringLiteral text: String) { self.init(Caption(text)) }
  }

  public let node: NodeID

  /// A short label in the top right corner, such as `term 3`.
  public var tag: Caption?

  /// The rows, most important first. A small card shows only the first few.
  public var lines: [Line]

  /// The color of the border.
  public var state: State

  /// The timer that's about to decide something, which goes on the bottom border.
  public var countdown: Countdown?

  public init(
    _ node: NodeID, tag: Caption? = nil, _ lines: [Line] = [], state: State = .normal,
    countdown: Countdown? = nil
  ) {
    self.countdown = countdown
    self.node = node
    self.tag = tag
    self.lines = lines
    self.state = state
  }

  /// Returns the card without its hindsight if it belongs to `viewpoint`, and otherwise a blank one.
  public func seen(by viewpoint: NodeID) -> Card {
    guard node == viewpoint else { return Card(node) }
    var card = self
    card.lines.removeAll(where: \.isHindsight)
    for (index, line) in card.lines.enumerated() {
      card.lines[index].caption = (line.ownCaption ?? line.caption).withoutHue
      card.lines[index].ownCaption = nil
    }
    card.countdown?.hideTrueTime()
    return card
  }

  /// Returns the card's content as a sentence, or nil if it's blank. As on the stage, a crash replaces it.
  ///
  /// - Parameter subject: What the card is about, if that's more than its own node.
  public func sentence(in world: any NodeSource, about subject: String? = nil) -> String? {
    let timer = countdown.map { "\($0.line.text) left" }
    let parts = (lines.map(\.text) + [timer ?? "", tag?.text ?? ""]).filter { !$0.isEmpty }
    guard !parts.isEmpty else { return nil }
    let content = world.condition(of: node) == .down ? "crashed" : parts.joined(separator: ", ")
    return "\(subject ?? world.roster.name(node)): \(content)."
  }
}

/// A quantity with a shape.
public enum Gauge: Equatable, Sendable {
  /// A bar that's filled to a fraction from 0 to 1, such as the time left on a timer.
  case bar(Double, State)
  /// One slot for each of a few things, such as votes or threads.
  case slots(used: Int, of: Int, State)
  /// One mark for each of a few things that differ, such as recent requests, and the same in words.
  case marks([Mark], text: String)

  var text: String {
    switch self {
    case .bar(let fraction, _): Percentage(fraction: fraction).description
    case .slots(let used, let total, _): "\(used) of \(total)"
    case .marks(_, let text): text
    }
  }
}
