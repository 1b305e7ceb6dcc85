import Engine
import Sessions
import Stage
import Stories
import TUI

extension PanelID { package static let story = PanelID("story") }

/// The run's story, with a cursor and search, or else the explanation of one of its episodes.
struct StoryPanel: Panel {
  static let info = PanelInfo(
    id: .story, title: "The story", traits: [.showsInNodeView, .searchable, .scrollable, .automatic],
    view: ViewInfo(name: "story", help: "the story of this run"),
    keys: [
      PanelKey(key: .enter, help: "go to this moment"),
      PanelKey(key: detailsKey, help: "show or hide details, or follow a failed request"),
      PanelKey(key: eventsKey, help: "list all the events", example: "view events"),
      PanelKey(key: .pageUp, help: "previous page of the story"),
      PanelKey(key: .pageDown, help: "next page of the story"),
      PanelKey(key: .home, help: "the story's first line"),
      PanelKey(key: .end, help: "the story's end"),
    ])

  static let emptyMessage = "Your moves, and what comes of them, will appear here."
  private static let eventsKey = Key.character("A")
  private static let detailsKey = Key.character("F")

  /// How many rows the reader has scrolled beyond the last line that the cursor can select.
  private var overscroll = 0
  private var isExplaining = false
  private var showsDetails = false

  /// Whether the reader has turned to an explanation's steps, so that no summary takes their place.
  private var hasOpenedSteps = false

  /// An explanation takes the picture's place, unless there's room for all of both.
  var preferredSize: PreferredSize? {
    isExplaining
      ? PreferredSize(size: Size(100, 40), minimumWidth: 90)
      : PreferredSize(size: Size(76, 16), minimumWidth: 56)
  }

  static func availability(in context: ViewContext) -> Availability { context.run.hasStory ? .all : [] }
  func isEmpty(in context: ViewContext) -> Bool { !context.run.hasStory }

  mutating func refresh(in context: ViewContext) {
    isExplaining = context.storyTab.explanation != nil
    guard !isExplaining else { return }
    overscroll = 0
    hasOpenedSteps = false
    // Another view may have selected a detail.
    if isFocused(in: context), let cursor = context.storyCursor { reveal(cursor, in: context) }
  }

  // MARK: The list

  private func listing(in context: ViewContext) -> StoryListing {
    StoryListing(context, showsDetails: showsDetails)
  }

  private mutating func reveal(_ entry: StoryEntry, in context: ViewContext) {
    if listing(in: context).hides(entry) { showsDetails = true }
  }

  private func targets(in context: ViewContext, includingDetails: Bool = false) -> [StoryItem.Target] {
    context.storyTab.explanation.map { ExplanationLayout($0, in: context).targets }
      ?? StoryListing(context, showsDetails: showsDetails || includingDetails).lines.map(
        StoryItem.Target.line) + [.ending]
  }

  /// Returns the cursor's place among the targets.
  private func cursorIndex(in targets: [StoryItem.Target], _ context: ViewContext) -> Int {
    targets.firstIndex { $0.entry?.isSame(as: context.storyCursor) == true }
      ?? targets.firstIndex { $0.entry == nil } ?? 0
  }

  private func selection(in context: ViewContext) -> StoryItem.Target? {
    let targets = targets(in: context)
    return targets[ifPresent: cursorIndex(in: targets, context)]
  }

  private func showsSummary(in context: ViewContext) -> Bool {
    guard !hasOpenedSteps, let explanation = context.storyTab.explanation,
      let area = context.rect.map(textArea)
    else { return false }
    return ExplanationLayout(explanation, in: context).needsSummary(Size(area.width, area.height))
  }

  private func page(_ size: Size, in context: ViewContext, theme: Theme) -> StoryPage {
    var cursor = isFocused(in: context) ? selection(in: context) : nil
    if let explanation = context.storyTab.explanation {
      let layout = ExplanationLayout(explanation, in: context)
      if !hasOpenedSteps, layout.needsSummary(size) { return layout.summary(size, theme: theme) }
      return layout.page(size, cursor: cursor, theme: theme)
    }
    var items = listing(in: context).items.map { $0.dated(beside: context.now) }
    if let bookmark = context.storyTab.bookmark {
      if context.audience == .everyone { items = items.map { $0.muted(after: context.now) } }
      items.append(.back(to: bookmark))
    } else {
      // There's nowhere to go from the ending, so it doesn't look selected.
      if cursor?.entry == nil { cursor = nil }
      if items.isEmpty { items.append(StoryItem(text: Self.emptyMessage, state: .muted)) }
      let ending = context.run.storyEnding.joined(separator: " ")
      if !ending.isEmpty {
        items.append(StoryItem(label: "Now", text: ending, isBold: true, target: .ending))
      }
    }
    return StoryPage(
      top: [.heading("What happened", width: size.width, theme: theme)],
      body: StoryPage.Row.list(items, cursor: cursor, width: size.width, theme: theme))
  }

  // MARK: Drawing

  /// Returns the area for the text, which leaves room for a rule if there's a neighbor on the left.
  private func textArea(of rect: Rect) -> Rect { rect.inset(left: rect.x > 0 ? 1 : 0, right: 1) }

  private func visibleRows(in rect: Rect, _ context: ViewContext, theme: Theme) -> [StoryPage.Row] {
    let area = textArea(of: rect)
    return page(Size(area.width, area.height), in: context, theme: theme)
      .visibleRows(height: area.height, overscroll: overscroll, theme: theme)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let theme = frame.theme
    let rows = visibleRows(in: rect, context, theme: theme).map(\.text)
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      if rect.x > 0 { canvas.fill(rect.split(left: 1).0, with: Cell("│", theme.style(Role.faint))) }
      TextRows(rows, width: rect.width, theme: theme).draw(on: &canvas, in: textArea(of: rect))
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  // MARK: Input

  func status(in context: ViewContext) -> PanelStatus {
    if showsSummary(in: context) {
      var status = PanelStatus(handlesEnter: true)
      status.buttons = [ActionBar.Button(.enter, "Step by step")] + followButton(in: context)
      return status
    }
    let state = context.storyTab
    let target =
      context.storyCursor == nil && state.bookmark == nil && !isExplaining ? nil : selection(in: context)
    var status = PanelStatus(handlesEnter: target?.entry != nil || state.bookmark != nil)
    if let target, case .line(let line) = target, failure(on: line, in: context) != nil {
      status.buttons = [ActionBar.Button(.enter, line.count > 1 ? "Follow the first" : "Follow it")]
    } else if status.handlesEnter {
      status.buttons = [ActionBar.Button(.enter, target?.entry == nil ? "Go back" : "Go to this moment")]
    }
    guard !isExplaining else {
      status.buttons += followButton(in: context)
      return status
    }
    let listing = listing(in: context)
    if context.lesson == nil, listing.needsExplaining {
      status.buttons.append(ActionBar.Button(keys: LatestLines.whyKey, "Why?"))
    }
    if listing.hasDetails {
      status.buttons.append(ActionBar.Button(Self.detailsKey, showsDetails ? "Hide details" : "Show details"))
    }
    status.buttons.append(ActionBar.Button(Self.eventsKey, "All events"))
    return status
  }

  /// An explanation has no details to show, so their key is free.
  private func followButton(in context: ViewContext) -> [ActionBar.Button] {
    context.storyTab.failedRequest == nil ? [] : [ActionBar.Button(Self.detailsKey, "Follow a request")]
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .move(let move) where move.isVertical: moveCursor(by: move.step, in: context)
    case .key(.pageUp): moveCursor(by: -context.pageHeight / 2 - 1, in: context)
    case .key(.pageDown): moveCursor(by: context.pageHeight / 2 + 1, in: context)
    case .key(.home): moveCursor(by: -Int(Int32.max), in: context)
    case .key(.end): moveCursor(by: Int(Int32.max), in: context)
    case .key(.enter) where showsSummary(in: context): openSteps()
    case .key(.enter): selection(in: context).map { jump(to: $0, in: context) }
    case .key(Self.detailsKey) where isExplaining && context.storyTab.failedRequest != nil:
      [.follow(context.storyTab.failedRequest)]
    case .key(Self.detailsKey): toggleDetails(in: context)
    case .key(Self.eventsKey): [.open(.events)]
    case .click(let click): jump(at: click.point, in: context)
    case .find(let isNewSearch): [.pause] + find(includingCursor: isNewSearch, in: context)
    case .show: [.showMessage("")]
    case .close where isExplaining: [.closeExplanation]
    default: nil
    }
  }

  private mutating func openSteps() -> [Intent] {
    hasOpenedSteps = true
    return [.showMessage("")]
  }

  private mutating func toggleDetails(in context: ViewContext) -> [Intent] {
    guard !isExplaining else { return [.showMessage("For the details, close this and open the story.")] }
    guard showsDetails || listing(in: context).hasDetails else {
      return [.showMessage("No details are hidden.")]
    }
    showsDetails.toggle()
    let listing = listing(in: context)
    guard let cursor = context.storyCursor, listing.hides(cursor) else { return [.showMessage("")] }
    return [.selectStoryLine(listing.lines.last { $0.time <= cursor.time }?.entry), .showMessage("")]
  }

  private mutating func moveCursor(by step: Int, in context: ViewContext) -> [Intent] {
    hasOpenedSteps = isExplaining
    let targets = targets(in: context)
    let current = cursorIndex(in: targets, context)
    let next = (current + step).clamped(toLast: targets.count - 1)
    if step < 0, overscroll > 0 {
      let rows = min(overscroll, -step)
      overscroll -= rows
      return rows == -step ? [] : moveCursor(by: step + rows, in: context)
    }
    let oldOverscroll = overscroll
    if step > 0, isExplaining, let area = context.rect.map(textArea) {
      let limit = page(Size(area.width, area.height), in: context, theme: Theme()).maxOverscroll(
        height: area.height)
      overscroll = min(limit, overscroll + step - (next - current))
      // The message that this is the end may take one of the page's rows.
      if next == current, overscroll <= oldOverscroll {
        let size = Size(area.width, area.height - 1)
        overscroll = page(size, in: context, theme: Theme()).maxOverscroll(height: size.height)
        return [.showMessage("That's the end.")]
      }
    }
    guard next != current else {
      guard overscroll == oldOverscroll else { return [] }
      return [.showMessage(step < 0 ? "That's the top." : "That's the end.")]
    }
    return [.pause, .selectStoryLine(targets[next].entry), .showMessage("")]
  }

  private mutating func jump(to target: StoryItem.Target, in context: ViewContext) -> [Intent] {
    overscroll = 0
    hasOpenedSteps = isExplaining
    if case .line(let line) = target {
      return [
        .selectStoryLine(line.entry),
        failure(on: line, in: context).map { .follow($0) } ?? .jumpInStory(to: line),
      ]
    }
    guard context.storyTab.bookmark != nil else {
      return [.showMessage("Select a line with the arrows.")]
    }
    return [.selectStoryLine(nil), .jumpInStory(to: nil)]
  }

  /// Returns the request to follow from a line that says that some failed. A move's line goes to the move.
  private func failure(on line: Story.Line, in context: ViewContext) -> RequestChoice? {
    guard context.mayFollowRequests, line.last.command == nil, let world = context.run.session?.world else {
      return nil
    }
    return RequestFinder(world).failure(on: line)
  }

  private mutating func jump(at point: Point, in context: ViewContext) -> [Intent] {
    guard let rect = context.rect,
      let target = visibleRows(in: rect, context, theme: Theme())[ifPresent: point.y - rect.y]?.target
    else { return [] }
    return jump(to: target, in: context)
  }

  /// Moves to the previous match, and wraps around.
  private mutating func find(includingCursor: Bool, in context: ViewContext) -> [Intent] {
    // An outline words some lines more fully, so those are searched as they're shown.
    let shown = targets(in: context)
    let targets = targets(in: context, includingDetails: true).map { shown.first(where: $0.isSame) ?? $0 }
    let end = min(targets.count, cursorIndex(in: targets, context) + (includingCursor ? 1 : 0))
    let needle = context.searchText.lowercased()
    let matches = (targets[end...] + targets[..<end]).compactMap { target -> Story.Line? in
      if case .line(let line) = target, line.matches(needle) { line } else { nil }
    }
    // Someone who types a fault's name wants the move before any later mention of it.
    let match =
      matches.last { includingCursor && $0.entry.command?.isFault(named: needle) == true } ?? matches.last
    guard let entry = match?.entry else {
      let advice: StatusText = "\(press: .key("\(Self.eventsKey)")) for all the events."
      return [.showMessage("No line matches \(quotedForMessage(context.searchText)). \(advice)")]
    }
    overscroll = 0
    hasOpenedSteps = isExplaining
    if !isExplaining { reveal(entry, in: context) }
    return [
      .selectStoryLine(entry),
      .showMessage("Found at \(storyTimeText(entry.time)).", hint: StatusHint.findEarlier),
    ]
  }
}

extension Story.Line {
  /// Whether a search for some lowercase text finds this line.
  package func matches(_ needle: String) -> Bool {
    text.lowercased().contains(needle) || entry.command?.isFault(named: needle) == true
  }
}

extension Command {
  /// A move's sentence may not use its name: a partition reads "cut off", and a freeze reads "froze".
  package func isFault(named name: String) -> Bool {
    guard case .fault = self else { return false }
    return self.name == name || kind == .isolate && name == "partition"
  }
}
