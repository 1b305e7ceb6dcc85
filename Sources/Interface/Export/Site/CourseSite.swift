import Documents
import Lessons

/// The course as a static website: its lessons, challenges, examples and manuals, a glossary and search.
///
/// All links are relative and nothing is fetched, so the site works from a folder or from any web server.
package struct CourseSite: Sendable {
  package struct File: Equatable, Sendable {
    /// The path relative to the site's folder.
    package let path: String
    package let text: String
  }

  /// The page of a lesson, a challenge or an example.
  package struct LessonPage: Sendable {
    package let file: File
    let testQuestion: HTML?
  }

  private let lessons: [DocumentHeader]
  private let challenges: [Challenge]
  private let examples: [SiteExample]
  private let manuals: SiteManuals
  private let outline: CourseOutline
  private let tracks: [SiteTrack]
  private let tests: [String: TrackTest]
  private let projectURL: String?
  private let glossary: SiteGlossary

  /// - Parameters:
  ///   - lessons: The site's lessons, in reading order.
  ///   - tests: The tracks' own tests, by the name of the track.
  ///   - projectURL: Where visitors can get netsplit's source code.
  package init(
    lessons: [DocumentHeader], challenges: [Challenge] = [], examples: [SiteExample] = [],
    manuals: [Manual] = [], outline: CourseOutline = .builtIn, tests: [String: TrackTest] = [:],
    projectURL: String? = nil
  ) {
    self.lessons = lessons
    self.challenges = challenges
    self.examples = examples
    self.manuals = SiteManuals(all: manuals, projectURL: projectURL)
    self.outline = outline
    self.tests = tests
    self.projectURL = projectURL
    tracks = outline.tracks.compactMap { SiteTrack($0, of: outline, among: lessons) }
    glossary = SiteGlossary(lessons: lessons)
  }

  /// Returns the whole site, with the given pages last.
  ///
  /// - Parameters:
  ///   - film: What the front page opens with.
  ///   - search: The passages to search. Without them, only titles can be found.
  package func files(with pages: [LessonPage], opening film: Film? = nil, search: CourseSearch? = nil)
    -> [File]
  {
    let index = CourseIndex(lessons: lessons, challenges: challenges, outline: outline, tracks: tracks)
    var documents = [
      SitePage(
        path: "index.html", title: "Learn distributed systems by breaking them",
        summary: "A hands-on course on distributed systems.", content: index.frontPage(opening: film)),
      SitePage(
        path: "glossary.html", title: "Glossary", summary: "The vocabulary of distributed systems.",
        content: glossary.html),
      SitePage(path: "search.html", title: "Search", summary: "Search the course.", content: SiteSearch.html),
      SitePage(
        path: InstallGuide.path, title: "Get netsplit", summary: "Run the course in your terminal.",
        content: InstallGuide(projectURL: projectURL).html),
    ]
    if !challenges.isEmpty {
      documents.append(
        SitePage(
          path: "challenges.html", title: "Challenges", summary: "Break a system in the fewest moves.",
          content: index.challengesPage))
    }
    if !examples.isEmpty { documents.append(SiteExample.index(of: examples)) }
    documents += manuals.pages
    documents += tracks.compactMap { test(of: $0, from: pages) }
    let resources = [
      File(path: "site.css", text: String(decoding: PackageResources.site_css, as: UTF8.self)),
      File(path: "site.js", text: String(decoding: PackageResources.site_js, as: UTF8.self)),
      File(path: "search.js", text: String(decoding: PackageResources.search_js, as: UTF8.self)),
      File(path: "ranking.js", text: String(decoding: PackageResources.ranking_js, as: UTF8.self)),
      File(
        path: SiteSearch.indexPath, text: SiteSearch.index(of: search, pages: titledPages, path: link(to:))),
      File(path: "player.css", text: WebPlayer.styleSheet), File(path: "player.js", text: WebPlayer.script),
    ]
    let downloads: [File] = manuals.pictures + examples.map(\.download)
    return documents.map(file) + resources + downloads + pages.map(\.file)
  }

  /// Returns the page of a lesson or a challenge.
  ///
  /// - Parameter film: Draws one of the article's clips.
  package func page(of article: Article, film: @escaping (Clip) -> Film) -> LessonPage {
    let header = article.header
    let renderer = ArticleHTML(article: article, film: film, glossary: glossary)
    let content: HTML = """
      <article data-page="\(header.id)">
      \(article.challenge.map { introduction(of: $0) } ?? introduction(of: header))
      \(article.sections.map(renderer.html))
      \(deeperList(of: header))
      \(challengeList(of: header))
      </article>
      \(neighbors(of: article))
      """
    let path = article.challenge.map { Self.path(of: $0) } ?? Self.path(of: header)
    let page = SitePage(path: path, title: header.title, summary: header.summary, content: content)
    let isTested = tracks.contains { $0.testPath != nil && $0.outline.lessons.contains(header.id) }
    return LessonPage(
      file: file(of: page), testQuestion: isTested ? renderer.testQuestion : nil)
  }

  /// Returns the page of one of the site's examples, given a film of its whole run.
  package func page(of example: SiteExample, film: Film) -> LessonPage {
    let links = examples.firstIndex { $0.path == example.path }.map { index in
      neighbors(at: index, in: examples.map { ($0.title, $0.path) })
    }
    let page = SitePage(
      path: example.path, title: example.title, summary: example.summary,
      content: "\(example.html(with: film))\n\(links)")
    return LessonPage(file: file(of: page), testQuestion: nil)
  }

  /// Returns the path of a lesson's page. An id is only letters, digits, `-` and `_`, so it's safe in a path.
  static func path(of lesson: DocumentHeader) -> String { "lessons/\(lesson.id).html" }

  static func path(of challenge: Challenge) -> String { "challenges/\(challenge.id).html" }

  private func test(of track: SiteTrack, from pages: [LessonPage]) -> SitePage? {
    guard let path = track.testPath else { return nil }
    let ownTest = tests[track.name]
    let sections = ownTest.map(testSections(of:)) ?? testSections(oneFromEach: track.lessons, in: pages)
    let title = track.outline.testTitle
    let summary = ownTest == nil ? "One question from each lesson" : "The track's ideas, in new situations"
    let content: HTML = """
      <article data-page="\(path)">
      <header class="title"><h1>\(title)</h1><p class="facts">\(summary)</p></header>
      \(sections)
      </article>
      \(neighbors(at: track.lessons.count, in: stops(on: track)))
      """
    return SitePage(path: path, title: title, summary: summary, content: content)
  }

  private func testSections(oneFromEach lessons: [DocumentHeader], in pages: [LessonPage]) -> [HTML] {
    lessons.compactMap { lesson in
      pages.first { $0.file.path == Self.path(of: lesson) }?.testQuestion.map { question -> HTML in
        "<section>\n<h2>\(link(toLesson: lesson.id))</h2>\n\(question)\n</section>"
      }
    }
  }

  private func testSections(of test: TrackTest) -> [HTML] {
    let questions = zip(1..., test.newSitting(after: CourseProgress()).remaining).map {
      number, item -> HTML in
      // A lesson's title often names the answer, so it's folded away.
      """
      <section>
      <h2>Question \(number)</h2>
      \(QuestionHTML(item.content).quiz)
      <details><summary>Which lesson is this from?</summary><p>\(link(toLesson: item.lesson.id))</p></details>
      </section>
      """
    }
    let items = test.challenges.map { CourseIndex.item($0.content, root: "../") }
    guard !items.isEmpty else { return questions }
    let list: HTML = "<section>\n<h2>Challenges</h2>\n\(CourseIndex.list(items))\n</section>"
    return questions + [list]
  }

  private func file(of page: SitePage) -> File {
    var sections: [(title: String, path: String)] = []
    if !challenges.isEmpty { sections.append(("Challenges", "challenges.html")) }
    if !examples.isEmpty { sections.append(("Examples", SiteExample.indexPath)) }
    if !manuals.all.isEmpty { sections.append(("Manual", SiteManuals.indexPath)) }
    return File(path: page.path, text: page.document(sections: sections).source)
  }

  private var titledPages: [SiteSearch.Entry] {
    var pages = lessons.map {
      SiteSearch.Entry(title: $0.title, context: "Lesson", text: $0.summary, path: Self.path(of: $0))
    }
    pages += challenges.map {
      SiteSearch.Entry(title: $0.title, context: "Challenge", text: $0.summary, path: Self.path(of: $0))
    }
    return pages
      + examples.map {
        SiteSearch.Entry(title: $0.title, context: "Example", text: $0.summary, path: $0.path)
      }
  }

  private func link(to passage: Passage) -> String? {
    let lessonPath = lessons.first { $0.id == passage.lesson }.map { Self.path(of: $0) }
    return switch passage.place {
    case .step(let step, _): lessonPath.map { "\($0)#\(step)" }
    case .recap: lessonPath.map { "\($0)#\(DocumentSource.recapID)" }
    case .term(let term, _): glossary.path(of: term)
    case .example: examples.first { $0.title == passage.title }?.path
    case .manual(let name): manuals.path(of: name, heading: passage.heading)
    case .labRecap: nil
    }
  }

  private func link(toLesson id: String) -> HTML? {
    lessons.first { $0.id == id }.map { "<a href=\"../\(Self.path(of: $0))\">\($0.title)</a>" }
  }

  private func introduction(of header: DocumentHeader) -> HTML {
    let places = alternativesByTrack(for: header) { track, index in
      """
      <p class="label"><a href="../index.html#tracks">\(track.name) · \
      Lesson \(index + 1) of \(track.lessons.count)</a></p>
      """
    }
    let prerequisites = alternativesByTrack(for: header) { track, index in
      let earlier = track.lessons[..<index].map(\.id)
      let links = header.prerequisites.filter { earlier.contains($0) }.compactMap(link(toLesson:))
      guard !links.isEmpty else { return "" }
      return " · Builds on \(HTML(joining: Array(links.flatMap { [", ", $0] }.dropFirst())))"
    }
    return """
      <header class="title">
      \(places)
      <h1>\(header.title)</h1>
      \(header.subtitle.isEmpty ? nil : "<p class=\"subtitle\">\(HTML(markup: header.subtitle))</p>" as HTML)
      <div class="facts">\(header.minutes) min\(prerequisites)</div>
      </header>
      """
  }

  private func introduction(of challenge: Challenge) -> HTML {
    let lesson = challenge.lesson.flatMap(link(toLesson:)).map { " · Builds on \($0)" as HTML }
    return """
      <header class="title">
      <p class="label"><a href="../challenges.html">Challenge</a></p>
      <h1>\(challenge.title)</h1>
      <p class="facts">\(challenge.note.capitalizedFirst)\(lesson)</p>
      </header>
      """
  }

  private func deeperList(of lesson: DocumentHeader) -> HTML? {
    let items = lesson.deeperLessons.compactMap(link(toLesson:)).map { "<li>\($0)</li>" as HTML }
    guard !items.isEmpty else { return nil }
    return "<section>\n<h2>Go deeper</h2>\n<ul>\n\(items)\n</ul>\n</section>"
  }

  private func challengeList(of lesson: DocumentHeader) -> HTML? {
    let items = challenges.filter { $0.lesson == lesson.id }.map { CourseIndex.item($0, root: "../") }
    guard !items.isEmpty else { return nil }
    return "<section>\n<h2>Put it to use</h2>\n\(CourseIndex.list(items))\n</section>"
  }

  /// Returns a fragment for each track that has a lesson. The first shows, unless the reader is on another.
  ///
  /// - Parameter content: Returns the fragment, given the lesson's index in the track.
  private func alternativesByTrack(for lesson: DocumentHeader, content: (SiteTrack, Int) -> HTML) -> HTML {
    var fragments: [HTML] = []
    for track in tracks {
      guard let index = track.lessons.firstIndex(where: { $0.id == lesson.id }) else { continue }
      let state = fragments.isEmpty ? "" : " hidden"
      fragments.append("<div data-track=\"\(track.name)\"\(state)>\(content(track, index))</div>")
    }
    return "\(fragments)"
  }

  private func neighbors(of article: Article) -> HTML {
    if let index = challenges.firstIndex(where: { $0.id == article.challenge?.id }) {
      return neighbors(at: index, in: challenges.map { ($0.title, Self.path(of: $0)) })
    }
    return alternativesByTrack(for: article.header) { neighbors(at: $1, in: stops(on: $0)) }
  }

  private func stops(on track: SiteTrack) -> [(title: String, path: String)] {
    var pages = track.lessons.map { (title: $0.title, path: Self.path(of: $0)) }
    if let path = track.testPath { pages.append((track.outline.testTitle, path)) }
    if track.lessons.count < lessons.count { pages.append(("Choose another track", "index.html#tracks")) }
    return pages
  }

  private func neighbors(at index: Int, in pages: [(title: String, path: String)]) -> HTML {
    func link(_ label: String, relation: String, to index: Int) -> HTML? {
      guard pages.indices.contains(index) else { return nil }
      return """
        <a rel="\(relation)" href="../\(pages[index].path)">\
        <span class="label">\(label)</span> \(pages[index].title)</a>
        """
    }
    return """
      <nav class="neighbors" aria-label="Previous and next">
      \(link("Previous", relation: "prev", to: index - 1))
      \(link("Next", relation: "next", to: index + 1))
      </nav>
      """
  }
}
