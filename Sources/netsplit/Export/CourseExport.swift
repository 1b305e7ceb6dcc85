import Engine
import Platform
import App
import ArgumentParser
import Console
import Export
import Lessons
import Sessions
import Systems

/// `netsplit export --course`, which writes the course as a static website.
struct CourseExport: ParsableArguments {
  @Option(
    name: .customLong("course"),
    help: ArgumentHelp("Write the course to this folder as a website.", valueName: "folder"),
    completion: .directory)
  var destination: String?
  @Option(help: "The folder to read lessons from.", completion: .directory) var lessons: String?
  @Option(
    name: .customLong("project-url"),
    help: ArgumentHelp("Where the site sends visitors for netsplit's source code.", valueName: "url"))
  var projectURL: String?

  func validate() throws {
    if destination == "" { throw ValidationError("--course needs the name of a folder.") }
    if destination == nil, lessons != nil || projectURL != nil {
      throw ValidationError("--lessons and --project-url only work with --course.")
    }
    if let projectURL, !["https://", "http://"].contains(where: { projectURL.hasPrefix($0) }) {
      throw ValidationError("--project-url needs an address that starts with https:// or http://.")
    }
  }

  func write(to destination: String, force: Bool) throws {
    let library = try loadLibrary()
    do {
      let folder = try SiteFolder(destination, force: force)
      let files = try generateFiles(from: library)
      // Nothing is on disk until now. Writing is quick, so let it finish even if Ctrl-C is pressed.
      let stopSignal = StopSignal()
      try folder.update(with: files)
      stopSignal.exitIfReceived()
    } catch let failure as SiteFolder.Failure {
      throw ExitStatus.cannotOpen.error(failure.description)
    } catch let error as LessonFileError {
      throw ExitCode(error.report().rawValue)
    }
    let counts = [
      (library.entries.count, "lesson"), (library.challenges.count, "challenge"),
      (library.examples.count, "example"), (manuals(in: library).count, "manual"),
    ]
    let contents = listed(counts.filter { $0.0 > 0 }.map { counted($0.0, $0.1) })
    let index = printablePath(FilePath(destination).appending("index.html").string)
    printLine("Exported \(contents). Open \(index) in a browser.")
  }

  private func loadLibrary() throws -> LessonLibrary {
    try requireFolder(ofLessons: lessons)
    var searchPaths = LessonSearchPaths.current(folder: lessons)
    // A site is made to be published, so leave out the user's own lessons.
    searchPaths.includesOwnFiles = false
    let library = LessonLibrary(in: searchPaths)
    let problems = library.problems + library.entries.compactMap(\.problem)
    guard problems.isEmpty else {
      for problem in problems { printError(problem) }
      throw ExitCode(ExitStatus.badInput.rawValue)
    }
    guard !library.entries.isEmpty else {
      throw ExitStatus.cannotOpen.error("no *.lesson.md under \(printablePath(library.folder ?? "."))")
    }
    return library
  }

  /// Returns the manuals that are among the course's files. A teacher's own course usually has none.
  private func manuals(in library: LessonLibrary) -> [(name: String, path: String)] {
    Manual.names.compactMap { name in
      library.documents(withSuffix: "\(Manual.folder)/\(name).md").first.map { (name, $0) }
    }
  }

  private func generateFiles(from library: LessonLibrary) throws -> [CourseSite.File] {
    let headers = library.entries.compactMap(\.header)
    let ids = headers.map(\.id) + library.challenges.map(\.id)
    // Parse everything first, so that a mistake in the last lesson doesn't take minutes to show up.
    let lessons = try concurrentMap(ids.count) { index in
      Result { try library.lesson(ids[index]) }
    }.map { try $0.get() }
    var tests: [String: TrackTest] = [:]
    for track in library.outline.tracks { tests[track.name] = try library.test(of: track) }
    let examples = try library.examples.map { try SiteExample($0, systems: library.systems) }
    let manuals = try manuals(in: library).map { name, path in
      Manual(name: name, parsing: try LessonLibrary.text(at: path)) { picture in
        try? LessonLibrary.text(at: String(path.dropLast("\(name).md".count)) + picture)
      }
    }
    let site = CourseSite(
      lessons: headers, challenges: library.challenges, examples: examples, manuals: manuals,
      outline: library.outline, tests: tests, projectURL: projectURL)
    let camera = SiteCamera()
    let count = lessons.count + examples.count
    let results = ParallelResults(count: UInt64(count), jobs: nil) { index in
      if index < lessons.count { return site.page(of: Article(lessons[Int(index)]), film: camera.film(of:)) }
      let example = examples[Int(index) - lessons.count]
      return site.page(of: example, film: camera.film(ofExample: example.file))
    }
    var progress = ProgressLine()
    defer { progress.clear() }
    var pages: [CourseSite.LessonPage] = []
    while let page = try results.next() {
      pages.append(page)
      progress.update { _ in "Exporting: \(pages.count) of \(count) pages" }
    }
    let opening = try Catalog.netsplit["raft"].map { try camera.trailer(of: $0) }
    return site.files(with: pages, opening: opening, search: CourseSearch(library))
  }
}
