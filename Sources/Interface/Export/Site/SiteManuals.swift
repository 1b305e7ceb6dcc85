import Engine
import Lessons
import Platform

/// The manuals as pages of the site.
struct SiteManuals: Sendable {
  /// A heading and what follows it. A manual's opening has no heading.
  private struct Section {
    var heading: (text: String, level: Int, anchor: String)?
    var blocks: [Manual.Block] = []
  }

  static let indexPath = "manuals.html"

  let all: [Manual]
  let projectURL: String?

  /// The list of manuals, and a page for each.
  var pages: [SitePage] {
    guard !all.isEmpty else { return [] }
    let summary = "How to use netsplit, test with it and teach with it."
    let sections = Manual.sections.compactMap { title, names -> HTML? in
      let items = all.filter { names.contains($0.name) }.map {
        CourseIndex.item($0.title, summary: $0.summary, at: Self.path(of: $0))
      }
      guard !items.isEmpty else { return nil }
      return "<section class=\"chapter\">\n<h2>\(title)</h2>\n\(CourseIndex.list(items))\n</section>"
    }
    let content: HTML = """
      <header class="title"><h1>Manual</h1><p class="subtitle">\(summary)</p></header>
      \(sections)
      """
    let index = SitePage(path: Self.indexPath, title: "Manual", summary: summary, content: content)
    return [index] + all.map(page(of:))
  }

  /// The pictures that the pages show.
  var pictures: [CourseSite.File] {
    var files: [CourseSite.File] = []
    for case .picture(_, let path, let svg?) in all.flatMap(\.blocks) {
      let file = CourseSite.File(path: "manual/\(path)", text: svg)
      if !files.contains(where: { $0.path == file.path }) { files.append(file) }
    }
    return files
  }

  /// Returns the link to a section, or to the top if there's no such heading. It's nil without the manual.
  func path(of name: String, heading: String) -> String? {
    guard let manual = all.first(where: { $0.name == name }) else { return nil }
    let match = Self.sections(of: manual).compactMap(\.heading).first { $0.text == heading }
    return Self.path(of: manual) + (match.map { "#\($0.anchor)" } ?? "")
  }

  private static func path(of manual: Manual) -> String { "manual/\(manual.name).html" }

  /// Divides a manual at its headings. They get the same anchors as on GitHub, so a link works in both.
  private static func sections(of manual: Manual) -> [Section] {
    var sections = [Section()]
    var uses: [String: Int] = [:]
    for block in manual.blocks {
      guard case .heading(let text, let level) = block else {
        sections[sections.count - 1].blocks.append(block)
        continue
      }
      let name = text.lowercased().replacing(" ", with: "-").filter {
        $0.isLetter || $0.isNumber || "-_".contains($0)
      }
      sections.append(Section(heading: (text, level, uses[name].map { "\(name)-\($0)" } ?? name)))
      uses[name, default: 0] += 1
    }
    return sections
  }

  private func page(of manual: Manual) -> SitePage {
    let sections = Self.sections(of: manual)
    let links = sections.compactMap(\.heading).filter { $0.level == 2 }.map {
      "<a href=\"#\($0.anchor)\">\(plain($0.text))</a>" as HTML
    }
    let contents: HTML = "<nav class=\"contents\" aria-label=\"On this page\">\n\(links)\n</nav>"
    let body = sections.map { section -> HTML in
      let heading = section.heading.map { text, level, anchor -> HTML in
        "<h\(level) id=\"\(anchor)\">\(inline(text))</h\(level)>"
      }
      return "<section>\n\(heading)\n\(section.blocks.compactMap(html(of:)))\n</section>"
    }
    let content: HTML = """
      <header class="title">
      <p class="label"><a href="../\(Self.indexPath)">Manual</a></p>
      <h1>\(manual.title)</h1>
      <p class="facts">In a terminal: <code>netsplit help \(manual.name)</code></p>
      </header>
      \(links.count > 2 ? contents : nil)
      \(body)
      """
    return SitePage(
      path: Self.path(of: manual), title: manual.title, summary: manual.summary, content: content)
  }

  private func html(of block: Manual.Block) -> HTML? {
    switch block {
    case .heading: return nil
    case .paragraph(let text): return "<p>\(inline(text))</p>"
    case .list(let items): return "<ul>\n\(items.map { "<li>\(inline($0))</li>" as HTML })\n</ul>"
    case .code(let lines, _): return "<pre tabindex=\"0\"><code>\(lines.joined(separator: "\n"))</code></pre>"
    case .picture(let description, _, svg: nil): return "<p>\(description)</p>"
    case .picture(let description, let path, _):
      return "<img class=\"screen\" src=\"\(path)\" alt=\"\(description)\">"
    case .table(let header, let rows):
      let head: HTML = "<tr>\(header.map { "<th>\(inline($0))</th>" as HTML })</tr>"
      let body = rows.map { row -> HTML in "<tr>\(row.map { "<td>\(inline($0))</td>" as HTML })</tr>" }
      return "<table>\n\(header.allSatisfy(\.isEmpty) ? nil : head)\n\(body)\n</table>"
    }
  }

  private func plain(_ markup: some StringProtocol) -> String {
    InlineMarkup(Substring(markup), as: .manual).map { span in
      switch span.kind {
      case .bold, .link: plain(span.text)
      default: String(span.text)
      }
    }.joined()
  }

  private func inline(_ markup: some StringProtocol) -> HTML {
    let fragments = InlineMarkup(Substring(markup), as: .manual).map { span -> HTML in
      switch span.kind {
      case .code: "<code>\(String(span.text))</code>"
      case .bold: "<strong>\(inline(span.text))</strong>"
      case .link(let target):
        address(of: String(target)).map { "<a href=\"\($0)\">\(inline(span.text))</a>" } ?? inline(span.text)
      default: "\(String(span.text))"
      }
    }
    return HTML(joining: fragments)
  }

  /// Returns where a manual's link leads from the site, or nil if we know of nowhere that it's published.
  private func address(of target: String) -> String? {
    if target.hasPrefix("#") || target.hasPrefix("https://") { return target }
    let file = target.prefix { $0 != "#" }
    if let manual = all.first(where: { "\($0.name).md" == file }) {
      return "\(manual.name).html\(target.dropFirst(file.count))"
    }
    // Other hosts have other ways to address a file.
    guard let repository = projectURL?.wholeMatch(of: #/(https://github\.com/[^/]+/[^#?/]+?)(?:\.git)?/?/#)?.1
    else { return nil }
    return "\(repository)/blob/HEAD/\(FilePath("lessons/\(Manual.folder)/\(target)").lexicallyNormalized())"
  }
}
