import Engine
import Figures
import Sessions

/// Generates a starter lesson for a system. The result already passes `netsplit check` and `netsplit prove`,
/// so an author can replace it piece by piece.
package struct LessonTemplate {
  private let id: String
  private let schema: Schema
  private let scenario: Scenario
  /// The node that crashes. It's the last one, because the first is often the leader.
  private let victim: String
  /// A sample client operation, or nil if the system accepts none.
  private let operation: String?
  /// The goal's id, chosen so that it doesn't collide with a node's or client's name.
  private let goalID: String
  /// A command that changes one setting from its default, or nil if no setting can be changed.
  private let settingChange: String?

  /// Whether `text` is a valid lesson id: a letter followed by letters, digits, `_` or `-`, up to 64
  /// characters in all.
  package static func isValidID(_ text: String) -> Bool { text.isIdentifier(allowingDashes: true) }

  package init(id: String, system: SystemEntry) {
    schema = system.schema
    self.id = id
    let description = schema.description
    let roster = schema.roster()
    let commandText = CommandText(roster: roster, schema: schema)
    scenario = Scenario(system: system, seed: 1, roster: roster)
    victim = description.nodes.last ?? ""
    goalID = roster.names.contains("g1") ? "goal1" : "g1"
    let sender = description.clients.first?.name ?? description.nodes.first
    operation = sender.flatMap { sender in
      description.examples.lazy.map { "op \(sender) \($0)" }.first { (try? commandText.parse($0)) != nil }
    }
    settingChange = Self.settingChanges(of: schema).first { (try? commandText.parse($0)) != nil }
  }

  /// Returns candidate commands that change a setting: symbols first, then Booleans, then numbers.
  private static func settingChanges(of schema: Schema) -> [String] {
    var symbolChanges: [String] = []
    var booleanChanges: [String] = []
    var numericChanges: [String] = []
    for parameter in schema.parameters where !parameter.isNodeCount {
      let prefix = "set \(parameter.name) "
      switch (parameter.type, parameter.value) {
      case (.symbol(let words), .text(let value)):
        symbolChanges += words.filter { $0 != value }.map { prefix + $0 }
      case (.bool, .bool(let value)): booleanChanges.append(prefix + (value ? "off" : "on"))
      case (.int, .int(let value)):
        numericChanges += [value * 2, value / 2, value + 1].map { "\(prefix)\($0)" }
      case (.time, .time(let value)): numericChanges += [value * 2, value / 2].map { "\(prefix)\($0.text)" }
      default: break
      }
    }
    return symbolChanges + booleanChanges + numericChanges
  }

  /// The text of the lesson file.
  package var text: String {
    ([frontMatter, hookStep, goalStep, predictionStep, observationStep] + contrastSteps + [recapStep]).joined(
      separator: "\n\n") + "\n"
  }

  private var frontMatter: String {
    let title = id.split(separator: "-").joined(separator: " ")
    return """
      ---
      id: \(id)
      title: \(title.capitalizedFirst)
      subtitle: A few words that make people curious
      summary: Say in a sentence or two what the learner will do.
      needs: []
      minutes: 5
      breaks: []
      concepts: []
      ---
      """
  }

  private var hookStep: String {
    return """
      ## hook · \(schema.description.title)
      \(schema.description.summary)
      Set the scene here: what the system is for, and what is about to go wrong.

      ```scenario
      \(ScenarioText.print(scenario).joined(separator: "\n"))
      ```
      ```show
      picture: \(scenario.pictures.usual.name)
      panel: events
      ```
      """
  }

  private var predictionStep: String {
    """
    ## predict · Before it runs
    \(victim) crashes at 2 s and restarts at 5 s.

    ```predict p1
    What does the cluster look like at 8 s?
    - [ ] \(victim) is still down.
          why: It was restarted at 5 s.
          truth: in_run(first, \(victim).down)
    - [x] Every node is up.
          why: A restart boots the node from its disk.
          truth: in_run(first, no(nodes where not up))
    - [ ] Another node went down with it.
          why: Nodes crash independently in this run.
          truth: in_run(first, ever(count(nodes where down) >= 2))
    ```
    """
  }

  private var observationStep: String {
    """
    ## see · What happens
    ```run first
    at 2s crash \(victim)
    \(operation.map { "at 3s \($0)\n" } ?? "")at 5s restart \(victim)
    until 8s
    ```
    ```watch
    the crash: any(nodes where down) -> pause "\(victim) is down. Do the other nodes know?"
    ```
    Explain what happened, and define the **standard term** for it. Braces show a live value: {\(victim).up}.

    ```quiz q1
    A server loses power. How can the other servers know that it's down?
    - [ ] They are told right away.
          why: You can see every node at once, but no node can.
    - [x] Only by its silence.
          why: A crashed node can't send anything, not even the news of its crash.
    ```
    ```quiz q2
    Quizzes come back in reviews, so each sets its own scene. What does a server have after it restarts?
    - [ ] Whatever was in memory.
          why: A crash erases memory.
    - [x] Whatever was on disk.
          why: Only the disk survives a crash.
    ```
    """
  }

  private var goalStep: String {
    let requestGoal = operation == nil ? "" : "\nSend a request: any(ops)"
    return """
      ## break · Your turn
      Name an outcome here, and let the learner find the moves.

      ```do
      allow: crash\(operation == nil ? "" : " op")
      \(operation.map { "offer: \($0)\n" } ?? "")reset: mine
      ```
      ```goal \(goalID)
      Take \(victim) down: \(victim).down\(requestGoal)
      ```
      ```hint
      when: tries >= 2 or idle >= 90s
      1. Give a nudge here. After the last hint, the learner can watch your solution.
      ```

      Debrief here, over the learner's own run: say why the win worked, and why the tempting move doesn't.
      """
  }

  private var contrastSteps: [String] {
    guard let change = settingChange else {
      return ["## rule · Why it matters\nExplain how this applies elsewhere."]
    }
    return [
      """
      ## rule · Change one setting
      Here's the same run with one setting changed: `\(change)`. Tell the learner what to look for.

      ```contrast
      replay first as changed with \(change)
      ```
      """
    ]
  }

  private var recapStep: String {
    """
    ## recap · Recap

    ### In a minute
    Give the answer that you would give in an interview.

    ### How it works
    ```text
    pseudocode, a formula or a definition
    ```

    ### In production
    Say who uses it, and with which settings. This model leaves out \(schema.description.omissions).

    ### Further reading
    - Name two or three sources, and what to look for in each.

    ```solution \(goalID)
    at 0s crash \(victim)
    \(operation.map { "at 0s \($0)\n" } ?? "")until 2s
    ```
    """
  }
}
