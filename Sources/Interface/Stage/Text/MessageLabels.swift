import Engine
import Sessions
import TUI

extension MessageSnapshot {
  /// The possible labels for this message in a diagram.
  var possibleLabels: MessageLabels {
    let copySuffix = name.copy.map { String(repeating: "'", count: min(2, max(1, $0))) } ?? ""
    let firstField = labeledPayload.parts.first.flatMap { $0.roundedText.columns <= 12 ? $0 : nil }
    return MessageLabels(kind: label, firstField: firstField, copySuffix: copySuffix)
  }
}

/// The possible labels for a message, such as `heartbeat epoch=2`, `heartbeat` and `epoch=2`. They're built
/// from the message's kind and its first payload field.
struct MessageLabels {
  let kind: String

  /// The first payload field, or nil if there is none or it's too long for a label.
  let firstField: Payload.Part?

  /// One or two primes (`'`) for a duplicate, or an empty string for an original.
  let copySuffix: String

  /// Returns the labels in order of preference.
  ///
  /// - Parameter preferringValue: Puts the bare value first. On a busy link that's enough to tell messages
  ///   apart, and longer labels would hide the link.
  func candidates(preferringValue: Bool) -> [String] {
    guard let firstField else { return [kind + copySuffix] }
    let value = firstField.roundedText
    let namedValue = firstField.label.map { "\($0)=\(value)" } ?? value
    let fullLabel = "\(kind) \(namedValue)\(copySuffix)"
    return preferringValue
      ? [value + copySuffix, fullLabel, kind + copySuffix]
      : [fullLabel, kind + copySuffix, namedValue + copySuffix]
  }
}
