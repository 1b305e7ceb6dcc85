import App
import Engine
import Export
import Lessons
import Panels
import Systems
import TUI
import TestSupport
import Testing

@Suite struct SiteTests {
  private static let camera = SiteCamera(maxFrameCount: 4)
  private static let source = """
    ---
    id: lost-number
    title: Message loss ATTACK
    subtitle: ATTACK
    summary: ATTACK
    chapter: 1
    minutes: 3
    ---

    ## predict · Five numbers ATTACK
    n1 sends five numbers. ATTACK `ATTACK` **ATTACK**

    ```scenario
    system udp-and-tcp
    seed 1
    nodes n1 n2
    ```
    ```predict p1
    Which numbers arrive? ATTACK
    - [x] All but one. ATTACK
          why: Nobody resends it. ATTACK
    - [ ] All five of them. ATTACK
          why: Nobody notices.
    ```
    ```run lossy
    at 210ms drop n1>n2 datagram#2
    until 1s
    ```
    ```watch
    gap: n2.received contains 3 -> pause "There is a gap. </script><img src=x>"
    ```
    After the **message loss**, n2 has {n2.received}.

    ## break · Your turn
    ```do
    allow: drop
    reset: mine
    ```
    ```goal g1
    Lose the last number: now >= 1s and not n2.received contains 5
    lost: n2.received contains 5 -> "It arrived. Press 0 to try again."
    ```
    ```hint
    1. <kbd>d</kbd> drops a message. ATTACK
    ```
    Now n2 has {n2.received}.

    ## verdict · No gap
    It looks complete.

    ```scene
    at 510ms drop n1>n2 datagram#5
    until 700ms
    point at n2 "Suspects nothing"
    ```

    ## recap · Recap
    ### In a minute ATTACK
    - ATTACK

    ```text
    ATTACK
    ```
    ```solution g1
    at 510ms drop n1>n2 datagram#5
    until 1s
    ```
    """

  private func sampleLesson(attack: String = "x") throws -> Lesson {
    let text = Self.source.replacing("ATTACK", with: attack)
    let (lesson, problems) = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
    return try #require(lesson, "\(problems)")
  }

  private func files(of lesson: Lesson) -> [CourseSite.File] {
    let site = CourseSite(lessons: [lesson.header])
    return site.files(with: [site.page(of: Article(lesson), film: Self.camera.film(of:))])
  }

  private func films(_ kind: Clip.Kind) throws -> [Film] {
    Article(try sampleLesson()).clips.filter { $0.kind == kind }.map(Self.camera.film(of:))
  }

  private func page(of lesson: Lesson) throws -> String { try #require(files(of: lesson).last).text }

  @Test func `a track ends with a test, whose questions bring their pictures`() throws {
    let quiz = "```quiz q\nIs it?\n- [x] No.\n      why: A.\n- [ ] Yes.\n      why: B.\n```\n"
    let text = Self.source.replacing("## recap", with: quiz + "## recap")
    let lesson = try #require(LessonText.parse(text, systems: .netsplit, panels: []).lesson)
    let outline = CourseOutline(parsing: "## Track: Short\n- lost-number\nAfter the test: Onward.")
    let site = CourseSite(lessons: [lesson.header], outline: outline)
    let files = site.files(with: [site.page(of: Article(lesson), film: Self.camera.film(of:))])
    let test = try #require(files.first { $0.path.hasSuffix(".test.html") })
    #expect(test.text.contains("Is it?") && test.text.contains("netsplit-player"))
    #expect(files[0].text.contains(test.path) && files.last?.text.contains(test.path) == true)
  }

  @Test func `live values come from the run, or from the solution after a goal`() throws {
    let values = pieces(of: try page(of: sampleLesson()), after: "class=\"value\">", upTo: "<")
    #expect(values == ["1 3 4 5", "1 2 3 4"])
  }

  @Test func `a prediction's answer appears only after its run, and is folded away`() throws {
    let html = try page(of: sampleLesson())
    let controller = try #require(html.firstRange(of: "<figure class=\"run\">"))
    let before = html[..<controller.lowerBound]
    #expect(before.contains("All but one."))
    #expect(!before.contains("Nobody resends") && !before.contains("right"))
    let result = try #require(pieces(of: html, after: "<details class=\"result\"", upTo: ">").first)
    #expect(!result.contains(" open") && html.contains("Nobody resends"))
  }

  @Test func `a recap is folded after its summary, and terms link to the glossary even if they aren't bold`()
    throws
  {
    let term = try #require(Glossary.entry(of: "quorum"))
    let text = Self.source.replacing("lost-number", with: term.lesson)
      .replacing("### In a minute ATTACK", with: "### In a minute\nQuorums overlap.\n\n### Details")
    let html = try page(of: #require(LessonText.parse(text, systems: .netsplit, panels: []).lesson))
    let folded = try #require(html.split(separator: "<details class=\"rest\">").dropFirst().first)
    #expect(folded.contains("<h3>Details</h3>") && !folded.contains("overlap"))
    #expect(
      pieces(of: html, after: "glossary.html#quorum\"", upTo: "<").contains { $0.hasSuffix(">Quorums") })
  }

  @Test func `options are in the same order as in the terminal`() throws {
    let lesson = try Studio.library.lesson("timeouts")
    func order(in lesson: Lesson) -> [String] {
      lesson.steps.flatMap(Page.pages).flatMap { page -> [String] in
        guard case .question(let question, _) = page.task else { return [] }
        return question.options.map { "\($0.number)" }
      }
    }
    let html = try page(of: lesson)
    #expect(pieces(of: html, after: " value=\"", upTo: "\"") == order(in: LessonRun(lesson).lesson))
    #expect(order(in: LessonRun(lesson).lesson) != order(in: lesson))
  }

  @Test func `advice about keys is left out, and the rest stays`() throws {
    let html = try page(of: sampleLesson(attack: "Aim well."))
    #expect(html.contains("netsplit learn lost-number --step break") && html.contains("<p>Aim well.</p>"))
    #expect(html.contains("It arrived.") && !html.contains("<kbd>") && !html.contains("Press 0"))
  }

  @Test func `a hostile lesson adds no elements or attributes`() throws {
    let hostile = try files(of: sampleLesson(attack: "x</script><img src=x>\" onclick='y'<!--"))
    for (file, harmless) in zip(hostile, try files(of: sampleLesson())) where file.path.hasSuffix(".html") {
      #expect(!file.text.contains("<img") && !file.text.contains("\" onclick"), "\(file.path)")
      #expect(file.text.count { $0 == "<" } == harmless.text.count { $0 == "<" }, "\(file.path)")
    }
  }

  @Test func `a film has a marker where the lesson pauses`() throws {
    let pauses = try films(.run).flatMap(\.markers).filter { $0.kind == .pause }
    #expect(pauses.count == 1 && pauses[0].label.hasPrefix("There is a gap."))
  }

  @Test func `a scene is drawn at its moment, with its callout`() throws {
    let scene = try #require(try films(.still).last)
    #expect(scene.frames.map(\.instant.microseconds) == [700_000])
    #expect(
      String(String.UnicodeScalarView(scene.lastScreen.cells.map(\.scalar))).contains("Suspects nothing"))
  }

  @Test func `a solution is filmed up to its goal, and is folded away`() throws {
    #expect(try films(.solution).map { $0.markers.map(\.kind) } == [[.fault, .violation, .goal]])
    let html = try page(of: sampleLesson())
    let solution = try #require(html.firstRange(of: "<details class=\"solution\">"))
    #expect(!html[..<solution.lowerBound].contains("<div>Dropped") && html.contains("<div>Dropped"))
  }

  @Test func `the project's address is escaped, and only appears if there is one`() {
    let address = "https://example.com/?a=\"b\""
    for (url, expected) in [(address, true), (nil, false)] as [(String?, Bool)] {
      let text = CourseSite(lessons: [], projectURL: url).files(with: []).map(\.text).joined()
      #expect(text.contains("href=\"\(address.escapedForMarkup)\"") == expected)
    }
  }

  @Test func `a course without examples or manuals has no links to them`() {
    let front = CourseSite(lessons: []).files(with: [])[0].text
    #expect(!front.contains("examples.html") && !front.contains("manuals.html"))
  }

  @Test func `an example with any name can be found and downloaded, and adds no elements`() throws {
    let folder = try TemporaryFolder()
    defer { withExtendedLifetime(folder) {} }
    let prose = ["title", "description", "source", "try"].map { "\($0) \"<img src=x>\"\n" }.joined()
    let text = prose + "system udp-and-tcp  # A comment\nuntil 10ms\n"
    try folder.write("week #1?.scenario", text)
    let paths = LessonSearchPaths(folder: folder.path, environment: [:], workingFolder: "/")
    let listed = try #require(LessonLibrary(paths, systems: .netsplit, panels: []).examples.first)
    let example = try SiteExample(listed, systems: .netsplit)
    let site = CourseSite(lessons: [], examples: [example])
    let files = site.files(with: [site.page(of: example, film: Self.camera.film(ofExample: example.file))])
    #expect(!example.path.contains(where: " #?".contains))
    #expect(files.first { $0.path.hasSuffix(".scenario") }?.text == text)
    #expect(files.first { $0.path == "search-index.js" }?.text.contains("week") == true)
    #expect(!files.contains { $0.path.hasSuffix(".html") && $0.text.contains("<img") })
  }

  @Test(arguments: [nil, "https://example.com/a/b", "https://github.com/a/b.git"])
  func `a manual links only to what's published, and its code stays as it is`(_ url: String?) throws {
    let text = "# A\n\n## Why?\n\n## Why?\n\n**[`Up`](a.md#why-1)** [guide](../README.md) `[<b>](**c**)`"
    let site = CourseSite(lessons: [], manuals: [Manual(name: "a", parsing: text)], projectURL: url)
    let page = try #require(site.files(with: []).first { $0.path == "manual/a.html" }).text
    #expect(pieces(of: page, after: " id=\"", upTo: "\"") == ["why", "why-1"])
    #expect(page.contains("<strong><a href=\"a.html#why-1\"><code>Up</code></a></strong>"))
    #expect(page.contains("guide") && page.contains("<code>[&lt;b&gt;](**c**)</code>"))
    let links = pieces(of: page, after: " href=\"", upTo: "\"").filter { $0.hasSuffix(".md") }
    let isOnGitHub = url?.contains("github") == true
    #expect(links == (isOnGitHub ? ["https://github.com/a/b/blob/HEAD/lessons/README.md"] : []))
  }

  @Test func `a manual's picture is published with it, or else described`() throws {
    let text = "# A\n\n![A \"ring\"](pictures/ring.svg)\n\n![A queue](pictures/gone.svg)"
    let manual = Manual(name: "a", parsing: text) { $0 == "pictures/ring.svg" ? "<svg/>" : nil }
    let files = CourseSite(lessons: [], manuals: [manual]).files(with: [])
    #expect(files.filter { $0.path.hasSuffix(".svg") }.map(\.path) == ["manual/pictures/ring.svg"])
    let page = try #require(files.first { $0.path == "manual/a.html" }).text
    #expect(page.contains("src=\"pictures/ring.svg\" alt=\"A &quot;ring&quot;\""))
    #expect(page.contains("<p>A queue</p>") && !page.contains("gone.svg"))
  }

  @Test func `the same lesson gives the same bytes`() throws {
    #expect(try files(of: sampleLesson()) == files(of: sampleLesson()))
  }
}
