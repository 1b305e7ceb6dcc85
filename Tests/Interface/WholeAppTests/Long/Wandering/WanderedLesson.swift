/// A small lesson whose every page has words of its own, so that it can be searched for, and recognized.
enum WanderedLesson: String, CaseIterable {
  /// It has the ID that `W` links to when the replicated store loses its leader.
  case graded = "primary-backup"
  case ungraded = "spare"

  static let steps = ["hello", "ask1", "goal1", "after1", "ask2", "goal2", "after2", "ask3", "recap"]
  static let goals = ["goal1", "goal2"]

  var id: String { rawValue }
  var title: String { self == .graded ? "Zoo" : "Orchard" }

  /// For each step but the recap, a word that finds it.
  var keywords: [String] {
    self == .graded
      ? ["walrus", "giraffe", "penguin", "ostrich", "leopard", "dolphin", "buffalo", "gorilla"]
      : ["apricot", "banana", "coconut", "papaya", "mango", "lemon", "cherry", "walnut"]
  }

  /// Returns a word that's only on the pages that explain a goal.
  func secret(of goal: String) -> String { "\(title)secret\(goal)" }

  var text: String {
    let pages = zip(Self.steps, keywords).map { "## \($0) · Page \($0)\nConsider the \($1). \(body(of: $0))" }
    let header = "---\nid: \(id)\ntitle: \(title)\nchapter: 1\nminutes: 1\n---"
    let recap = "## recap · Recap\nRemember \(secret(of: "goal2")).\n"
    return ([header] + pages + [recap]).joined(separator: "\n\n")
  }

  private func body(of step: String) -> String {
    switch step.prefix(while: \.isLetter) {
    case "hello":
      """

      ```scenario
      system replicated-kv
      nodes n1 n2 n3
      client user near n2 timeout 500ms tries 2
      ```
      """
    case "ask":
      """

      ```\(step == "ask1" ? "predict" : "quiz") \(step)
      Which is it?
      - [x] This one.
            why: It is.
      - [ ] That one.
            why: It isn't.
      ```
      """
    case "goal":
      """

      ```do
      allow: crash freeze
      turns: responses
      reset: mine\(step)
      workload: at 200ms op user read greeting
      ```
      ```goal \(step)
      A read takes two tries: any(ops where status == ok and attempts >= 2)
      lost: any(ops where status == ok and attempts == 1) -> "Nobody noticed."
      ```
      ```solution \(step)
      at 0s crash n2
      until 2s
      ```
      """
    default: "It took \(secret(of: "goal" + step.suffix(1)))."
    }
  }
}
