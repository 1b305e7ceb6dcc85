import Conditions
import Documents
import Engine
import Figures
import Sessions

/// A parsed and validated lesson, with all names resolved and all conditions type-checked.
package struct Lesson: Equatable, Sendable {
  package var header: DocumentHeader
  /// The scenario of each part. A part is the steps from one `scenario` fence to the next, and most lessons
  /// have only one.
  package var scenarios: [Scenario]
  /// The steps in file order.
  package var steps: [LessonStep]
  /// Set if this is a challenge, which has a single step with one goal.
  package var challenge: Challenge?
  /// Set if it's a design challenge, whose goal is decided by attacks.
  package internal(set) var design: DesignChallenge?
  /// Whether it's part of an assignment that keeps the solutions from the student.
  package var withholdsSolutions = false
  /// The runs that have been split off into earlier lessons, which an old recording's fingerprint covers.
  var runSetupBeforeSplit: [String] = []

  /// The scenario that the lesson opens with.
  package var scenario: Scenario {
    get { scenarios[0] }
    set { scenarios[0] = newValue }
  }

  package func step(_ id: String) -> LessonStep? { steps.first { $0.id == id } }

  /// Returns the step with the given id or 1-based number.
  ///
  /// - Throws: `LessonFileError.unknownStep`, which lists the valid steps.
  package func step(named name: String) throws(LessonFileError) -> LessonStep {
    if let step = step(name) { return step }
    guard let number = Int(name), number >= 1, number <= steps.count else {
      throw .unknownStep(name, known: steps)
    }
    return steps[number - 1]
  }

  /// Returns the goal with this id.
  package func goal(_ id: String) -> Goal? {
    for block in steps.flatMap(\.blocks) {
      if case .goal(let goal) = block.content, goal.id == id { return goal }
    }
    return nil
  }

  /// Returns the solution that reaches the goal with this id.
  package func solution(of goal: String) -> Solution? {
    for step in steps {
      for index in step.blocks.indices {
        if case .solution(let found) = step.blocks[index].content, found.goalID == goal { return found }
      }
    }
    return nil
  }
}

/// A `##` section of a lesson, shown as one or more pages.
package struct LessonStep: Equatable, Sendable {
  /// Saved progress refers to it, so changing it loses the place of anyone who stopped here.
  package var id: String
  package var title: String
  package var line: Int
  /// The index of the step's scenario in `Lesson.scenarios`.
  package var part: Int
  /// The blocks in file order.
  package var blocks: [Block]
  /// A hash of the step's source text. Moving the step within its file doesn't change it.
  var sourceHash: UInt64
  /// The last `headlines` fence in an earlier step, if any.
  var inheritedHeadlines: HeadlineChoice?
}

/// A paragraph or a fence, along with its line number. A fence is a fenced code block that holds instructions
/// for the program.
package struct Block: Equatable, Sendable {
  package var line: Int
  package var content: Content

  /// What the block contains. Every case but `paragraph` is a kind of fence, and `FenceKind.all` lists
  /// the fences.
  package enum Content: Equatable, Sendable {
    case paragraph(Paragraph)
    case scenario
    case show(Layout)
    case scene(LessonScene)
    case headlines(HeadlineChoice)
    case visible([VisiblePhrase])
    case run(ScriptedRun)
    case predict(Question)
    case quiz(Question)
    /// A `do` fence.
    case activity(Activity)
    case goal(Goal)
    case watch(Watch)
    case hint(Hints)
    case contrast(ReplayWithChange)
    case solution(Solution)
  }
}

extension Block.Content {
  /// The question in a `predict` or `quiz` block. For other blocks, this is nil and setting it has no effect.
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

/// A paragraph of prose, split into spans by its inline markup.
package struct Paragraph: Equatable, Sendable {
  package enum Span: Equatable, Sendable {
    case plain(String)
    /// A term in bold.
    case term(String)
    /// A command or name, exactly as it should be typed.
    case code(String)
    /// A key to press, written `<kbd>Space</kbd>`.
    case key(String)
    /// A live value: an expression in braces, such as `{n1.epoch}`, that's shown as its current value.
    case live(CheckedCondition)
  }

  package var spans: [Span]
  package var wordCount: Int
  package var role = ProseRole.body

  /// Returns the paragraph as text with inline markup.
  ///
  /// - Parameter value: Returns the text to substitute for a live value.
  package func markup(value: (CheckedCondition) -> String = { _ in "..." }) -> String {
    spans.map { span in
      switch span {
      case .plain(let text): text
      case .term(let text): "**\(text)**"
      case .code(let text) where role == .codeBlock:
        String(repeating: " ", count: 2 + text.indent) + (text.trimmed.isEmpty ? "" : "`\(text.trimmed)`")
      case .code(let text): "`\(text)`"
      case .key(let text): "<kbd>\(text)</kbd>"
      case .live(let condition): value(condition)
      }
    }.joined(separator: role == .codeBlock ? "\n" : "")
  }

  var liveValues: [CheckedCondition] {
    spans.compactMap { if case .live(let condition) = $0 { condition } else { nil } }
  }
}

/// What a `show` fence puts on the screen.
package struct Layout: Equatable, Sendable {
  /// Which of the system's pictures to draw, or nil for its usual one.
  package var picture: PictureChoice?
  /// Whether to show the cluster diagram. If false, the first panel takes its place. Nil keeps the choice
  /// from earlier steps.
  package var showsCluster: Bool?
  package var panels: [String] = []
  /// Each panel's arguments, keyed by panel name. For example, `bars` takes `nodes balance`.
  package var panelArguments: [String: String] = [:]
  /// The logical timestamps shown in the space-time diagram, or nil to let the learner choose.
  package var timestamps: TimestampKind?
  /// The pairs of events that the space-time diagram asks the learner to order, one pair at a time. They
  /// apply only to this step.
  package var pairs: [[EventName]] = []
  /// The cut that the space-time diagram shows as an example, only in this step.
  package var cut: GlobalSnapshot?
  /// Who decides whether the clients' history is consistent. Defaults to the program.
  package var judge: Judge?

  /// Returns this layout updated by a later `show` fence, which overrides only what it mentions. The pairs
  /// and the cut are always replaced.
  func updated(by later: Layout) -> Layout {
    var layout = self
    if let picture = later.picture { layout.picture = picture }
    if let showsCluster = later.showsCluster { layout.showsCluster = showsCluster }
    if !later.panels.isEmpty {
      layout.panels = later.panels
      layout.panelArguments = later.panelArguments
    }
    if let timestamps = later.timestamps { layout.timestamps = timestamps }
    if let judge = later.judge { layout.judge = judge }
    layout.pairs = later.pairs
    layout.cut = later.cut
    return layout
  }
}

/// Who decides whether a history is consistent. With `learner`, the checker's verdict stays hidden until the
/// learner answers correctly.
package enum Judge: String, CaseIterable, Hashable, Sendable { case learner, program }

/// A run that plays automatically from the start of the scenario and is then bookmarked under its name.
package struct ScriptedRun: Equatable, Sendable {
  package var name: String
  /// The commands to play. `Lesson.end(of:)` says when the run ends.
  package var script: Script
  /// The index of its scenario in `Lesson.scenarios`.
  var part: Int
  /// When the learner starts watching.
  var start = Instant.zero
}

/// A multiple-choice question with one correct option, used as a prediction or a quiz.
package struct Question: Equatable, Sendable {
  package struct Option: Equatable, Sendable {
    package var text: String
    package var isCorrect: Bool
    /// The feedback: why the option is right or wrong.
    package var reason: String
    /// A condition that holds in the simulation if and only if the option is correct.
    package var truth: CheckedCondition?
    package var line: Int
    /// The option's 1-based position in the lesson file, before shuffling.
    package var number = 1
  }

  /// A replacement for one word or number, applied when the question comes up for review.
  package struct Substitution: Equatable, Sendable {
    package var from: String
    package var to: String
  }

  package var id: String
  package var prompt: String
  package var options: [Option]
  /// Alternative versions for reviews. A variant's substitutions are applied together, so the answer stays
  /// correct.
  package var variants: [[Substitution]] = []
  /// Whether the author has kept the question out of reviews and tests, with `review: no`.
  package var staysInLesson = false
  /// A hash of the original prompt and options, which tells the question from an earlier one with its id.
  package var fingerprint = ""
}

/// A state that the learner has to reach in the simulation. It consists of labeled conditions, called parts,
/// that must all hold at the same time.
package struct Goal: Equatable, Sendable {
  package struct Part: Equatable, Sendable {
    package var label: String
    package var condition: CheckedCondition
    package var line: Int
  }

  package var id: String
  package var parts: [Part]
  /// The `lost:` lines. Once one of them holds, the run can't reach the goal anymore.
  package var failures: [Watch] = []
  /// The `win:` line, which is said instead of "Goal reached".
  package var winSentence: String?
  /// Settings under which, according to the author, no sequence of faults can reach this goal.
  package var impossibleUnder: [ImpossibilityAssertion] = []
  /// False if the author has kept the goal out of assignments' grades, with `graded: no`.
  var isGraded = true
}

/// A line of a `watch` fence, which pauses the run with a message the first time its condition holds.
package struct Watch: Equatable, Sendable {
  package var label: String
  package var condition: CheckedCondition
  package var pause: Pause
}

/// Hints that are revealed one at a time.
package struct Hints: Equatable, Sendable {
  /// When to suggest a hint without being asked, or nil to wait until the learner asks.
  package var condition: CheckedCondition?
  /// The hints, from the gentlest nudge to the most explicit.
  package var texts: [String]
}

/// A `contrast` fence: a replay with the same scenario, seed and commands, but one setting changed.
package struct ReplayWithChange: Equatable, Sendable {
  /// The name of the run to replay.
  package var originalName: String
  /// The name under which the replay is bookmarked.
  package var name: String
  /// The command that changes the setting.
  package var command: Command

  /// Returns the change as a phrase that can follow "with", such as `Hinted handoff set to on`.
  package func change(printedBy printer: CommandText) -> String {
    guard case .set(let name, let value) = command else { return "`\(printer.print(command))` at the start" }
    return (printer.schema?.labels ?? Labels()).change(ofSetting: name, to: value)
  }
}

/// Commands that reach a goal from the start of the scenario.
package struct Solution: Equatable, Sendable {
  package var goalID: String
  package var script: Script
  /// Commands that affect only the view. For example, `2s node-view n3` is stored as `node_view` at 2 s.
  package var viewCommands: [Timed<String>] = []
  /// The answers that a learner would give about the run, such as the order of two events.
  package var claims: [Timed<Claim>] = []
  /// The node of the last `node-view` command.
  package var viewedNode: String?
  /// The script as it was written, if it names a role. `script` has the nodes that had the roles.
  var scriptWithRoles: Script?

  /// When the last command or claim happens.
  var lastActionTime: Instant {
    let positions =
      script.commands.map(\.position) + viewCommands.map(\.position) + claims.map(\.position)
    return positions.map(\.instant).max() ?? .zero
  }

  /// The script's `until` time if it has one, and otherwise 10 s after the last action.
  package var end: Position {
    Position(max(script.until?.instant ?? lastActionTime + .seconds(10), lastActionTime))
  }

  /// Returns the scenario that the solution runs in, and its commands.
  package func setup(in scenario: Scenario) -> (scenario: Scenario, commands: [Timed<Command>]) {
    scenario.preparing(for: script.commands)
  }
}
