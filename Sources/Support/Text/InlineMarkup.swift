/// Splits a paragraph of Markdown into its spans. The content of bold text or a link is left as it's
/// written, so split that in turn if it may have markup of its own.
public struct InlineMarkup: Sequence, IteratorProtocol {
  /// Each has `**bold**` and `` `code` ``.
  public enum Dialect: Sendable {
    /// Adds `<kbd>key</kbd>`.
    case screen
    /// Adds keys, and `{live values}`.
    case lesson
    /// Adds `[links](target)`, escapes with a backslash, and code between several backticks.
    case manual
  }

  public enum Kind: Equatable, Sendable {
    case plain, bold, code, key, live
    case link(target: Substring)
    /// An opening marker that nothing closes. Its text is that marker.
    case unclosed
  }

  public struct Span: Sendable {
    public let kind: Kind
    /// What's between the markers. Its indices are those of the whole paragraph.
    public let text: Substring
  }

  private let dialect: Dialect
  /// Every marker is ASCII, so it's enough to look at bytes.
  private var rest: Substring.UTF8View

  public init(_ paragraph: Substring, as dialect: Dialect) {
    self.dialect = dialect
    rest = paragraph.utf8
  }

  public mutating func next() -> Span? {
    guard !rest.isEmpty else { return nil }
    if dialect == .manual, let link = takeLink() { return link }
    guard let (opening, closing, kind) = markers(at: rest) else { return takePlainText() }
    if let text = Self.take(from: opening, to: closing, in: &rest) { return Span(kind: kind, text: text) }
    defer { rest = rest.dropFirst(opening.utf8.count) }
    return Span(kind: .unclosed, text: Substring(rest.prefix(opening.utf8.count)))
  }

  private func markers(at text: Substring.UTF8View) -> (opening: String, closing: String, kind: Kind)? {
    switch text.first {
    case UInt8(ascii: "`"):
      let count = dialect == .manual ? text.prefix { $0 == UInt8(ascii: "`") }.count : 1
      return (String(repeating: "`", count: count), String(repeating: "`", count: count), .code)
    case UInt8(ascii: "*") where text.starts(with: "**".utf8): return ("**", "**", .bold)
    case UInt8(ascii: "<") where dialect != .manual && text.starts(with: "<kbd>".utf8):
      return ("<kbd>", "</kbd>", .key)
    case UInt8(ascii: "{") where dialect == .lesson: return ("{", "}", .live)
    default: return nil
    }
  }

  private mutating func takeLink() -> Span? {
    var after = rest
    guard let text = Self.take(from: "[", to: "]", in: &after),
      let target = Self.take(from: "(", to: ")", in: &after)
    else { return nil }
    rest = after
    return Span(kind: .link(target: target), text: text)
  }

  private mutating func takePlainText() -> Span {
    if dialect == .manual, rest.first == UInt8(ascii: "\\"), let next = Substring(rest.dropFirst()).first,
      next.isPunctuation || next.isSymbol
    {
      rest = rest.dropFirst()
    }
    let end =
      rest.indices.dropFirst().first { index in
        switch rest[index] {
        case UInt8(ascii: "["), UInt8(ascii: "\\"): dialect == .manual
        case UInt8(ascii: "`"), UInt8(ascii: "*"), UInt8(ascii: "<"), UInt8(ascii: "{"):
          markers(at: rest[index...]) != nil
        default: false
        }
      } ?? rest.endIndex
    defer { rest = rest[end...] }
    return Span(kind: .plain, text: Substring(rest[..<end]))
  }

  /// If the text starts with something between two markers, removes all that and returns the inside.
  private static func take(from opening: String, to closing: String, in text: inout Substring.UTF8View)
    -> Substring?
  {
    guard text.starts(with: opening.utf8) else { return nil }
    let inside = text.dropFirst(opening.utf8.count)
    guard let end = inside.indices.first(where: { inside[$0...].starts(with: closing.utf8) }) else {
      return nil
    }
    text = inside[end...].dropFirst(closing.utf8.count)
    return Substring(inside[..<end])
  }
}
