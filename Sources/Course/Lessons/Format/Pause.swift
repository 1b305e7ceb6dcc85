import Conditions
import Engine
import Sessions

/// What a watch says and points at when it pauses the run.
package struct Pause: Equatable, Sendable {
  /// A few words to show next to something on the stage.
  package struct Callout: Equatable, Sendable {
    /// What a callout points at. Nodes go by name, because a run with more or fewer of them has other IDs.
    package enum Target: Equatable, Sendable {
      case node(String)
      case link(from: String, to: String)
      /// A message of some kind. Without a number, it's the one that was just lost, or else the newest.
      case message(from: String, to: String, kind: String, number: Int?)
      /// Something that a figure draws and labels, such as a log entry or a chunk.
      case item(String, node: String?)

      /// The target's nodes and clients. If the target isn't drawn, the callout points at the first one.
      package var nodes: [String] {
        switch self {
        case .node(let node): [node]
        case .link(let from, let to), .message(let from, let to, _, _): [from, to]
        case .item(_, let node): node.map { [$0] } ?? []
        }
      }
    }

    package let target: Target
    package let text: String
  }

  package let message: String
  package let callout: Callout?

  package init(message: String, callout: Callout? = nil) {
    self.message = message
    self.callout = callout
  }

  /// Returns the nodes and clients that the pause is about: those that its message or its callout names.
  package func subjects(in roster: Roster) -> Set<NodeID> {
    let words = Set(message.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
    return Set(roster.ids.filter { words.contains(roster.name($0).lowercased()) })
      .union((callout?.target.nodes ?? []).compactMap { roster.id(named: $0) })
  }
}

extension Pause {
  /// Parses `pause "message"`, optionally followed by a callout.
  ///
  /// - Parameter scenario: The lesson's scenario, or nil if it's invalid, which is reported elsewhere.
  init(parsing text: String, at location: SourceLocation, scenario: Scenario?) throws(Diagnostic) {
    var lexer = ConditionLexer(text, at: location)
    let keyword = try lexer.next().token
    guard case .name(let word) = keyword, word.spells("pause"),
      case .value(.text(let message)) = try lexer.next().token
    else {
      throw lexer.error(0, "expected pause \"a sentence\" after \"->\"")
    }
    guard !message.trimmed.isEmpty, message.count <= LessonLimits.maxPauseMessageLength else {
      throw lexer.error(
        0, "the sentence of a pause has 1 to \(LessonLimits.maxPauseMessageLength) characters")
    }
    let rest = String(lexer.characters[lexer.offset...])
    guard !rest.isBlankOrComment else {
      self.init(message: message)
      return
    }
    let start = SourceLocation(location.line, location.column + lexer.offset)
    self.init(message: message, callout: try Callout(parsing: rest, at: start, scenario: scenario))
  }
}

extension Pause.Callout {
  /// Parses `at TARGET "words"`. The target is `n1`, `n1>n2`, `n1>n2 KIND`, `n1 item LABEL` or `item LABEL`.
  ///
  /// - Parameter scenario: The lesson's scenario, or nil if it's invalid, which is reported elsewhere.
  init(parsing text: String, at location: SourceLocation, scenario: Scenario?) throws(Diagnostic) {
    var reader = try TokenReader(text, line: location.line, column: location.column)
    guard reader.take(word: "at") else { throw reader.unexpected("a callout: at TARGET \"a few words\"") }
    let target = try Target(reading: &reader, scenario: scenario)
    guard let words = reader.peek, words.kind == .quoted else {
      throw reader.unexpected("the callout's words, in quotes")
    }
    guard !words.text.trimmed.isEmpty, words.text.count <= LessonLimits.maxCalloutLength else {
      throw reader.diagnostic("a callout has 1 to \(LessonLimits.maxCalloutLength) characters", at: words)
    }
    _ = reader.take()
    try reader.expectEnd()
    self.init(target: target, text: words.text)
  }
}

extension Pause.Callout.Target {
  fileprivate init(reading reader: inout TokenReader, scenario: Scenario?) throws(Diagnostic) {
    if scenario?.roster.names.contains(reader.peek?.text ?? "") != true || reader.peek?.text == "item",
      reader.take(word: "item")
    {
      self = .item(try Self.label(&reader), node: nil)
      return
    }
    let expected = "a node, a link such as n1>n2, or \"item\""
    reader.joinLink()
    let token = try reader.unquotedToken(expected)
    let names = token.text.split(separator: ">", omittingEmptySubsequences: false).map {
      scenario?.roster.names.spelling(of: String($0)) ?? String($0)
    }
    guard names.count <= 2, Set(names).count == names.count else {
      throw reader.unexpected(expected, at: token)
    }
    if let known = scenario?.roster.names, let name = names.first(where: { !known.contains($0) }) {
      throw reader.diagnostic(
        "no node or client \(quotedForMessage(name))\(didYouMean(name, among: known))", at: token)
    }
    if names.count == 1 {
      self = reader.take(word: "item") ? .item(try Self.label(&reader), node: names[0]) : .node(names[0])
    } else if reader.peek?.kind == .unquoted {
      let (kind, number) = try Self.kindAndNumber(&reader, among: scenario?.system.schema.allMessageKinds)
      self = .message(from: names[0], to: names[1], kind: kind, number: number)
    } else {
      self = .link(from: names[0], to: names[1])
    }
  }

  /// Reads an item's label, which needs quotes only if it has spaces.
  private static func label(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    let token = reader.take()
    guard let token, token.kind == .unquoted || !reader.isAtEnd else {
      throw reader.unexpected("the item's label, such as a log index", at: token)
    }
    return token.text
  }

  /// Reads `reply` or `reply#2`.
  private static func kindAndNumber(_ reader: inout TokenReader, among kinds: [String]?) throws(Diagnostic)
    -> (kind: String, number: Int?)
  {
    let expected = "a kind of message" + (kinds.map { " (\(truncatedList($0)))" } ?? "")
    let token = try reader.unquotedToken(expected)
    var parts = token.text.split(separator: "#", maxSplits: 1).map(String.init)
    parts[0] = kinds?.spelling(of: parts[0]) ?? parts[0]
    let number = parts.count > 1 ? Int(parts[1]) : nil
    guard kinds?.contains(parts[0]) != false, parts.count == 1 || number != nil else {
      throw reader.unexpected(expected, at: token, suggesting: kinds ?? [])
    }
    return (parts[0], number)
  }
}
