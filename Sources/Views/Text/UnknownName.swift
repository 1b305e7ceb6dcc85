import Engine

/// Returns an error message with a suggestion, such as `No node "n7"; did you mean "n1"?`.
package func unknownName(_ what: String, _ name: String, among known: [String]) -> String {
  let suggestion = didYouMean(name, among: known)
  return "\(what) \(quotedForMessage(name))\(suggestion.isEmpty ? "." : suggestion)"
}
