import Documents
import Engine
import Labs
import Lessons
import Panels
import Platform
import Stage
import TUI

/// The home screen, with a tab each for the lessons, practice, free play and recordings.
package struct Menu: Screen {
  package var dialogs: DialogStack = DialogStack()

  /// What a row opens.
  package enum Item: Equatable, Sendable {
    case resume(path: String)
    case assignment(file: String)
    case review, finalReview, trackTest
    /// A track to return to the menu at. No row opens one.
    case track(CourseOutline.Track)
    /// The same, for any other page.
    case page(MenuPage.Tab, title: String)
    case lesson(id: String)
    /// A glossary term, and the lesson that teaches it.
    case glossaryTerm(String, lesson: String)
    /// Something that a search has found in the course's text.
    case passage(Passage)
    /// A lesson that failed to load, with the error message.
    case brokenFile(String)
    case lab(id: String)
    case challenge(id: String)
    case drill(DrillID)
    case system(String)
    case example(ExampleScenario)
    case recording(ReplaySource)

    var passage: Passage? { if case .passage(let passage) = self { passage } else { nil } }

    init(_ lesson: Lesson) {
      self = lesson.challenge == nil ? .lesson(id: lesson.header.id) : .challenge(id: lesson.header.id)
    }
  }

  /// A selectable row: what it opens and how it's displayed.
  package struct Row: Equatable, Sendable {
    package var item: Item
    package var view: MenuView.Row
    /// Text that a search matches in addition to the title.
    var keywords: [String] = []
    /// What a lesson or a system goes by.
    var names: NameResolver.Candidate?
    /// What the preview shows, for an item that isn't itself a lesson or a system.
    var previewSubject: MenuPreview.Subject?

    var isLesson: Bool { if case .lesson = item { true } else { false } }
  }

  /// A titled group of rows, such as a chapter.
  package struct Section: Equatable, Sendable {
    package var title: String
    package var rows: [Row]
  }

  /// Every tab's pages, apart from `unopenedPractice`. There's always one for Learn.
  var pages: [MenuPage]
  /// Practice's pages, until that tab opens. Reading its drills and labs took a third of the startup time.
  var unopenedPractice: Lazy<[MenuPage]>?
  private(set) var tab = MenuPage.Tab.learn
  /// The title of the page that each tab was left on.
  private var openTitles: [MenuPage.Tab: String] = [:]
  package var statusText: StatusText = ""
  /// Nil unless the learner is searching.
  private var searchField: TextField?
  package var query: String? { searchField?.text }
  var recordings: RecordingsList?
  /// The incident or the interview that the last sitting left unfinished. It resumes from the progress file.
  var drillToResume: DrillID?
  /// The glossary and the passages, which a search looks through as well as the rows.
  var lookup = TermLookup()
  /// Whether the results were listed before the course had been indexed.
  private var lacksPassages = false
  private var searchResults: MenuPage?
  private var soughtWords = SoughtWords()
  /// The recap that's open over the list, if any.
  @Boxed private(set) var card: OpenCard?
  /// The lab that's open over the list, if any.
  @Boxed private(set) var lab: OpenLab?
  /// The live picture of the selected row, if it has one.
  @Boxed private(set) var preview: MenuPreview?
  /// The number of questions that are due for review.
  var dueCount = 0
  /// False in an assignment, where testing out would mark a lesson as done without earning its points.
  var hasChapterTests = true
  /// Whether this is a hosted assignment, which leads back to the class's menu.
  var returnsToClass = false
  /// Where the preview finds its lessons and systems. Without it, there are no pictures.
  @Boxed var previewLibrary: LessonLibrary?
  /// Whether the preview plays.
  var isMotionSmooth = true

  init(pages: [MenuPage]) {
    self.pages = pages
    updatePreview()
  }

  /// Every page, in the order of the tabs.
  var allPages: [MenuPage] {
    pages.filter { $0.tab == .learn } + (unopenedPractice?.value ?? []) + pages.filter { $0.tab != .learn }
  }

  /// The page that's listed.
  private(set) var page: MenuPage {
    get { searchResults ?? pages[pageIndex(of: tab)] }
    set { if searchResults == nil { pages[pageIndex(of: tab)] = newValue } else { searchResults = newValue } }
  }

  /// The track that decides which lesson comes next.
  package var track: CourseOutline.Track { pages[pageIndex(of: .learn)].track ?? .wholeCourse }
  /// The ID of the first unfinished lesson that's listed.
  package var firstUnfinishedLesson: String? {
    guard case .lesson(let id)? = rows.first(where: { $0.isLesson && $0.view.marker != .done })?.item else {
      return nil
    }
    return id
  }
  /// The tabs that have anything in them.
  private var tabs: [MenuPage.Tab] {
    let filled = pages.map(\.tab) + (unopenedPractice == nil ? [] : [.practice])
    return MenuPage.Tab.allCases.filter(filled.contains)
  }
  private var titledPages: [MenuPage] { pages.filter { $0.tab == tab && !$0.title.isEmpty } }
  var pageTitles: [String] { titledPages.map(\.title) }

  /// Everything that can be opened, once, with a section for each page.
  package var sections: [Section] {
    let course = pages.first { $0.track?.isWholeCourse == true }?.title
    return allPages.filter { $0.track == nil || $0.title == course }.map { page in
      Section(
        title: page.title.isEmpty || page.tab == .classwork ? page.tab.rawValue : page.title,
        rows: page.rows.filter { !$0.view.isOffer })
    }
  }

  /// The rows currently listed.
  package var rows: [Row] { page.rows }
  package var selectedIndex: Int { openRecordings?.selectedIndex ?? page.selectedIndex }
  var selectedItem: Item? {
    openRecordings?.selection.map { .recording($0.source) } ?? rows[ifPresent: selectedIndex]?.item
  }

  /// The recording of the last sitting, while the menu offers to resume it.
  private var pathToResume: String? {
    if case .resume(let path) = pages[0].rows.first?.item { path } else { nil }
  }
  /// What takes up that offer.
  package var resumeRequest: Request? {
    pathToResume.map { path in drillToResume.map { .openDrill(.latest($0)) } ?? .openRecording(path) }
  }
  /// The recordings, if they're what's listed.
  var openRecordings: RecordingsList? { tab == .recordings && query == nil ? recordings : nil }
  private var isRenaming: Bool { openRecordings?.newTitle != nil }
  /// Whether a recap or a lab is open over the list.
  private var isListCovered: Bool { card != nil || lab != nil }

  /// The contents of the screen, for `MenuPane` to draw.
  package var view: MenuView {
    let sections = page.sections.map { MenuView.Section($0.title, $0.rows.map(\.view)) }
    var view = MenuView(sections, selectedIndex: selectedIndex, status: statusText)
    view.collapsesSections = page.collapsesSections
    view.tabs.titles = tabs.map(\.rawValue)
    if let searchField {
      view.pages = MenuTabs(searching: searchField)
    } else {
      view.tabs.selectedIndex = tabs.firstIndex(of: tab)
      let titles = titledPages.map { $0.isPassed ? "\($0.title) (passed)" : $0.title }
      view.pages = MenuTabs(titles: titles, selectedIndex: pageTitles.firstIndex(of: page.title))
      view.progressSummary = page.progressSummary
    }
    return view
  }

  package var keymap: Keymap<MenuAction> { MenuKeys(menu: self).keymap }
  package var isEditingText: Bool { isRenaming || query != nil && !isListCovered }
  package var hasTypedText: Bool { isEditingText && (searchField ?? recordings?.newTitle)?.text != "" }

  /// Selects the row at `index`, clamped to the list.
  package mutating func select(_ index: Int) {
    if openRecordings != nil { recordings?.select(index) } else { recordings?.closePreview() }
    page.selectedIndex = index.clamped(toLast: rows.count - 1)
    updatePreview()
    status = ""
  }

  package mutating func perform(_ action: MenuAction, on size: Size) -> [Request] {
    switch action {
    case .select(selectedIndex): status = KeyAdvice.atEdge
    case .select(let index): select(index)
    case .switchTab(let step): open(tabs.cycle(from: tab, by: step) ?? tab)
    case .switchPage(let step): return choosePage(pageTitles.cycle(from: page.title, by: step))
    case .openSelection: return openSelection()
    case .dismissResume: dismissResume()
    case .startSearch: find("")
    case .endSearch: endSearch()
    case .openCardLesson: return card.take().map { [.openLesson($0.id, step: nil)] } ?? []
    case .closeCard:
      card = nil
      lab = nil
      select(selectedIndex)
    case .toggleLabRecap:
      lab?.showsRecap.toggle()
      statusText = lab?.instructions ?? ""
    case .renameRecording:
      recordings?.startRenaming()
      status = ""
    case .deleteRecording:
      let message = recordings?.deleteSelection()
      if let path = pathToResume, FilePath(path).metadata == nil {
        dismissResume()
      }
      status = message ?? ""
    }
    return []
  }

  package mutating func handle(_ input: Key, on size: Size) -> [Request]? {
    if input.isMouseRelease { return [] }
    if card != nil {
      let hints = keymap.footerBar(theme: Theme()).items
      status = card?.scroll(with: input, offering: hints) ?? Self.cardInstructions
    } else if lab != nil {
      let hints = keymap.footerBar(theme: Theme()).items
      let advice = lab?.card.scroll(with: input, offering: hints)
      if !input.isMouse { statusText = advice.map { StatusText($0) } ?? lab?.instructions ?? "" }
    } else if case .mouse(let mouse) = input, !isRenaming {
      return handle(mouse, on: size)
    } else if let query {
      edit(query, with: input)
    } else {
      guard tab == .recordings, let message = recordings?.handle(input) else { return nil }
      statusText = message
    }
    return []
  }

  /// A click selects a row, a click on the selected row opens it, and the wheel moves the selection.
  private mutating func handle(_ mouse: Mouse, on size: Size) -> [Request] {
    switch mouse.action {
    case .wheelUp: select(selectedIndex - 1)
    case .wheelDown: select(selectedIndex + 1)
    case .press:
      switch pane(theme: Theme()).target(at: mouse.point, on: size) {
      case .tab(let index): open(tabs[index])
      case .page(let index): if query == nil { return choosePage(pageTitles[index]) }
      case .row(selectedIndex): return openSelection()
      case .row(let index): select(index)
      case nil: break
      }
    case .drag, .release: break
    }
    return []
  }

  private mutating func openSelection() -> [Request] {
    guard let item = selectedItem else { return [] }
    switch item {
    case .resume: return resumeRequest.map { [$0] } ?? []
    case .recording(let source):
      if query == nil, recordings?.unfoldSelection() == true { return [] }
      return [recordings?.request(toWatch: source, foundBy: query) ?? source.watchRequest]
    case .assignment(let file): return [.go(.assignment(file: file, item: nil))]
    case .review: return [.review(.due)]
    case .trackTest: return [.review(.trackTest(track))]
    case .track, .page: return []
    case .finalReview: return [.review(.final)]
    case .lesson(let id), .glossaryTerm(_, lesson: let id), .challenge(let id):
      return [.openLesson(id, step: nil)]
    case .passage(let passage): return [.openPassage(passage)]
    case .lab(let id): return [.openLab(id, withHint: false)]
    case .drill(let id): return [.openDrill(.latest(id))]
    case .system(let name): return [.openSystem(name)]
    case .example(let example): return [.openExample(example)]
    case .brokenFile(let problem):
      status = problem
      return []
    }
  }

  // MARK: Tabs and pages

  /// Takes on the contents of an up-to-date menu, and keeps the tab and the track if they list the item.
  mutating func replace(with menu: Menu, selecting item: Item?) {
    let previous = self
    self = menu
    openTitles = previous.openTitles
    lookup = previous.lookup
    dialogs.history = previous.dialogs.history
    open(previous.tab)
    guard let question = previous.query, previous.selectedItem?.passage != nil else { return reveal(item) }
    // The learner left to read a passage, so restore the search results, and the row under them.
    let origin = previous.pages[previous.pageIndex(of: tab)]
    reveal(origin.rows[ifPresent: origin.selectedIndex]?.item)
    find(question)
    select(page.index(of: previous.selectedItem) ?? 0)
  }

  /// Selects an item, on another page if this one doesn't list it. It avoids changing the track.
  mutating func reveal(_ item: Item?) {
    if case .track(let track) = item { return open(track) }
    if case .page(let tab, let title) = item { return open(tab, at: title) }
    if case .recording(let source) = item {
      recordings?.select(source)
      return open(.recordings)
    }
    guard let item else { return }
    let match =
      [page, pages[pageIndex(of: .learn)]].first { $0.index(of: item) != nil }
      ?? allPages.first { $0.track?.isWholeCourse != false && $0.index(of: item) != nil }
    guard let match, let index = match.index(of: item) else { return }
    open(match.tab, at: match.title)
    select(index)
  }

  /// Ends any search, and opens a tab at the page with this title, or else where it was left.
  mutating func open(_ tab: MenuPage.Tab, at title: String? = nil) {
    searchField = nil
    searchResults = nil
    if tab == .practice { addPracticePages() }
    self.tab = tab
    if let title { openTitles[tab] = title }
    select(selectedIndex)
  }

  mutating func open(_ track: CourseOutline.Track) {
    open(.learn, at: pages.first { $0.track == track }?.title)
  }

  /// Opens one of the tab's pages. If it's a track, the next launch opens there too.
  private mutating func choosePage(_ title: String?) -> [Request] {
    open(tab, at: title)
    return page.track.map { [.record([.track($0.name)])] } ?? []
  }

  private mutating func addPracticePages() {
    pages = allPages
    unopenedPractice = nil
  }

  private func pageIndex(of tab: MenuPage.Tab) -> Int {
    let indices = pages.indices.filter { pages[$0].tab == tab }
    return indices.first { pages[$0].title == openTitles[tab] } ?? indices.first ?? 0
  }

  // MARK: Search

  package var hasPendingWork: Bool { query != nil && lacksPassages }

  package mutating func doPendingWork() {
    guard let query, lookup.passages?.search(within: PassageLookup.pollInterval) != nil else { return }
    let item = selectedItem
    find(query)
    if let index = page.index(of: item), index != selectedIndex { select(index) }
  }

  mutating func find(_ text: String) {
    if text != query { searchField = TextField(text) }
    let recorded = Section(title: MenuPage.Tab.recordings.rawValue, rows: recordings?.searchRows() ?? [])
    let passages = tab == .recordings ? nil : lookup.passages
    let search = MenuSearch(ownTerms: lookup.ownTerms, course: passages?.search())
    lacksPassages = passages != nil && search.course == nil
    var results = search.results(for: text, in: sections + [recorded])
    if tab == .recordings { results.sections.removeAll { $0.title != recorded.title } }
    searchResults = MenuPage(tab, sections: results.sections)
    soughtWords = results.words
    // Someone who searches from Free play is after a system, even if a lesson has the same name.
    let nearby = (tab == .recordings ? recorded.rows : pages[pageIndex(of: tab)].rows).map(\.item)
    select(tab == .learn ? 0 : rows.firstIndex { nearby.contains($0.item) } ?? 0)
    statusText =
      if tab == .recordings, rows.isEmpty {
        text.isEmpty
          ? "Type part of a recording's title, or an attempt's."
          : "No title matches. To search a recording's story, watch it and \(press: .key("/"))."
      } else if tab != .recordings, let notice = results.notice {
        StatusText(notice)
      } else if showsOnlyPassages {
        ""
      } else {
        "\(counted(rows.count, "match"))."
      }
  }

  private var showsOnlyPassages: Bool { searchResults?.rows.first?.item.passage != nil }

  private mutating func edit(_ query: String, with key: Key) {
    if key == .backspace, query.isEmpty { return endSearch() }
    let previous = searchField
    searchField?.handle(key)
    if searchField == previous {
      status = KeyAdvice.text(for: key, offering: keymap.footerBar(theme: Theme()).items)
    }
    if let text = searchField?.text, text != query { find(text) }
  }

  /// Returns to where the search began. A recording stays selected, so that it can be renamed or deleted.
  private mutating func endSearch() {
    if tab == .recordings, case .recording(let source) = selectedItem { recordings?.select(source) }
    open(tab)
  }

  // MARK: Recaps

  private static let cardInstructions =
    "Use the arrows to scroll, Enter to open the lesson, and Esc to go back."

  mutating func show(_ card: ReferenceCard, of id: String, on size: Size, theme: Theme) {
    self.card = OpenCard(card, of: id)
    resize(to: size, theme: theme)
    status = Self.cardInstructions
  }

  // MARK: Labs

  /// Opens a lab, and brings the list up to date with any stages that were passed in another terminal.
  mutating func show(_ update: OpenLab.Update?, on size: Size, theme: Theme) {
    guard let update else { return }
    var lab = OpenLab(LabProgress(of: update.lab, in: update.progress), in: update.library)
    lab.resize(to: size, theme: theme)
    if update.showsHint { lab.scrollToLatestHint(on: size, theme: theme) }
    self.lab = lab
    statusText =
      update.problem.map { StatusText($0) } ?? (update.showsHint ? lab.hintStatus : lab.instructions)
    guard update.library.coursework == nil else { return }
    addPracticePages()
    let labs = Self.labRows(update.progress, update.library)
    if let index = pages.firstIndex(where: { $0.index(of: .lab(id: update.lab.id)) != nil }) {
      pages[index].sections = [Section(title: "", rows: labs)]
    }
  }

  // MARK: The preview

  package var isAnimating: Bool {
    openRecordings?.preview?.isLoading ?? (!isListCovered && preview?.isAnimating == true)
  }

  package mutating func tick(_ elapsed: Duration) {
    if openRecordings != nil { recordings?.tick(elapsed) }
    guard let previewLibrary else { return }
    let isMotionSmooth = isMotionSmooth
    preview?.advance(by: elapsed, library: previewLibrary, isMotionSmooth: isMotionSmooth)
  }

  /// Stops the previews' background work, because another screen is about to cover them.
  mutating func closePreviews() {
    preview = nil
    recordings?.closePreview()
  }

  private mutating func updatePreview() {
    let subject: MenuPreview.Subject? =
      switch selectedItem {
      case .lesson(let id), .glossaryTerm(_, lesson: let id), .challenge(let id): .lesson(id: id)
      case .system(let name): .system(name)
      case .example(let example): .example(path: example.path)
      default: rows[ifPresent: selectedIndex]?.previewSubject
      }
    if subject != preview?.subject { preview = subject.map(MenuPreview.init(of:)) }
  }

  // MARK: Drawing

  package mutating func resize(to size: Size, theme: Theme) {
    recordings?.resize(to: size)
    card?.resize(to: size, theme: theme)
    lab?.resize(to: size, theme: theme)
  }

  private func pane(theme: Theme, cache: DiagramCache = DiagramCache()) -> MenuPane {
    var pane = MenuPane(view, picture: preview?.pane(theme: theme, cache: cache), theme: theme)
    pane.recordings = openRecordings.map { RecordingsPane(list: $0, theme: theme) }
    if searchResults != nil { pane.soughtWords = soughtWords }
    if showsOnlyPassages {
      pane.passages = PassagesPane(
        passages: rows.compactMap(\.item.passage), selectedIndex: selectedIndex, theme: theme)
    }
    return pane
  }

  package func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    cache.startFrame()
    let rect = Rect(canvas.size)
    if let card {
      CardPane(card.card, offset: card.offset, status: statusText, theme: theme).draw(on: &canvas, in: rect)
    } else if let lab {
      lab.pane(status: statusText, theme: theme).draw(on: &canvas, in: rect)
    } else {
      pane(theme: theme, cache: cache).draw(on: &canvas, in: rect)
    }
  }
}
