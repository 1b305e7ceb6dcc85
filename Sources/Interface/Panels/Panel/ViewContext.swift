import Engine
import Figures
import Lessons
import Stage
import Stories
import TUI

/// Everything that a panel may read: the run, the lesson and the state of the screen.
///
/// A context is cheap to create because it shares storage with the session. For the same reason, don't hold
/// on to one while the session changes, or copy-on-write duplicates the whole trace.
///
/// The run is already limited to what the audience knows, so a panel can show whatever it finds here.
package struct ViewContext {
  @Boxed private(set) var run: VisibleRun
  @Boxed private(set) var lesson: LessonRun?
  /// The run and the lesson never change, so every copy of a context can share their page.
  private let pageMemo: PageMemo = PageMemo()
  let size: Size
  let progress: any ProgressReporting
  package var focus: PanelID

  /// The open view, or the diagram if there is none.
  let stage: PanelID
  private let detail: PanelID?

  /// The entry that starts the selected line of the story, if any.
  let storyCursor: StoryEntry?

  /// Whether the learner may ask where a request went.
  package var mayFollowRequests = false
  private let chosenRequest: RequestChoice?

  /// The request that the learner has chosen for Space-time, unless it's ahead of the playhead or withheld.
  package var followedRequest: RequestChoice? {
    guard mayFollowRequests, let chosenRequest, let world = run.session?.world else { return nil }
    return chosenRequest.exists(in: world) ? chosenRequest : nil
  }

  /// The messages that explain why a test failed, if the audience may see them.
  let testEvidence: TestEvidence?

  /// The panels that the lesson opens besides the cluster, most important first.
  package let lessonPanels: [PanelID]

  /// Where the panel that's handling an event is on the screen, or nil if it isn't visible.
  var rect: Rect?

  /// How many rows of the diagram, below its rectangle, are behind a long status.
  var coveredDiagramRows = 0
  /// Whether the stage keeps one size, as in an export, so that a lesson's picture may as well fill it.
  package var isStageFixed = false

  /// Whether Enter acts on the focused panel instead of continuing the lesson. It's set only while drawing.
  var isEnterTaken = false

  package var selection: Selection?

  /// Whether the learner hasn't selected anything on this page.
  package var isSelectionDefault = false

  /// The digit that selects each node. It's empty while the digits pick something else.
  package var nodeNumbers: [NodeID: Int] = [:]

  package var hasActionBar = false
  /// False in plain mode.
  package var hasScreen = true

  /// Whether the action bar has the page's settings, which then need no panel.
  package var hasSettingsBar: Bool {
    hasActionBar && hasScreen && lesson?.page.activity?.hasChosenSettings == true
      && !ScreenLayout.fitsOnlyOnePanel(size)
  }

  /// Whether a menu has taken over the action bar.
  package var isMenuOpen = false

  package var isPlaying = false
  package var isReplay = false

  /// Whether the run goes on beyond the playhead.
  package var isRewound: Bool = false

  /// Whether two runs have the screen, side by side.
  package var isComparing = false

  /// Whether the lesson page has a scripted run that hasn't started yet.
  package var isBeforeRun = false

  /// Whether the learner has yet to answer a prediction, so that the stage mustn't comment on the run.
  package var isPredictionOpen: Bool

  /// The clocks to show under the picture, or nil if not even their key is on offer.
  package var clocks: ClockKind?

  package var searchText = ""
  package var storyTab = StoryTabState()

  /// The status line, or nil while a dialog covers it.
  package var status: StatusLine?

  /// Each endpoint's side, 0 or 1, while a partition is being edited.
  package var partitionSides: [NodeID: Int]?

  /// What "Show me" is about to do, or nil if it isn't playing.
  package var solutionCaption: String?

  /// What would have saved a lost attempt, if that's known.
  package var advice: String?

  /// The scenario's caption at which the run is paused, if any.
  package var caption: Pause?
  /// When the run's notes and captions appear.
  package var captionTimes: [Instant] = []

  package var nextLessonTitle: String?
  /// The titles of the challenges that go with the lesson.
  package var challengeTitles: [String] = []
  /// The titles of its design challenges, which aren't among those.
  package var designTitles: [String] = []
  /// The title of the sweep that the lesson's last page offers.
  package var curveTitle: String?
  /// Whether this is free play in which a setting may be swept.
  package var canSweep: Bool = false
  /// The titles of the lessons that go deeper.
  package var deeperTitles: [String] = []
  /// False if the learner has reached the last page without playing anything.
  package var offersReplay = true
  /// Whether the lesson's last page shows the rest of the recap, in place of its summary.
  package var showsRestOfRecap = false

  /// The errors in the lesson file that an author is editing, or nil outside author mode.
  package var authoringProblems: [String]?

  package init(
    run: VisibleRun, lesson: LessonRun?, workspace: Workspace, size: Size, progress: any ProgressReporting
  ) {
    self.run = run
    self.lesson = lesson
    self.size = size
    self.progress = progress
    isPredictionOpen = lesson?.isPrediction == true && lesson?.isQuestionOpen == true
    picture = lesson?.layout.picture
    focus = workspace.focus
    stage = workspace.stage
    detail = workspace.detail
    storyCursor = workspace.storyCursor
    chosenRequest = workspace.chosenRequest
    testEvidence = run.world.audience == .everyone ? workspace.testEvidence : nil
    lessonPanels = Self.panels(of: lesson)
  }

  /// Returns `lessonPanels`, for whoever needs nothing else from a context.
  package static func panels(of lesson: LessonRun?) -> [PanelID] {
    let panels = (lesson?.layout.panels ?? []).compactMap(PanelID.init(named:)).filter { $0 != .diagram }
    return ((lesson?.page.activity?.isAboutSettings == true ? [.settings] : []) + panels).uniqued()
  }

  var world: any WorldView { run.world }
  var audience: Audience { run.world.audience }
  var roster: Roster { run.world.roster }
  var commandText: CommandText { run.commandText }
  var generation: Int { run.generation }
  package var now: Instant { run.world.now }

  /// Whether there are too many requests to show each one.
  var isUnderLoad: Bool { (world as? any MessageSource)?.isUnderLoad == true }

  // Inlining this crashes the optimizer's CopyPropagation pass in Swift 6.3.1.
  @inline(never) var selectedNode: NodeID? { selection?.node }

  /// Returns a table's rows for display. The `nodes` table keeps a crashed node's last fields for conditions
  /// to read, but they're no longer true, so each one says "crashed" instead.
  func rows(of table: TableSchema) -> [[Value]] {
    var rows = world.rows(of: table.name) ?? []
    guard table.name == "nodes" else { return rows }
    for node in rows.indices where world.condition(of: NodeID(node)) == .down {
      for column in rows[node].indices.suffix(world.schema.nodeFields.count) {
        rows[node][column] = .text("crashed")
      }
    }
    return rows
  }

  // MARK: The stage

  /// The picture that the lesson's page or the learner has chosen, or nil for the system's usual one.
  package var picture: PictureChoice?

  /// The titles of the pictures that the learner could switch to.
  package var otherPictures: [String] = []

  /// The state of the cluster. Every access builds a new scene, so use `PanelFrame.scene` when drawing.
  package var scene: Scene { Scene(world) }

  /// Whether the picture would show more at 80x24 if the page's text made way.
  package var needsTallPicture: Bool { DiagramPanel().needsRowsOfText(in: self) }

  var stageOptions: StageOptions {
    var options = StageOptions()
    options.selection = showsSelection || partitionSides != nil ? selection : nil
    options.isSelectionDefault = isSelectionDefault
    if showsSelection || isReplay, actsOnNodes || selectedNode != nil { options.numbers = nodeNumbers }
    // Another system's numbers would be in terms that this lesson hasn't taught.
    let hidesHeadlines = isPredictionOpen || lesson?.page.scene?.scenario != nil
    options.headlineIDs = hidesHeadlines ? [] : lesson?.page.headlines?.names
    options.allowsCharts = lesson == nil
    options.audience = audience
    options.partitionSides = partitionSides
    options.hasGoal = lesson?.goal != nil
    // In free play, the next request could go to any log, and unfolding one would rearrange the picture.
    options.foldsEmptyLogs = lesson != nil || run.hasOnlyScriptedRequests
    options.isPaused = !isPlaying
    if let lesson, partitionSides == nil { options.spotlight = run.spotlight(of: lesson) }
    if let caption { options.spotlight = Spotlight(on: caption, in: world) }
    return options
  }

  /// Whether the stage marks the selection. If there's nothing to do with it, a selection that
  /// the learner didn't make would seem to be part of the story.
  private var showsSelection: Bool {
    // Only one thing at a time should look as if the arrow keys act on it.
    if focus == .settings, !isMenuOpen { return false }
    return !isSelectionDefault || audience != .everyone || focus == .inspector
      || hasActionBar && (actsOnNodes || selectedNode == nil)
  }

  /// Whether anything on this page depends on which node is selected.
  private var actsOnNodes: Bool {
    guard let activity = lesson?.page.activity else { return true }
    let needsSender = activity.permits(.request) && !activity.offers.contains { $0.command.kind == .request }
    return needsSender || activity.hasNodeFaults || activity.permits(.partition)
      || activity.permits(.view(.nodeView))
  }

  // MARK: The screen

  /// The panel that gets focus after something is selected.
  package var homePanel: PanelID { stage }

  /// Whether the space-time diagram is open.
  package var showsSpaceTime: Bool { stage == .spaceTime }

  /// The number of rows that Page Up and Page Down move in the panel that's handling an event.
  var pageHeight: Int { max(1, (rect?.height ?? 10) - 3) }

  /// Returns whether the learner or the lesson has opened a panel.
  func isRequested(_ panel: PanelID) -> Bool { stage == panel || lessonPanels.contains(panel) }

  /// Returns whether a panel that has no place of its own could be on the screen, if there's room for it.
  func mayShow(_ panel: PanelID) -> Bool { focus == panel || detail == panel || isRequested(panel) }

  // MARK: The lesson

  private final class PageMemo { var page: LessonView? }

  /// The lesson's page, which laying out a screen asks for many times.
  var page: LessonView? {
    if pageMemo.page == nil { pageMemo.page = lesson.map(run.page) }
    return pageMemo.page
  }

  /// Whether the page follows a goal in its step, and has no run or scene of its own.
  var isDiscussingAnswer: Bool {
    guard let lesson, lesson.page.scene == nil else { return false }
    switch lesson.page.task {
    case .read, .question: return lesson.pages[..<lesson.pageIndex].contains { $0.goal != nil }
    case .run, .experiment, .goal, .replay: return false
    }
  }

  /// Returns the text after a panel's name in the lesson's `panel:` line.
  func lessonArgument(for panel: PanelID) -> String? { lesson?.layout.panelArguments[panel.rawValue] }
}

/// Receives progress from a slow search, and can cancel it.
package protocol ProgressReporting: Sendable {
  func start(_ title: String)

  /// Records the completed fraction, from 0 to 1. Returns false if the work has been canceled.
  func report(_ fraction: Double) -> Bool
}
