import Documents
import Engine
import Lessons

/// The pages that list the lessons and the challenges.
struct CourseIndex {
  let lessons: [DocumentHeader]
  let challenges: [Challenge]
  let outline: CourseOutline
  let tracks: [SiteTrack]

  /// Returns the front page, which opens with a film that plays by itself.
  func frontPage(opening film: Film?) -> HTML {
    let start = tracks.first?.lessons.first.map { first -> HTML in
      "<a class=\"button\" id=\"start\" href=\"\(CourseSite.path(of: first))\">Start the first lesson</a>"
    }
    let opening = film.map { film -> HTML in
      "<figure class=\"run opening\">\n\(HTML(trusted: WebPlayer(film).element))\n</figure>"
    }
    return """
      <header class="title front">
      <h1>Learn distributed systems by breaking them</h1>
      <p class="subtitle">Crash a leader, split a network, lose a write, and find out why.</p>
      <p class="actions">\(start)
      <a class="button quiet" href="\(InstallGuide.path)">Get netsplit</a></p>
      </header>
      \(opening)
      <p>Every picture here is a real simulation. You can read the lessons, answer their questions and watch
      a solution to each goal, and this browser will remember your answers. To make the moves yourself,
      <a href="\(InstallGuide.path)">run netsplit in a terminal</a>.</p>
      <section id="tracks">
      <h2>Choose a track</h2>
      \(tracks.map(listing))
      </section>
      """
  }

  /// The page of challenges, which are grouped by the chapters of their lessons.
  var challengesPage: HTML {
    let groups = Dictionary(grouping: challenges) { challenge in
      lessons.first { $0.id == challenge.lesson }?.chapter ?? .max
    }
    let sections = groups.sorted { $0.key < $1.key }.map { number, challenges -> HTML in
      let items = challenges.map { Self.item($0, root: "") }
      guard number == .max else { return chapter(number, items: items) }
      return "<section class=\"chapter\">\n<h2>On their own</h2>\n\(Self.list(items))\n</section>"
    }
    return """
      <header class="title">
      <h1>Challenges</h1>
      <p class="subtitle">A system, a way to win, and no instructions. Par is the fewest moves known to win,
      where a move is a fault, a request or a changed setting. In a design challenge, you choose the settings,
      and it attacks them.</p>
      </header>
      \(sections)
      """
  }

  static func list(_ items: [HTML]) -> HTML { "<ol class=\"listing\">\n\(items)\n</ol>" }

  /// - Parameter root: The way to the site's folder from the page that has the link.
  static func item(_ challenge: Challenge, root: String) -> HTML {
    """
    <li><a href="\(root)\(CourseSite.path(of: challenge))" data-page="\(challenge.id)">
    <span class="name">\(challenge.title)</span>
    <span class="aside">\(challenge.note.capitalizedFirst)</span>
    <span class="summary">\(HTML(markup: challenge.summary))</span>
    </a></li>
    """
  }

  static func item(_ title: String, summary: String, at path: String) -> HTML {
    """
    <li><a href="\(path)">
    <span class="name">\(title)</span>
    <span class="summary">\(HTML(markup: summary))</span>
    </a></li>
    """
  }

  private func chapter(_ number: Int, items: [HTML]) -> HTML {
    """
    <section class="chapter" id="chapter-\(number)">
    <p class="label">Chapter \(number)</p>
    <h2>\(outline.chapter(number).title)</h2>
    \(Self.list(items))
    </section>
    """
  }

  /// Returns a track's lessons. Only the default track starts out open, which keeps the page short.
  private func listing(of track: SiteTrack) -> HTML {
    var groups: [(heading: String?, items: [HTML])] = []
    for (number, lesson) in zip(1..., track.lessons) {
      let heading = track.headings[lesson.id]
      if groups.isEmpty || groups.last?.heading != heading { groups.append((heading, [])) }
      groups[groups.count - 1].items.append(item(number: number, lesson: lesson, in: track))
    }
    if let path = track.testPath {
      let name: HTML = "<span class=\"name\">\(track.outline.testTitle)</span>"
      groups[groups.count - 1].items.append("<li><a href=\"\(path)\" data-page=\"\(path)\">\(name)</a></li>")
    }
    let lists = groups.map { heading, items -> HTML in
      "\(heading.map { "<h3>\($0)</h3>" as HTML })\(Self.list(items))"
    }
    let minutes = track.lessons.map(\.minutes).reduce(0, +)
    let length = minutes < 90 ? "\(minutes) min" : "about \((minutes + 30) / 60) hours"
    return """
      <details class="track" data-track="\(track.name)"\(track.name == tracks.first?.name ? " open" : "")>
      <summary>\(track.name) <span>\(counted(track.lessons.count, "lesson")), \(length)</span></summary>
      \(lists)
      </details>
      """
  }

  private func item(number: Int, lesson: DocumentHeader, in track: SiteTrack) -> HTML {
    """
    <li><a href="\(CourseSite.path(of: lesson))" data-page="\(lesson.id)"
    title="\(lesson.summary.withoutMarkup)">
    <span class="name"><span class="number">\(number)</span> \(lesson.title)</span>
    <span class="aside">\(lesson.minutes) min</span>
    </a></li>
    """
  }
}
