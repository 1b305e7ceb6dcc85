/// A message for the learner that knows which of its words are `Advice`, so nobody has to read it back.
///
/// ```swift
/// let status: StatusText = "Not yet. \(press: .play) to run, or \(key: .undo) to undo."
/// status.onScreen       // Not yet. Press Space to run, or z to undo.
/// status.inPlainMode    // Not yet. Type play to run, or undo to undo.
/// status.withoutAdvice  // Not yet.
/// ```
public struct StatusText: Equatable, Sendable {
  private struct Mention: Equatable {
    let advice: Advice
    /// Where it is in `onScreen`, in bytes, including any verb.
    var range: Range<Int>
    let hasVerb: Bool
    let startsSentence: Bool
  }

  public private(set) var onScreen: String
  private var mentions: [Mention] = []

  /// Creates a message that advises nothing, whatever its words are.
  public init(_ text: String) { onScreen = text }

  public var isEmpty: Bool { onScreen.isEmpty }

  public var inPlainMode: String {
    var text = ""
    var end = 0
    var lastVerb: String?
    for mention in mentions {
      let verb = mention.advice.command == nil ? "press" : "type"
      text += part(end..<mention.range.lowerBound)
      if mention.hasVerb || verb != lastVerb {
        text += (mention.startsSentence ? verb.capitalizedFirst : verb) + " "
      }
      text += mention.advice.command ?? mention.advice.key
      end = mention.range.upperBound
      lastVerb = verb
    }
    return text + part(end..<onScreen.utf8.count)
  }

  /// Whatever comes before the first sentence of advice, for a viewer who has no keys to press.
  public var withoutAdvice: String {
    mentions.first(where: \.startsSentence).map { part(0..<max(0, $0.range.lowerBound - 1)) } ?? onScreen
  }

  /// The keys that it names, each with all of the text that comes before it on the screen.
  public var keys: [(name: String, after: String)] {
    mentions.map { ($0.advice.key, part(0..<$0.range.upperBound - $0.advice.key.utf8.count)) }
  }

  public static func + (first: StatusText, second: StatusText) -> StatusText {
    var joined = first
    joined.append(second)
    return joined
  }

  private mutating func append(_ other: StatusText) {
    let offset = onScreen.utf8.count
    onScreen += other.onScreen
    for var mention in other.mentions {
      mention.range = mention.range.lowerBound + offset..<mention.range.upperBound + offset
      mentions.append(mention)
    }
  }

  private mutating func append(_ advice: Advice, hasVerb: Bool, startsSentence: Bool) {
    let start = onScreen.utf8.count
    if hasVerb { onScreen += startsSentence ? "Press " : "press " }
    onScreen += advice.key
    mentions.append(
      Mention(
        advice: advice, range: start..<onScreen.utf8.count, hasVerb: hasVerb, startsSentence: startsSentence))
  }

  private func part(_ bytes: Range<Int>) -> String {
    String(decoding: onScreen.utf8.dropFirst(bytes.lowerBound).prefix(bytes.count), as: UTF8.self)
  }
}

extension StatusText: ExpressibleByStringInterpolation {
  public struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var text: StatusText = StatusText("")
    private var isInSentence: Bool = false

    public init(literalCapacity: Int, interpolationCount: Int) {}

    public mutating func appendLiteral(_ literal: String) {
      text.onScreen += literal
      isInSentence = literal.last { $0 != " " }.map { !".?!".contains($0) } ?? false
    }

    public mutating func appendInterpolation(_ value: some CustomStringConvertible) {
      text.onScreen += value.description
    }

    public mutating func appendInterpolation(_ other: StatusText) { text.append(other) }

    /// Adds `press z`, with a capital unless the words just before it leave a sentence open.
    public mutating func appendInterpolation(press advice: Advice) {
      text.append(advice, hasVerb: true, startsSentence: !isInSentence)
    }

    /// Adds just `z`, for an alternative that shares an earlier verb.
    public mutating func appendInterpolation(key advice: Advice) {
      text.append(advice, hasVerb: false, startsSentence: false)
    }
  }

  public init(stringLiteral text: String) { self.init(text) }
  public init(stringInterpolation: StringInterpolation) { self = stringInterpolation.text }
}

extension DefaultStringInterpolation {
  @available(*, deprecated, message: "A String loses the advice. Use a StatusText, or choose a wording.")
  public mutating func appendInterpolation(_ text: StatusText) { appendLiteral(text.onScreen) }
}
