import Testing

/// The false statements found in one system. One bug shows up at hundreds of moments, so this keeps only the
/// first few examples of each.
struct Findings {
  private var examples: [String: [String]] = [:]

  var problems: [String] { examples.keys.sorted() }

  mutating func add(_ problem: String, example: @autoclosure () -> String) {
    if examples[problem, default: []].count < 2 { examples[problem, default: []].append(example()) }
  }

  func report() {
    for problem in problems {
      Issue.record("\(([problem] + examples[problem, default: []]).joined(separator: "\n    "))")
    }
  }
}
