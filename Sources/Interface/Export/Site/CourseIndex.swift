import Documents
import Lessons

/// The pages that list the lessons and the challenges.
struct CourseIndex {
  let lessons: [DocumentHeader]
  let challenges: [Challenge]
  let outline: CourseOutline

  /// Returns the front page, which opens with a film that plays by itself.
  func frontPage(opening film: Film?) -> HTML {
    let chapters = Dictionary(grouping: zip(1..., lessons), by: \.1.chapter).sorted { $0.key < $1.key }
    let start = lessons.first.map { first -> HTML in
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
      \(chapters.map { chapter($0.key, items: $0.value.map { item(number: $0, lesson: $1) }) })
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
      where a move is a fault, a request or a changed setting.</p>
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
    <span class="aside">Par \(challenge.par)</span>
    <span class="summary">\(HTML(markup: challenge.summary))</span>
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

  private func item(number: Int, lesson: DocumentHeader) -> HTML {
    """
    <li><a href="\(CourseSite.path(of: lesson))" data-page="\(lesson.id)">
    <span class="name"><span class="number">\(number)</span> \(lesson.title)</span>
    <span class="aside">\(lesson.minutes) min</span>
    <span class="summary">\(HTML(markup: lesson.summary.isEmpty ? lesson.subtitle : lesson.summary))</span>
    </a></li>
    """
  }
}
