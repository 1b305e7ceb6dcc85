import Documents
import Engine
import Labs
import Lessons
import Sessions

/// Builds the menu's pages.
extension Menu {
  static let resumeAction = "Continue where you left off"

  /// Creates the menu of a course, or of the assignment that the library is limited to.
  init(library: LessonLibrary, progress: CourseProgress, files: UserFiles, drills catalog: DrillCatalog) {
    let dueCards = ReviewSchedule(progress: progress, library: library, today: files.today).dueCards
    let dueCount = dueCards.count
    let messages = library.entries.compactMap(\.problem) + library.problems
    if let coursework = library.coursework {
      let drills = DrillStanding.all(
        in: catalog, history: progress.drills, files: files, coursework: coursework)
      let problems = Self.problems(messages + catalog.problems())
      let title = "Assignment \(coursework.assignment), for \(coursework.student)"
      let assigned = Self.assigned(coursework.items, progress, library, drills: drills)
      self.init(pages: [MenuPage(.learn, title, sections: [assigned, problems])])
      hasChapterTests = false
      returnsToClass = files.seat?.student != nil
      status =
        returnsToClass
        ? "Your work is handed in as you go. Go back with q to see your points."
        : "The file to hand in is saved as you go. Quit with q to see your points."
    } else {
      let tracks = Self.tracks(progress, library, problems: Self.problems(messages))
      self.init(pages: tracks + [Self.freePlay(library)])
      unopenedPractice = Lazy {
        let pages = Self.practice(progress, library, files: files, drills: catalog, dueCount: dueCount)
        return files.seat == nil ? pages : pages.map(\.hosted)
      }
      if library.course.isEmpty, library.examples.isEmpty {
        status = "No lessons found. Leave out --lessons to take the built-in course."
      }
    }
    if files.seat != nil { pages = pages.map(\.hosted) }
    if let classwork = files.loadClasswork?() { pages.append(classwork.page) }
    pages.append(MenuPage(.recordings))
    self.dueCount = dueCount
    // Finishing lessons brings questions due too, but today's work shouldn't come back as a backlog.
    if dueCards.contains(where: { $0.answer.occasion.day < files.today }) {
      offer(Self.reviewRow(dueCount: dueCount))
    }
  }

  private static func problems(_ messages: [String]) -> Section {
    let rows = messages.map {
      Row(item: .brokenFile($0), view: MenuView.Row($0, marker: .broken, details: [$0]))
    }
    return Section(title: "Problems in your files", rows: rows)
  }

  /// Lists an assignment in the teacher's order, with each item's points and what earns them.
  private static func assigned(
    _ items: [AssignedItem], _ progress: CourseProgress, _ library: LessonLibrary, drills: [DrillStanding]
  ) -> Section {
    let sections = lessons(on: .wholeCourse, progress, library) + challenges(progress, library)
    let all = (sections + DrillStanding.sections(of: drills)).flatMap(\.rows) + labRows(progress, library)
    let rows = items.compactMap { assigned -> Row? in
      let item: Item =
        switch assigned.work {
        case .lesson(let lesson): Item(lesson)
        case .drill(let id): .drill(id)
        case .lab: .lab(id: assigned.id)
        }
      guard var row = all.first(where: { $0.item == item }) else { return nil }
      row.view.note = pointsText(assigned.points)
      row.view.subtitle = assigned.name
      row.view.details = [assigned.rule] + row.view.details.prefix(1)
      if item != .lab(id: assigned.id) { row.view.details.append(Assignment.hintNotice) }
      return row
    }
    return Section(title: "\(pointsText(items.map(\.points).reduce(0, +))) in all", rows: rows)
  }

  private static func tracks(_ progress: CourseProgress, _ library: LessonLibrary, problems: Section)
    -> [MenuPage]
  {
    library.outline.tracks.compactMap { track in
      let sections = lessons(on: track, progress, library)
      guard track.isWholeCourse || !sections.isEmpty else { return nil }
      let title = track.isWholeCourse ? "\(track.name) \(library.course.count)" : track.name
      var page = MenuPage(
        .learn, title, sections: sections + [problems], collapsesSections: track.isWholeCourse)
      page.track = track
      page.isPassed = progress.hasPassed(track: track.name)
      if let part = track.parts.first {
        let doneCount: Int = part.lessons.count { progress.state(of: $0) == .done }
        if doneCount < part.lessons.count {
          page.score = "\(part.heading): \(doneCount) of \(part.lessons.count)"
        }
      }
      return page
    }
  }

  private static func practice(
    _ progress: CourseProgress, _ library: LessonLibrary, files: UserFiles, drills catalog: DrillCatalog,
    dueCount: Int
  ) -> [MenuPage] {
    let drills = DrillStanding.all(in: catalog, history: progress.drills, files: files)
    var reviews = [reviewRow(dueCount: dueCount)]
    if progress.state(of: FinalReview.lastLesson) == .done {
      let summary = "Questions and challenges from across the course, starting with your mistakes."
      let view = MenuView.Row(Review.finalTitle, details: [summary], action: "Start the review")
      reviews.append(Row(item: .finalReview, view: view))
    }
    let lists =
      DrillStanding.sections(of: drills) + [
        Section(title: MenuPage.labsTitle, rows: labRows(progress, library)),
        Section(title: "Review", rows: reviews),
      ]
    var pages = [
      MenuPage(
        .practice, MenuPage.challengesTitle, sections: challenges(progress, library), collapsesSections: true)
    ]
    pages += lists.map { MenuPage(.practice, $0.title, sections: [Section(title: "", rows: $0.rows)]) }
    pages.insert(MenuPage(.practice, "Problems", sections: [problems(catalog.problems())]), at: 0)
    return pages.filter { !$0.rows.isEmpty }
  }

  private static func freePlay(_ library: LessonLibrary) -> MenuPage {
    let chapters = library.outline.chapters
    let listed = Set(chapters.flatMap(\.systems))
    let others = library.systems.all.map(\.name).filter { !listed.contains($0) }
    let topics = chapters.map { ($0.title, $0.systems) } + [("More systems", others)]
    let sections = topics.map { title, names in
      let rows = names.compactMap { library.systems[$0]?.description }.flatMap { system in
        [row(of: system)] + library.examples(ofSystem: system.name).map { row(of: $0, in: system) }
      }
      return Section(title: title, rows: rows)
    }
    return MenuPage(.freePlay, sections: sections, collapsesSections: true)
  }

  private static func lessons(
    on track: CourseOutline.Track, _ progress: CourseProgress, _ library: LessonLibrary
  ) -> [Section] {
    let rows = library.entries(in: track).compactMap(\.header).map { header in
      let heading =
        track.isWholeCourse ? library.outline.chapter(header.chapter).heading : track.headings[header.id]
      return (heading ?? "", row(of: header, on: track, progress, library))
    }
    guard track.hasTest, let (lastHeading, _) = rows.last else { return grouped(rows) }
    let summary =
      library.testPath(of: track) == nil
      ? "See how much has stuck, and find out where to go next."
      : "Put the track's ideas to work in situations that you haven't seen. You can stop partway and resume."
    let test =
      progress.hasPassed(track: track.name)
      ? MenuView.Row(
        track.testTitle, marker: .done, details: [track.closingAdvice ?? summary],
        action: "See where to go next")
      : MenuView.Row(track.testTitle, marker: .notStarted, details: [summary], action: "Start the test")
    return grouped(rows + [(lastHeading, Row(item: .trackTest, view: test))])
  }

  private static func challenges(_ progress: CourseProgress, _ library: LessonLibrary) -> [Section] {
    let headers = library.entries.compactMap(\.header)
    let standings: [ChallengeStanding] = ChallengeStanding.all(in: library, progress: progress)
    let designs: [(heading: String, row: Row)] = standings.filter(\.challenge.isDesign).map {
      ("Now defend it", row(of: $0, library))
    }
    let rows = standings.filter { !$0.challenge.isDesign }.map { standing in
      let lesson = headers.first { $0.id == standing.challenge.lesson }
      let heading = lesson.map { library.outline.chapter($0.chapter).title }
      return (heading ?? "More challenges", row(of: standing, library))
    }
    return grouped(designs + rows)
  }

  /// Gathers rows under their headings, in the order in which the headings first appear.
  private static func grouped(_ rows: [(heading: String, row: Row)]) -> [Section] {
    var sections: [Section] = []
    for (heading, row) in rows {
      if let index = sections.firstIndex(where: { $0.title == heading }) {
        sections[index].rows.append(row)
      } else {
        sections.append(Section(title: heading, rows: [row]))
      }
    }
    return sections
  }

  // MARK: Rows

  private static func row(
    of header: DocumentHeader, on track: CourseOutline.Track, _ progress: CourseProgress,
    _ library: LessonLibrary
  )
    -> Row
  {
    let (marker, action): (MenuView.Marker, String) =
      switch progress.state(of: header.id) {
      case .notStarted: (.notStarted, "Start the lesson")
      case .inProgress where progress.rereadStep(in: header.id) != nil: (.inProgress, resumeAction)
      case .inProgress: (.inProgress, progress.isOnlyRead(header.id) ? "Go back to its goals" : resumeAction)
      case .done:
        (.done, progress.isOnlyTestedOut(header.id) ? "Tested out. Take it anyway" : "Take it again")
      }
    var details = [header.summary].filter { !$0.isEmpty }
    if marker == .done { details.append("Press r for its recap.") }
    if !header.concepts.isEmpty { details.append("Topics: \(header.concepts.joined(separator: ", ")).") }
    let earlier = track.lessons.prefix { $0 != header.id }
    let prerequisites = header.prerequisites.filter { track.isWholeCourse || earlier.contains($0) }
    if let advice = prerequisiteAdvice(prerequisites, progress, library) { details.append(advice) }
    let misconceptions = header.misconceptions.compactMap(Misconception.text)
    if !misconceptions.isEmpty {
      details.append(
        "Misconceptions it tests: " + misconceptions.map { "\"\($0)\"" }.joined(separator: ", ") + ".")
    }
    return Row(
      item: .lesson(id: header.id),
      view: MenuView.Row(
        header.title, note: progress.isOnlyRead(header.id) ? "read" : "\(header.minutes) min",
        marker: marker,
        subtitle: header.subtitle, details: details, action: action),
      names: NameResolver.Candidate(header))
  }

  static func labRows(_ progress: CourseProgress, _ library: LessonLibrary) -> [Row] {
    Lab.offered(by: library).map { lab in
      row(
        of: LabProgress(of: lab, in: progress),
        advice: prerequisiteAdvice(lab.prerequisites, progress, library))
    }
  }

  private static func row(of progress: LabProgress, advice: String?) -> Row {
    let lab = progress.lab
    let checklist = lab.stages.map { "\(progress.hasPassed($0) ? "■" : "□") \($0.heading)" }
    let details: [String?] = [
      lab.summary, checklist.joined(separator: "\n"), advice,
      "Topics: \(lab.concepts.joined(separator: ", ")).",
    ]
    let isUnderWay = progress.isStarted && !progress.isDone
    let marker: MenuView.Marker =
      if progress.isDone { .done } else if isUnderWay { .inProgress } else { .notStarted }
    let view = MenuView.Row(
      lab.title,
      note: isUnderWay ? "\(progress.passedCount)/\(lab.stages.count) stages" : "\(lab.minutes) min",
      marker: marker,
      subtitle: lab.subtitle, details: details.compactMap(\.self), action: "Read the brief")
    return Row(item: .lab(id: lab.id), view: view, keywords: lab.concepts + [lab.id, lab.subtitle, "labs"])
  }

  private static func row(of standing: ChallengeStanding, _ library: LessonLibrary) -> Row {
    let challenge = standing.challenge
    let lessonTitle = challenge.lesson.flatMap(library.title)
    let details = [challenge.summary, lessonTitle.map { "Builds on: \($0)" }]
    let view = MenuView.Row(
      challenge.title, note: standing.note, marker: standing.marker,
      subtitle: library.systems[challenge.system]?.description.title ?? challenge.system,
      details: details.compactMap(\.self), action: "Take on the challenge")
    return Row(
      item: .challenge(id: challenge.id), view: view,
      keywords: [challenge.id, challenge.system, challenge.summary, view.subtitle, "challenges"]
        + (challenge.isDesign ? ["design", "defend"] : []))
  }

  private static func row(of description: SystemDescription) -> Row {
    Row(
      item: .system(description.name),
      view: MenuView.Row(
        description.title, subtitle: "netsplit play \(description.name)",
        details: [description.summary, "Left out: \(description.omissions)."]
          + description.sources.map { "Source: \($0)." }, action: "Play with this system"),
      keywords: [description.name, description.summary],
      names: NameResolver.Candidate(id: description.name, title: description.title))
  }

  private static func row(of example: ExampleScenario, in system: SystemDescription) -> Row {
    let details = [example.description, example.source.map { "Source: \($0)" }].compactMap(\.self)
    let view = MenuView.Row(
      example.title, note: "example", subtitle: "netsplit play \(shellQuoted(example.id))", details: details,
      action: "Open the example")
    let names = [example.id, example.system, system.title, "examples", "scenarios"]
    return Row(item: .example(example), view: view, keywords: names + details)
  }

  /// Describes the prerequisites of a lesson or a lab, or returns nil if it has none. They're only advice:
  /// nothing is ever locked.
  private static func prerequisiteAdvice(
    _ ids: [String], _ progress: CourseProgress, _ library: LessonLibrary
  ) -> String? {
    let prerequisites = ids.compactMap { id in
      library.title(of: id).map { (title: $0, isDone: progress.state(of: id) == .done) }
    }
    guard !prerequisites.isEmpty else { return nil }
    let unfinishedTitles = prerequisites.filter { !$0.isDone }.map(\.title)
    let finishedTitles = prerequisites.filter(\.isDone).map(\.title)
    guard !unfinishedTitles.isEmpty else {
      return "Builds on: \(finishedTitles.joined(separator: ", ")) (done)."
    }
    let finishedNote =
      finishedTitles.isEmpty ? "" : " Already done: \(finishedTitles.joined(separator: ", "))."
    let titles = unfinishedTitles.joined(separator: ", ")
    return "Recommended first: \(titles)\(titles.hasSuffix("?") ? "" : ".")\(finishedNote)"
  }

  private static func reviewRow(dueCount: Int) -> Row {
    let details = [
      "Your lessons' quizzes come back here, with shuffled options. The ones that you got wrong come first, "
        + "and then those from lessons where you missed a prediction.",
      Review.scheduleSummary,
    ]
    let action = dueCount > 0 ? "Start the review" : "See what's coming up"
    return Row(
      item: .review, view: MenuView.Row("Review (\(dueCount) due)", details: details, action: action))
  }

  // MARK: Offers

  /// Adds a row above every track, without changing what's selected.
  private mutating func offer(_ original: Row) {
    var row = original
    row.view.isOffer = true
    for index in pages.indices where pages[index].tab.hasOffers {
      if !pages[index].sections.isEmpty { pages[index].selectedIndex += 1 }
      pages[index].sections.insert(Section(title: "", rows: [row]), at: 0)
    }
  }

  mutating func dismissResume() {
    guard case .resume = pages[0].rows.first?.item else { return }
    for index in pages.indices where pages[index].tab.hasOffers {
      pages[index].sections.removeFirst()
      pages[index].selectedIndex = max(0, pages[index].selectedIndex - 1)
    }
    select(selectedIndex)
    status = "Dismissed."
  }

  /// Adds a first row that offers to resume `recording`, unless the file is unreadable or its lesson is
  /// finished (and isn't being taken again), its challenge won or its drill over.
  mutating func offerResume(
    _ recording: UserFiles.RecordingEntry, library: LessonLibrary, progress: CourseProgress
  ) {
    guard let summary = RecordingSummary(reading: recording.path) else { return }
    guard let system = summary.system else {
      return offerDrill(at: recording.path, titled: summary.title, history: progress.drills)
    }
    let lesson = summary.lesson.map { library.currentID(of: $0, step: summary.step) }
    if lesson.flatMap(progress.win) != nil { return }
    let freePlay = summary.originLesson == nil ? library.systems[system]?.description.title : summary.title
    let subject = lesson.map { library.title(of: $0) ?? $0 } ?? freePlay ?? system
    let steps = lesson.flatMap { try? library.lesson($0) }?.steps ?? []
    if let id = lesson, progress.state(of: id) == .done {
      guard progress.currentStep(in: id) != nil, summary.step != steps.last?.id else { return }
    }
    var place = stopwatchText(ResumeNote(json: summary.resumeNote).playheadTime ?? summary.end)
    if steps.count > 1, let index = steps.firstIndex(where: { $0.id == summary.step }) {
      place = "step \(index + 1) of \(steps.count), \"\(steps[index].title)\""
    }
    let row = Row(
      item: .resume(path: recording.path),
      view: MenuView.Row(
        "Resume \(subject)", details: ["You left off at \(place)."],
        action: Self.resumeAction),
      previewSubject: lesson.map { .lesson(id: $0) } ?? .system(system))
    offerResume(row)
  }

  private mutating func offerDrill(at path: String, titled title: String, history: DrillHistory) {
    // Practice and assigned work are recorded too, but aren't in the history.
    guard let drill = history.attempts.first?.drill, drill.result == nil, path.contains(drill.record.fileStem)
    else { return }
    drillToResume = DrillID(of: drill.record)
    let view = MenuView.Row(
      "Resume \(title)", details: ["You left it unfinished."], action: Self.resumeAction)
    offerResume(Row(item: .resume(path: path), view: view))
  }

  private mutating func offerResume(_ row: Row) {
    offer(row)
    select(0)
    statusText = "\(press: .enter) to resume where you left off, or \(key: .key("n")) to dismiss."
  }
}
