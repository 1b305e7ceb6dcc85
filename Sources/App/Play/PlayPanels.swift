import Engine
import Lessons
import Sessions
import TUI
import Wording

/// Which panels there are to see, which of them has the cluster's place, and which has the keys.
extension Play {
  // MARK: The picture in the cluster's place

  /// Where the keys go after something was selected: the picture of the run that is shown.
  @inline(__always) var home: PanelID { focus == .spaceTime && isSpaceTimeSeen ? .spaceTime : picture }
  /// Where the keys are while the learner acts.
  var workplace: PanelID { named.first { Panels.type(of: $0)?.invitation(in: self) != nil } ?? home }
  /// Whether space-time is on the screen: asked for, or by itself where it has room beside the cluster. A
  /// lesson names what it wants to be seen.
  var isSpaceTimeSeen: Bool {
    picture == .spaceTime || lesson == nil && !isSpaceTimePutAway && picture == .diagram && holdsBoth
  }
  /// Whether the cluster and the diagram have room for both on this screen.
  var holdsBoth: Bool { Layout.holdsBoth(size, hasLesson: lesson != nil) }

  mutating func show(_ view: ViewCommand.View) {
    let keepsFocus = focus == .lesson && lesson?.isQuestionOpen == true
    let isPutAway = view == .cluster && isSpaceTimeSeen && holdsBoth
    setPicture(view.panel)
    isSpaceTimePutAway = isPutAway
    if !keepsFocus { focus = home }
    change(view.panel) { $0.show(view.argument, in: &$1) }
  }
  mutating func setPicture(_ panel: PanelID) {
    picture = panel
    isSpaceTimePutAway = false
    painting?.coveredPicture = nil
  }
  /// What the lesson wants in the cluster's place on a screen of that size.
  func namedPicture(on size: Size) -> PanelID {
    // Who judges the answers needs them large.
    if lesson?.layout.judge == .learner, named.contains(.history) { return .history }
    let isFree = lesson?.layout.showsCluster == false
    let panel = named.first { panel in
      guard let type = Panels.type(of: panel) else { return false }
      return type.isPicture(on: size) || isFree && type.viewName != nil
    }
    return panel ?? .diagram
  }
  /// The screen has another size: what the lesson wants may have room beside the cluster now, or no longer.
  mutating func followSize(from old: Size) {
    let before = namedPicture(on: old)
    let after = namedPicture(on: size)
    if before != after, picture == before {
      if focus == before { focus = after }
      setPicture(after)
    }
    followPanels()
  }

  /// What the key of space-time asks for.
  var spaceTimeSwitch: ViewCommand { .view(home == .spaceTime ? .cluster : .spaceTime) }
  var nextView: ViewCommand.View {
    var views: [ViewCommand.View] = [.cluster, .spaceTime, .turned, .charts, .runs]
    let hasLogs = !NodeLogs.tables(of: world.schema).isEmpty || NodeLogs(world, seenBy: nil).count > 0
    if hasLogs { views.append(ViewCommand.View(panel: .tape)) }
    if !GanttPanel.tables(of: world.schema).isEmpty { views.append(ViewCommand.View(panel: .gantt)) }
    views.append(ViewCommand.View(panel: .barChart))
    let shown = ViewCommand.View(panel: picture, argument: panels[picture]?.viewArgument ?? "")
    // What the lesson has in the cluster's place comes right after the cluster.
    let named = namedPicture(on: size)
    if !views.contains(where: { $0.panel == named }) { views.insert(ViewCommand.View(panel: named), at: 1) }
    return views.cycle(from: shown, by: 1) ?? .cluster
  }

  // MARK: What there is to see

  /// The panels that the lesson wants to be seen, besides the cluster.
  var named: [PanelID] {
    (lesson?.layout.panels ?? []).compactMap(PanelID.init(named:)).reduce(into: []) { all, panel in
      if panel != .diagram, !all.contains(panel) { all.append(panel) }
    }
  }
  /// What the lesson wants to see in a panel, as it stands behind the panel's name for `view`.
  func subject(of panel: PanelID) -> String? { lesson?.layout.subjects[panel.rawValue] }
  /// The panels that may have a place on the screen.
  var openPanels: Set<PanelID> { Set(Panels.types.filter { $0.isOpen(in: self) }.map { $0.id }) }
  /// The panels that Tab goes through. What the lesson names comes before what is always there.
  var panelsInOrder: [PanelID] {
    let reachable = Panels.types.filter { $0.isReachable(in: self) }
    let first = reachable.filter { $0.comesFirst || $0.id == picture }.map { $0.id }
    let all = reachable.map { $0.id }
    return (first + named.filter(all.contains) + all).reduce(into: []) { order, panel in
      if !order.contains(panel) { order.append(panel) }
    }
  }

  /// What Tab leads to on its way to a panel that the lesson names and that has no room; nil where there is
  /// none, or where it is far.
  var wayToHiddenPanel: String? {
    guard let lesson, comparing == nil, !named.isEmpty else { return nil }
    let cycle = panelsInOrder
    let layout = layout
    let start = cycle.firstIndex(of: focus) ?? 0
    let ahead = (1...2).compactMap { cycle.indices.cycle(from: start, by: $0) }.map { cycle[$0] }
    guard let end = ahead.firstIndex(where: { named.contains($0) && layout[$0] == nil }) else { return nil }
    let names = ahead[...end].map { panel in
      lesson.layout.panels.first { PanelID(named: $0) == panel && panel != .diagram } ?? panel.rawValue
    }
    return names.joined(separator: ", ")
  }

  // MARK: The focus

  mutating func cyclePanel(_ step: Int) {
    if let state = comparing {
      comparing?.shown = 1 - state.shown
      let name = (state.shown == 0 ? state.runs.right : state.runs.left).name
      status = "The run \(name) is highlighted."
      return
    }
    let cycle = panelsInOrder
    let current = cycle.firstIndex(of: focus) ?? 0
    if let next = cycle.indices.cycle(from: current, by: step) { focus = cycle[next] }
    followPanels()
    tellFocus()
  }
  /// Says which panel has the keys.
  mutating func tellFocus() {
    let title = Panels.type(of: focus)?.title(in: self) ?? ""
    status = "\(title) has focus. Use the arrows to move, Z to zoom."
    if focus != .lesson, let missing = lesson?.missing {
      status += " Question pending: \(missing.key) \(missing.label)."
    }
  }
  mutating func focus(on name: String) {
    let known = panelsInOrder
    guard let panel = PanelID(named: name), known.contains(panel) else {
      status = unknownName("No panel", name, among: known.map(\.rawValue))
      return
    }
    focus = panel
  }

  /// Whether Enter would have nothing to do in the panel that has the keys, and goes on in the lesson.
  var isEnterOfLesson: Bool { lesson != nil && panels[focus]?.hasChoice(in: self) == false }
}
