import Engine

/// Returns an error message with a suggestion, such as `No node "n7"; did you mean "n1"?`.
package func unknownNameMessage(_ problem: String, _ name: String, among candidates: [String]) -> String {
  let suggestion = didYouMean(name, among: candidates)
  return "\(problem) \(quotedForMessage(name))\(suggestion.isEmpty ? "." : suggestion)"
}
