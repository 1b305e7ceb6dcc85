import Conditions
import Engine
import Sessions

/// A lesson without errors. All names are resolved, and all conditions are checked.
package struct Lesson: Equatable, Sendable {
  package var header: Header
  package var scenario: Scenario
  /// The steps in the order of the file, which is the order of play unless a branch leads elsewhere.
  package var steps: [Step]
  /// What it takes to pass; nil if getting to the end is enough.
  package var scorecard: Scorecard?

  package func step(_ id: String) -> Step? { steps.first { $0.id == id } }

  /// Returns the step that a user names by its id, or by its number on screen, which counts from 1.
  ///
  /// - Throws: `LessonFileError.unknownStep`, which lists the steps.
  package func step(named name: String) throws(LessonFileError) -> Step {
    if let step = step(name) { return step }
    guard let number = Int(name), number >= 1, number <= steps.count else {
      throw .unknownStep(name, known: steps)
    }
    return steps[number - 1]
  }
  /// Returns the goal or stretch goal with this id.
  package func goal(_ id: String) -> Goal? {
    for block in steps.flatMap(\.blocks) {
      if case .goal(let goal) = block.content, goal.id == id { return goal }
      if case .stretch(let goal) = block.content, goal.id == id { return goal }
    }
    return nil
  }
  /// Returns the solution that reaches the goal: the last one, because earlier ones only bookmark runs.
  package func solution(of goal: String) -> Solution? { solutions(of: goal).last }
  package func solutions(of goal: String) -> [Solution] {
    steps.flatMap(\.blocks).compactMap { block in
      if case .solution(let solution) = block.content, solution.goal == goal { solution } else { nil }
    }
  }
}

/// The front matter of a lesson.
package struct Header: Equatable, Sendable {
  package var id: String
  package var title: String
  package var chapter: Int
  package var minutes: Int
  /// The hook that goes with the title, such as "Two leaders, and still no lost writes". It can be empty.
  package var subtitle = ""
  /// What the learner will do, in a sentence or two. It can be empty.
  package var summary = ""
  /// The id that the lesson used to have. Saved progress and recordings with that id still apply.
  package var formerID: String?
  /// The ids of lessons that the learner should do first. This is advice, and never locks a lesson.
  package var needs: [String] = []
  /// The codes of the misconceptions that the lesson corrects, such as `M4`.
  package var breaks: [String] = []
  /// What the lesson teaches, by the names that books use: `Lamport clock`. People find lessons by them.
  package var concepts: [String] = []
  package var lang = "en"
}

/// A section of a lesson, which is shown as one or more pages.
package struct Step: Equatable, Sendable {
  /// The id must never change, because saved progress and translations refer to it.
  package var id: String
  package var title: String
  package var line: Int
  /// The blocks in the order of the file.
  package var blocks: [Block]
  /// A hash of the step's source text. Moving the step within its file or translating it doesn't change it.
  var sourceHash: UInt64
}

/// One paragraph or fence, and the line where it begins.
package struct Block: Equatable, Sendable {
  package var line: Int
  package var content: Content

  package enum Content: Equatable, Sendable {
    case scenario
    case say(Paragraph), show(Layout), run(ScriptedRun), predict(Question), act(Allowed), await(Await)
    case goal(Goal), watch(Watch), hint(Hints), branch([Branch]), contrast(ReplayWithChange), quiz(Question)
    case solution(Solution), stretch(Goal), note(String)
  }
}

extension Block.Content {
  /// The question of a `predict` or `quiz`; nil for other blocks, which ignore a new one.
  var question: Question? {
    get {
      switch self {
      case .predict(let question), .quiz(let question): question
      default: nil
      }
    }
    set {
      switch (self, newValue) {
      case (.predict, let question?): self = .predict(question)
      case (.quiz, let question?): self = .quiz(question)
      default: break
      }
    }
  }
}

/// A paragraph of prose. Its spans mark terms, code and live values.
package struct Paragraph: Equatable, Sendable {
  package enum Span: Equatable, Sendable {
    case plain(String)
    /// A term that the lesson's reference card lists.
    case term(String)
    /// A command or name, as it is typed.
    case code(String)
    /// A key to press, written `<kbd>Space</kbd>`.
    case key(String)
    /// A value of the simulation, which is read each time the paragraph is drawn.
    case live(CheckedCondition)
  }
  package enum Role: Equatable, Sendable {
    case body
    /// The `try:` line of a `do` fence, which names the keys to press.
    case instruction
    /// Only the recap has headings, list items and code blocks. Each line of a code block is a `code` span.
    case heading, item, codeBlock
  }
  package var spans: [Span]
  package var wordCount: Int
  /// The goal or replay whose outcome the paragraph reports, from a leading `[after NAME]`.
  package var after: String?
  package var role = Role.body

  /// The paragraph with its inline markup.
  ///
  /// - Parameter value: returns the text that replaces a live value.
  package func markup(value: (CheckedCondition) -> String = { _ in "..." }) -> String {
    spans.map { span in
      switch span {
      case .plain(let text): text
      case .term(let text): "**\(text)**"
      case .code(let text): "`\(text)`"
      case .key(let text): "<kbd>\(text)</kbd>"
      case .live(let condition): value(condition)
      }
    }.joined()
  }

  var liveValues: [CheckedCondition] {
    spans.compactMap { if case .live(let condition) = $0 { condition } else { nil } }
  }
}

/// The content of the screen besides the diagram.
package struct Layout: Equatable, Sendable {
  /// The fields of nodes that their cards show.
  package var fields: [String] = []
  /// False gives the cluster's place to the first panel; nil if it says nothing of that.
  package var showsCluster: Bool?
  package var panels: [String] = []
  /// What a panel shows, by the panel's name: a table, for bars also the column (`nodes balance`), and for a
  /// curve two numbers of the run (`servers throughput`).
  package var subjects: [String: String] = [:]
  /// The columns of the table of runs.
  package var columns: [RunColumn] = []
  /// The logical clock beside the events of the space-time diagram; nil leaves the choice to the learner.
  package var stamps: Stamps?
  /// The events that the space-time diagram marks with a, b and so on. They count only in this step.
  package var events: [EventName] = []
  package static let mostEvents = 9
  /// Who says whether the clients' answers fit together; nil leaves it to the program.
  package var judge: Judge?

  /// The panels that a lesson may open.
  package static let allPanels = [
    "logs", "acked-writes", "messages", "events", "space-time", "inspector", "charts", "history",
    "runs", "curve", "matrix", "tape", "gantt", "bars", "deliveries", "settings",
  ]

  /// Returns this layout after a later `show`, which replaces only what it contains, and always `events`.
  func replaced(by later: Layout) -> Layout {
    var out = self
    if !later.fields.isEmpty { out.fields = later.fields }
    if let showsCluster = later.showsCluster { out.showsCluster = showsCluster }
    if !later.panels.isEmpty {
      out.panels = later.panels
      out.subjects = later.subjects
    }
    if !later.columns.isEmpty { out.columns = later.columns }
    if let stamps = later.stamps { out.stamps = stamps }
    if let judge = later.judge { out.judge = judge }
    out.events = later.events
    return out
  }
}

/// A column of the table of runs, with its heading and the condition that is evaluated in each run.
package struct RunColumn: Equatable, Sendable {
  package var name: String
  package var condition: CheckedCondition
}

/// Who judges the clients' answers. The learner sees no verdict of the program before their own is right.
package enum Judge: String, CaseIterable, Hashable, Sendable { case learner, program }

/// A run that plays by itself from the scenario's start and is then bookmarked under its name.
package struct ScriptedRun: Equatable, Sendable {
  package var name: String
  /// The commands of the run. It ends at the script's `until`, or else when the learner goes on.
  package var script: Script
  /// The id of a goal whose solution is played instead of `script`.
  package var solutionOf: String?
}

/// A question with one right option, used as a prediction before a run or as a quiz.
package struct Question: Equatable, Sendable {
  package struct Option: Equatable, Sendable {
    package var text: String
    package var isRight: Bool
    /// The feedback: why the option is right or wrong.
    package var reason: String
    /// A condition that holds in the simulation exactly if the option is right.
    package var truth: CheckedCondition?
    package var line: Int
    /// The place of the option in the lesson's text, from 1.
    package var number = 1
  }
  /// A word, usually a number, and its replacement when the question returns for review.
  package struct Swap: Equatable, Sendable {
    package var from: String
    package var to: String
  }
  package var id: String
  package var prompt: String
  package var options: [Option]
  /// The variants for reviews. All swaps of one variant are applied together, so that the answer stays right.
  package var variants: [[Swap]] = []
}

/// The commands that the learner may use in a step.
package struct Allowed: Equatable, Sendable {
  /// The names of the allowed commands. An empty list allows all.
  package var commands: [String] = []
  /// The name of a new run that begins at the scenario's start; nil continues the present run.
  package var reset: String?
  /// A setting with which that run begins.
  package var setting: Command?
  /// Whether that run begins with the settings with which the run before it began.
  package var keepsSettings = false
  /// Scripted commands that only that run has, such as a client's steady requests.
  package var workload: [Timed<Command>] = []
  /// Whether the clock is already running when the page opens.
  package var startsPlaying = false

  /// Whether the step allows a command. `isolate` is one way to create a partition, so `partition` covers it.
  package func permits(_ name: String) -> Bool {
    commands.isEmpty || commands.contains(name) || (name == "isolate" && commands.contains("partition"))
  }
  /// Whether time stands still, because the learner only prepares a run.
  package var holdsTime: Bool { reset != nil && commands == ["set"] }
}

/// Waits until a condition holds.
package struct Await: Equatable, Sendable {
  package struct Timeout: Equatable, Sendable {
    package var after: Duration
    package var step: String
  }
  package var condition: CheckedCondition
  package var timeout: Timeout?
}

/// A state that the learner must bring about in the simulation. All parts must hold at the same time.
package struct Goal: Equatable, Sendable {
  package struct Part: Equatable, Sendable {
    package var label: String
    package var condition: CheckedCondition
    package var line: Int
  }
  /// nil for a stretch goal without an id.
  package var id: String?
  package var parts: [Part]
  /// The settings under which no faults can reach this goal.
  package var impossible: [ImpossibleUnder] = []
}

/// Pauses the run and shows a sentence when the condition first holds.
package struct Watch: Equatable, Sendable {
  package var label: String
  package var condition: CheckedCondition
  package var sentence: String
}

/// Hints that the learner gets one at a time.
package struct Hints: Equatable, Sendable {
  /// The condition for offering the hints; nil offers them at any time.
  package var condition: CheckedCondition?
  package var ladder: [String]
}

/// A possible next step. The first branch whose condition holds is taken.
package struct Branch: Equatable, Sendable {
  package var condition: CheckedCondition
  package var step: String
}

/// A second run with the same scenario, seed and commands, but with one setting changed.
package struct ReplayWithChange: Equatable, Sendable {
  package var original: String
  package var name: String
  package var command: Command
}

/// Commands that reach a goal from the scenario's start. A goal that reads bookmarked runs has one solution
/// for each of those runs, and they are played one after the other.
package struct Solution: Equatable, Sendable {
  package var goal: String
  package var script: Script
  /// Commands that change only the view. The line `2s node-view n3` becomes `node_view` at 2 s.
  package var views: [Timed<String>] = []
  /// What the learner says of the run.
  package var claims: [Timed<Claim>] = []
  /// The names under which the run is bookmarked, with their times.
  package var bookmarks: [Timed<String>] = []
}
