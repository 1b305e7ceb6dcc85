import Conditions
import Engine

/// What a watch says and points at when it pauses the run.
package struct Pause: Equatable, Sendable {
  /// A few words to show next to a node on the stage.
  package struct Callout: Equatable, Sendable {
    package let node: NodeID
    package let text: String
  }

  package let message: String
  package let callout: Callout?

  package init(message: String, callout: Callout? = nil) {
    self.message = message
    self.callout = callout
  }

  /// Returns the nodes and clients that the pause is about: those that its message names, and the one with
  /// the callout.
  package func subjects(in roster: Roster) -> Set<NodeID> {
    let words = Set(message.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" }.map(String.init))
    return Set(roster.ids.filter { $0 == callout?.node || words.contains(roster.name($0).lowercased()) })
  }
}

extension Pause {
  /// Parses `pause "message"`, optionally followed by `at NODE "callout"`.
  ///
  /// - Parameter roster: The lesson's nodes, or nil if its scenario is invalid, which is reported elsewhere.
  init(parsing text: String, at location: SourceLocation, roster: Roster?) throws(Diagnostic) {
    var lexer = ConditionLexer(text, at: location)
    let keyword = try lexer.next().token
    guard keyword == .name("pause"), case .value(.text(let message)) = try lexer.next().token else {
      throw lexer.error(0, "expected pause \"a sentence\" after \"->\"")
    }
    guard !message.trimmed.isEmpty, message.count <= LessonLimits.maxPauseMessageLength else {
      throw lexer.error(
        0, "the sentence of a pause has 1 to \(LessonLimits.maxPauseMessageLength) characters")
    }
    self.message = message
    let next = try lexer.next().token
    if next == .end {
      callout = nil
      return
    }
    guard next == .name("at"), case .name(let name) = try lexer.next().token,
      case .value(.text(let words)) = try lexer.next().token, try lexer.next().token == .end
    else {
      throw lexer.error(0, "only a callout can follow the sentence of a pause: at NODE \"a few words\"")
    }
    guard !words.trimmed.isEmpty, words.count <= LessonLimits.maxCalloutLength else {
      throw lexer.error(0, "a callout has 1 to \(LessonLimits.maxCalloutLength) characters")
    }
    if let roster, roster.id(named: name) == nil {
      throw lexer.error(
        0, "no node or client \(quotedForMessage(name))\(didYouMean(name, among: roster.names))")
    }
    callout = roster?.id(named: name).map { Callout(node: $0, text: words) }
  }
}
