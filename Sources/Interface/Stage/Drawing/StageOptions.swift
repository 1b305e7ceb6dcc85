import Engine
import Figures

/// What the learner and the lesson have asked the stage to show.
package struct StageOptions: Equatable, Sendable {
  package var selection: Selection?

  /// Whether the selection was made for the learner, who hasn't picked anything yet.
  package var isSelectionDefault = false

  /// The digit to show in front of each node's name.
  package var numbers: [NodeID: Int] = [:]

  /// The ids of the headlines to draw, or nil for all of them. The others leave their places blank.
  package var headlineIDs: [String]?

  /// Whether a tall stage may turn the headlines' sparklines into charts.
  package var allowsCharts = true

  package var audience = Audience.everyone

  /// The side that each node or client is on while a partition is being edited.
  package var partitionSides: [NodeID: Int]?

  package var spotlight = Spotlight()

  /// Whether time is standing still, which leaves time to read the messages' labels.
  package var isPaused = true

  /// Whether to count the messages that wait for a frozen node. A lesson's pause needs the room.
  var showsBacklogs: Bool { audience == .everyone && !isPreview && !spotlight.isOn }

  /// Whether the page has a goal, so that extra rows should go to showing more and not to spacing it out.
  package var hasGoal = false

  /// Whether an empty log gives its room to the others. Without traffic, it may never be filled.
  package var foldsEmptyLogs = false

  /// Whether this is the menu's preview, which has no labels on its links and messages.
  var isPreview = false

  package init() {}

  package func shows(_ headline: Headline) -> Bool { headlineIDs?.contains(headline.id) ?? true }

  /// Returns whether the learner or a callout has picked a message, which then has to be drawn.
  func singlesOut(_ message: MessageName) -> Bool {
    selection == .message(message) || spotlight.message == message
  }

  /// Returns whether a node's state is hidden because the stage shows another node's view.
  func hides(_ node: NodeID) -> Bool { !audience.canSee(node) }
}
