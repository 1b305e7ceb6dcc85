/// Returns the form of a word or phrase that agrees with `count`.
///
/// - Parameter plural: The form for any count but one. By default, the last word gets the ending of a regular
///   noun: `writes`, `matches`, `entries`. Pass it for anything else, such as a verb.
public func inflected(_ singular: String, plural: String? = nil, for count: Int) -> String {
  if count == 1 { return singular }
  if let plural { return plural }
  if ["s", "x", "ch", "sh"].contains(where: singular.hasSuffix) { return singular + "es" }
  if singular.hasSuffix("y"), let letter = singular.dropLast().last, !"aeiou".contains(letter) {
    return singular.dropLast() + "ies"
  }
  return singular + "s"
}

/// Returns a count followed by the words that agree with it: `1 entry`, `3 entries`, `2 photos are`.
public func counted(_ count: Int, _ singular: String, plural: String? = nil) -> String {
  "\(count) \(inflected(singular, plural: plural, for: count))"
}

/// Joins items for a sentence, such as `n0, n1 and n3`.
public func listed(_ items: [String]) -> String { joined(items, conjunction: "and") }

/// Joins up to six items for a sentence. A longer list ends with how many more there are.
public func listedBriefly(_ items: [String]) -> String {
  listed(items.count > 6 ? items.prefix(5) + ["\(items.count - 5) more"] : items)
}

/// Joins words as alternatives, such as `step, lesson or all`.
public func alternatives(_ words: [String]) -> String { joined(words, conjunction: "or") }

private func joined(_ items: [String], conjunction: String) -> String {
  guard let last = items.last, items.count > 1 else { return items.joined() }
  return items.dropLast().joined(separator: ", ") + " \(conjunction) " + last
}

/// Joins the first twelve names with commas, and appends `...` if there are more.
public func truncatedList(_ names: [String]) -> String {
  names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", ..." : "")
}

/// Spells out an identifier in snake case or camel case: `voted for`, `order ID`. A flag loses its `is`.
public func spelledOut(_ identifier: String) -> String {
  var words = [""]
  for character in identifier {
    if character == "_" || character.isUppercase && words.last?.last?.isLowercase == true { words.append("") }
    if character != "_" { words[words.count - 1].append(character) }
  }
  guard words.count > 1 else { return identifier }
  if words[0] == "is" { words.removeFirst() }
  return words.map { $0.contains(where: \.isLowercase) ? $0.lowercased() : $0 }.joined(separator: " ")
}

/// Joins items with spaces, or with commas if the spaces inside them would hide where each one ends. Items
/// that are lists themselves get semicolons.
public func separated(_ items: [String]) -> String {
  if items.contains(where: { $0.contains(", ") }) { return items.joined(separator: "; ") }
  return items.joined(separator: items.contains { $0.contains(" ") } ? ", " : " ")
}

extension StringProtocol {
  /// The text with its first letter in uppercase.
  public var capitalizedFirst: String { prefix(1).uppercased() + dropFirst() }
}

/// Quotes a word for the shell, if it needs quotes.
package func shellQuoted(_ text: String) -> String {
  let isSafe = text.unicodeScalars.allSatisfy { scalar in
    switch scalar {
    case "0"..."9", "A"..."Z", "a"..."z": true
    default: "_-=.,%+:/@".unicodeScalars.contains(scalar)
    }
  }
  if isSafe, !text.isEmpty { return text }
  return "'" + text.replacing("'", with: "'\\''") + "'"
}
