import App
import Engine
import Export
import Platform
import Sampling
import Testing

@testable import Lessons

/// Returns each piece of `text` between `opening` and the next `closing`.
func pieces(of text: String, after opening: String, upTo closing: Character) -> [String] {
  text.split(separator: opening).dropFirst().map { String($0.prefix { $0 != closing }) }
}

/// Exports each lesson, challenge and example of the course once, and inspects its films and its page.
@Suite(.long)
struct CourseSiteTests {
  private static let headers = Studio.library.entries.compactMap(\.header)
  private static let challenges = Studio.library.challenges
  private static let ids = headers.map(\.id) + challenges.map(\.id)
  private static let track = Studio.library.outline.defaultTrack
  private static let trackTest = try? Studio.library.test(of: track)
  private static let examples = Studio.library.examples.compactMap {
    try? SiteExample($0, systems: Studio.library.systems)
  }
  private static let site = CourseSite(
    lessons: headers, challenges: challenges, examples: examples, manuals: Manual.all,
    tests: trackTest.map { [track.name: $0] } ?? [:])
  private static let sharedFiles = site.files(with: [])
  private static let sharedPages = sharedFiles.filter { $0.path.hasSuffix(".html") }
  /// Everything that a page can link to, apart from its own anchors.
  private static let sharedTargets = Set(
    sharedFiles.map(\.path) + examples.map(\.path) + headers.map { "lessons/\($0.id).html" }
      + challenges.map { "challenges/\($0.id).html" }
      + sharedPages.flatMap { anchors(in: $0.text, at: $0.path) })

  @Test func `the links of the shared pages resolve`() {
    #expect(Self.sharedPages.count == 8 + Manual.names.count)
    for page in Self.sharedPages { expectLinksToResolve(in: page.text, at: page.path) }
  }

  @Test func `a track's own test has a question from each section, and its challenges`() throws {
    let test = try #require(Self.trackTest)
    let page = try #require(Self.sharedPages.first { $0.path.hasSuffix(".test.html") }).text
    #expect(pieces(of: page, after: "<fieldset", upTo: ">").count == test.sections.count)
    #expect(test.challenges.allSatisfy { page.contains("challenges/\($0.content.id).html") })
  }

  @Test(arguments: Sample.of(ids, every: 30))
  func `every lesson exports with all its scenes, runs, solutions, values and links`(_ id: String) throws {
    let lesson = try Studio.library.lesson(id)
    let pages = lesson.steps.flatMap(Page.pages)
    let article = Article(lesson)
    expectClips(of: article, toCover: pages, in: lesson)

    // Drawing is most of an export's work, and a few frames of each film are enough to check it.
    let camera = SiteCamera(maxFrameCount: 6)
    let lessonPage = Self.site.page(of: article) { clip in
      let film = camera.film(of: clip)
      expectOrderedFrames(in: film)
      return film
    }
    let page = lessonPage.file
    #expect(Self.sharedTargets.contains(page.path))
    let text = Self.withoutPlayerData(page.text)
    expectLinksToResolve(in: text, at: page.path)
    #expect(text.ranges(of: "class=\"netsplit-player\"").count == article.clips.count)
    try expectProse(of: pages, in: text)
  }

  @Test(arguments: Sample.of(Studio.library.examples.map(\.id), every: 6))
  func `every example opens at the moment that it describes, and ends with a closing caption`(_ id: String)
    throws
  {
    let example = try #require(Self.examples.first { $0.path == "examples/\(id).html" })
    let film = SiteCamera(maxFrameCount: 4).film(ofExample: example.file)
    expectOrderedFrames(in: film)
    let text = Self.withoutPlayerData(Self.site.page(of: example, film: film).file.text)
    expectLinksToResolve(in: text, at: example.path)
    let frames = pieces(of: text, after: "data-opening-frame=\"", upTo: "\"").compactMap { Int($0) }
    #expect(frames.map { film.frames[$0].instant } == [example.file.opening?.instant ?? .zero])
    let closing = try #require(film.markers.last { $0.kind == .pause })
    #expect(film.frames[closing.frameIndex].instant == film.frames.last?.instant)
  }

  private func expectClips(of article: Article, toCover pages: [Page], in lesson: Lesson) {
    func shownPages(_ kind: Clip.Kind) -> [Page] {
      article.clips.filter { $0.kind == kind }.map(\.end.lesson.page)
    }
    let runNames = pages.compactMap { page -> String? in
      switch page.task {
      case .run, .replay: page.runName
      default: nil
      }
    }
    #expect(shownPages(.run).compactMap(\.runName) == runNames)
    #expect(shownPages(.still).compactMap(\.scene) == pages.compactMap(\.scene))
    let solvedGoals = pages.filter { page in
      guard let solution = page.goal.map(\.id).flatMap(lesson.solution) else { return false }
      return page.hasOwnRun || !solution.script.commands.isEmpty
    }
    #expect(shownPages(.solution).map(\.goalID) == solvedGoals.map(\.goalID))
    let unreached = article.clips.filter { $0.kind == .solution && $0.goalTime == nil }
    #expect(unreached.map(\.end.lesson.page.goalID) == [])
    #expect(article.clips.contains { $0.kind != .still } == (lesson.design == nil))
  }

  private func expectOrderedFrames(in film: Film) {
    #expect(film.frames.map(\.instant) == film.frames.map(\.instant).sorted(), "\(film.title)")
    #expect(film.markers.allSatisfy { film.frames.indices.contains($0.frameIndex) }, "\(film.title)")
    #expect(film.markers.allSatisfy { $0.kind != .pause || !$0.label.isEmpty }, "\(film.title)")
  }

  /// Checks that all the prose is there, in order, and that no markup or placeholder is left in it.
  private func expectProse(of pages: [Page], in text: String) throws {
    // Keys do nothing on the website, so a lesson that names one has to say where it works.
    let checked = text.replacing("in the terminal, <kbd>", with: "")
    for leak in ["(nothing yet)", "**", "&lt;kbd", "```", "<kbd>", "Press "] {
      #expect(!checked.contains(leak))
    }
    var remaining = text.replacing(#/<a class="mention"[^>]*>|</a>/#, with: "")[...]
    for case .plain(let words) in pages.flatMap(\.prose).flatMap(\.spans) {
      remaining = remaining[try #require(remaining.firstRange(of: words.escapedForMarkup)).upperBound...]
    }
  }

  private func expectLinksToResolve(in text: String, at path: String) {
    let anchors = Self.anchors(in: text, at: path)
    #expect(Set(anchors).count == anchors.count, "\(path) repeats an id")
    let links = [" href=\"", " src=\""].flatMap { pieces(of: text, after: $0, upTo: "\"") }
    #expect(links.count > 4)
    let targets = Self.sharedTargets.union(anchors)
    let brokenLinks = links.filter { link in
      let file = FilePath(path).removingLastComponent().appending(link).lexicallyNormalized()
      // Only a manual's own text can lead away from the site.
      if path.hasPrefix("manual/"), link.hasPrefix("https://") { return false }
      return link.hasPrefix("/")
        || link != "data:," && !targets.contains(link.hasPrefix("#") ? path + link : file.string)
    }
    #expect(brokenLinks == [], "\(path)")
  }

  private static func anchors(in text: String, at path: String) -> [String] {
    pieces(of: text, after: " id=\"", upTo: "\"").map { "\(path)#\($0)" }
  }

  /// The players' data is most of a page, and has markup of its own.
  private static func withoutPlayerData(_ html: String) -> String {
    let lines = html.utf8.split(separator: UInt8(ascii: "\n")).filter {
      !$0.starts(with: "<script type".utf8)
    }
    return String(decoding: Array(lines.joined(separator: " ".utf8)), as: UTF8.self)
  }
}
