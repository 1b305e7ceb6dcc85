import Conditions
import Drawing
import Engine
import Lessons
import TUI
import Wording

/// The name of a part of the screen that shows one thing. Each panel names itself in its own file.
package struct PanelID: Hashable, Sendable {
  package let rawValue: String
  init(_ rawValue: String) { self.rawValue = rawValue }

  // The bars show what is true of all panels, and never have the keys.
  static let title = PanelID("title")
  static let status = PanelID("status")
  static let footer = PanelID("footer")
  package static let bars: [PanelID] = [.title, .status, .footer]

  package static let allCases = Panels.types.map { $0.id } + bars

  /// The panel in which a lesson's `panel:` is seen, by the name that it has there; nil for an unknown name.
  package init?(named name: String) {
    guard let panel = Self.byName[name] else { return nil }
    self = panel
  }
  private static let byName = Dictionary(
    uniqueKeysWithValues: Panels.types.flatMap { type in
      ([type.id.rawValue] + type.otherNames).map { ($0, type.id) }
    })
}

/// A part of the screen that shows one thing of a run: what it keeps between two frames, its keys, its
/// drawing, and what other parts of the screen say of it.
///
/// Only `id` and `draw` have no usual answer. A new panel is a type in a file or folder of its own, and a
/// line in `Panels.types`.
///
/// A function that changes the run gets it as `inout Play`. Meanwhile the panel is not among `play.panels`;
/// when the function returns it is put back, and all panels follow.
protocol Panel: Sendable {
  static var id: PanelID { get }
  /// What a lesson may call it besides.
  static var otherNames: [String] { get }
  /// What keys and lines of the prompt do only here.
  static var keys: [TableRow] { get }
  /// The commands that `perform` gets, whichever panel has the keys.
  static var verbs: [ViewVerb] { get }
  /// Whether the footer names these keys before those that play.
  static var keysComeFirst: Bool { get }
  /// Whether Tab comes to it before the panels that a lesson names.
  static var comesFirst: Bool { get }
  /// Whether `/` finds a text in it; elsewhere that finds events.
  static var isSearchable: Bool { get }
  /// Whether the wheel moves the cursor here; elsewhere it moves in time.
  static var isList: Bool { get }

  /// What it is called, as in its frame.
  static func title(in play: Play) -> String
  /// Whether there is something to show, so that it may have a place on the screen.
  static func isOpen(in play: Play) -> Bool
  /// Whether Tab leads to it.
  static func isReachable(in play: Play) -> Bool
  /// Whether a lesson that names it has it in the cluster's place on a screen of that size.
  static func isPicture(on size: Size) -> Bool
  /// What the status says if it takes the keys for the learner's turn in a lesson; nil if it does not.
  static func invitation(in play: Play) -> String?

  init()

  /// The room that it would like beside the cluster; nil where the layout alone decides.
  var wish: PanelWish? { get }
  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame)
  /// What it shows, in words, where there is no screen.
  func lines(in play: Play) -> [String]

  /// Reads what is new in the run. This is called once after every change of the run or of the screen.
  mutating func follow(_ play: Play)
  /// Whether there is more to read than one call of `follow` does, so that it is to be called again.
  func isReading(_ play: Play) -> Bool
  /// Another page of the lesson has opened.
  mutating func turnPage()

  /// The name by which `view` gives it the cluster's place; nil where it has only a place of its own.
  static var viewName: String? { get }
  /// Reads what may stand behind that name.
  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String
  /// It has got the cluster's place, with what stood behind its name.
  mutating func show(_ argument: String, in play: inout Play)
  /// What would stand behind its name now, where `v` goes through several views of it.
  var viewArgument: String { get }

  /// Does its part of a command. False if that had no effect.
  mutating func perform(_ command: ViewCommand, in play: inout Play) -> Bool
  mutating func move(_ move: Action.Move, in play: inout Play)
  /// What a number does here; nil where it selects a node.
  func command(of number: Int) -> ViewCommand?
  /// A number was pressed here. False where it has the usual effect.
  mutating func press(number: Int, in play: inout Play) -> Bool
  /// What an action does here now instead of what it usually does; nil where it does that.
  func command(for action: Action, in play: Play) -> ViewCommand?
  /// The command that Enter amounts to now, for the help; nil where there is none.
  var commandOfEnter: ViewCommand? { get }
  /// The keys that the footer names instead of the usual ones; nil for those.
  func footer(in play: Play) -> [(key: String, label: String)]?
  /// Moves by a page, or all the way.
  mutating func page(_ sign: Int, wholly: Bool, in play: inout Play)
  /// Whether something is chosen here that Enter is about; else Enter goes on in the lesson.
  func hasChoice(in play: Play) -> Bool
  mutating func enter(in play: inout Play) -> [Request]
  /// Puts away what was chosen last, or the panel itself. False where there is nothing to put away.
  mutating func close(in play: inout Play) -> Bool
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request]
  /// Whether the mouse's button was pressed here and is still down, so that dragging presses again.
  var holdsMouse: Bool { get set }
  /// The wheel was turned here. False where it has the usual effect.
  mutating func turnWheel(_ step: Int, in play: Play) -> Bool
  /// Finds `play.needle` from the cursor on, or further where it was found already.
  mutating func find(_ step: Int, isFirst: Bool, in play: inout Play)
  /// Why what is under the cursor is so; nil where `y` is about what is selected.
  func why(in play: Play) -> WhyAnswer?
}

/// What all panels of a frame are drawn with.
struct PanelFrame {
  let scene: Scene
  let theme: Theme
  let cache: DiagramCache
}

/// The room that a panel would like beside the cluster, with its frame.
package struct PanelWish: Equatable, Sendable {
  var size: Size
  /// The columns in which all of it can still be read.
  var leastWidth: Int
}

/// Where the mouse was pressed, and what of the cluster is drawn there.
struct Click {
  var point: Point
  var target: Selection?
  /// The message that was lost there.
  var loss: Loss?
  /// Whether the panel has got the keys by it.
  var givesKeys = false
}

extension Panel {
  static var otherNames: [String] { [] }
  static var keys: [TableRow] { [] }
  static var verbs: [ViewVerb] { [] }
  static var keysComeFirst: Bool { true }
  static var comesFirst: Bool { false }
  static var isSearchable: Bool { false }
  static var isList: Bool { false }
  static func title(in play: Play) -> String { "The \(id.rawValue)" }
  static func isOpen(in play: Play) -> Bool { true }
  static func isReachable(in play: Play) -> Bool { isOpen(in: play) }
  static func isPicture(on size: Size) -> Bool { false }
  var wish: PanelWish? { nil }
  static func invitation(in play: Play) -> String? { nil }
  func lines(in play: Play) -> [String] { [] }
  mutating func turnPage() {}

  mutating func follow(_ play: Play) {}
  func isReading(_ play: Play) -> Bool { false }

  static var viewName: String? { nil }
  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String { "" }
  mutating func show(_ argument: String, in play: inout Play) { play.status = "\(Self.title(in: play))." }

  mutating func move(_ move: Action.Move, in play: inout Play) { play.moveSelection(move) }
  var viewArgument: String { "" }
  mutating func perform(_ command: ViewCommand, in play: inout Play) -> Bool { false }
  var commandOfEnter: ViewCommand? { nil }
  var holdsMouse: Bool {
    get { false }
    set {}
  }
  mutating func turnWheel(_ step: Int, in play: Play) -> Bool { false }
  func command(of number: Int) -> ViewCommand? { nil }
  mutating func press(number: Int, in play: inout Play) -> Bool { false }
  func command(for action: Action, in play: Play) -> ViewCommand? { nil }
  func footer(in play: Play) -> [(key: String, label: String)]? { nil }
  mutating func page(_ sign: Int, wholly: Bool, in play: inout Play) {}
  func hasChoice(in play: Play) -> Bool { false }
  mutating func enter(in play: inout Play) -> [Request] { [] }
  mutating func close(in play: inout Play) -> Bool {
    guard play.picture == Self.id, Self.id != .diagram else { return false }
    play.show(.cluster)
    return true
  }
  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    if click.givesKeys { play.tellFocus() }
    return []
  }
  mutating func find(_ step: Int, isFirst: Bool, in play: inout Play) {}
  func why(in play: Play) -> WhyAnswer? { nil }
}

/// The panels of a run, each with what it keeps.
struct Panels: Sendable {
  /// All that there are, in the order in which Tab goes through them. A new panel is one more line.
  static let types: [any Panel.Type] = [
    DiagramPanel.self,
    SpaceTimePanel.self,
    ChartsPanel.self,
    RunsPanel.self,
    CurvePanel.self,
    MatrixPanel.self,
    LogsPanel.self,
    TapePanel.self,
    GanttPanel.self,
    BarsPanel.self,
    DeliveriesPanel.self,
    DialsPanel.self,
    LessonPanel.self,
    ConditionsPanel.self,
    InspectorPanel.self,
    HistoryPanel.self,
    EventsPanel.self,
    TimelinePanel.self,
  ]
  private static let places = Dictionary(uniqueKeysWithValues: zip(types.map { $0.id }, types.indices))
  /// The type of a panel; nil for a bar.
  static func type(of id: PanelID) -> (any Panel.Type)? { places[id].map { types[$0] } }

  /// Nil for one that is changing the run just now.
  private var panels: [(any Panel)?]

  init() { panels = Self.types.map { $0.init() } }
  private init(_ panels: [(any Panel)?]) { self.panels = panels }

  subscript(id: PanelID) -> (any Panel)? {
    get { Self.places[id].flatMap { panels.indices.contains($0) ? panels[$0] : nil } }
    set { if let place = Self.places[id], panels.indices.contains(place) { panels[place] = newValue } }
  }

  /// Lets every panel read what is new.
  mutating func follow(_ play: Play) { for place in panels.indices { panels[place]?.follow(play) } }
  mutating func turnPage() { for place in panels.indices { panels[place]?.turnPage() } }
  func lines(in play: Play) -> [String] { panels.flatMap { $0?.lines(in: play) ?? [] } }
  func isReading(_ play: Play) -> Bool { panels.contains { $0?.isReading(play) ?? false } }

  /// Takes all panels out, so that they can change while they look at the run. Nothing is copied.
  mutating func takeAll() -> Panels {
    let all = self
    self = Panels([])
    return all
  }
}

extension Play {
  /// Hands a command to the panel whose verb it has. False if it had no effect.
  @discardableResult
  mutating func hand(_ command: ViewCommand) -> Bool {
    guard let owner = Panels.types.first(where: { $0.verbs.contains(command.verb) }) else { return false }
    return change(owner.id) { $0.perform(command, in: &$1) } ?? false
  }
  /// What a panel makes of an action: the panel whose key it is, or else the one that has the keys.
  func panelCommand(for action: Action) -> ViewCommand? {
    panels[CommandTable.row(for: action)?.panel ?? focus]?.command(for: action, in: self)
  }

  /// Lets a panel change itself and the run; then all panels follow. Nil for a bar.
  @discardableResult
  mutating func change<Answer>(_ id: PanelID, _ act: (inout any Panel, inout Play) -> Answer) -> Answer? {
    guard var panel = panels[id] else { return nil }
    panels[id] = nil
    let answer = act(&panel, &self)
    panels[id] = panel
    followPanels()
    return answer
  }

  mutating func followPanels() {
    var following = panels.takeAll()
    following.follow(self)
    panels = following
  }
}
