import Engine
import Stage
import TUI

/// The last page of a lesson or a challenge: how it went, what to remember, and where to go from here.
extension PageText {
  var closingBlocks: [Block] {
    guard view.recap.isEmpty else {
      // The page's heading has the headline.
      let recap = recapBlocks
      guard view.showsRestOfRecap else { return [block(addResultsAndReplay)] + recap + [block(addOffers)] }
      // The last paragraph goes with the offers, so that they never have a sheet to themselves.
      return recap.dropLast() + [joined(recap.suffix(1) + [block(addOffers)])]
    }
    let style = view.headlineStyle(in: theme)
    let headline = block { $0.add(view.finalHeadline, prefix: [Span(view.finalMark, style)], style: style) }
    let results = block { rows in
      for line in view.results { rows.add(line, prefix: [Span("  ")]) }
      if !view.isChallenge { addReplayOffer(&rows) }
    }
    return [headline, results, block(view.isChallenge ? addChallengeOffers : addOffers)]
  }

  /// Above the recap, the offer is always on the first sheet. It shares a row if that saves a sheet.
  private func addResultsAndReplay(_ rows: inout TextRows) {
    let sharesRow = density == .packed && view.offersReplay
    let items = view.results + (sharesRow ? ["<kbd>\(LessonView.replayKey)</kbd> **Watch a replay**"] : [])
    if !items.isEmpty { rows.add(items.joined(separator: " · "), prefix: [Span("  ")]) }
    if !sharesRow { addReplayOffer(&rows) }
  }

  private func addReplayOffer(_ rows: inout TextRows) {
    guard view.offersReplay else { return }
    let key = LessonView.replayKey
    let cap = KeyCap(key).spans(theme: theme, isFilled: true)
    rows.add("**Watch a replay** of what you did", prefix: [Span("  ")] + cap + [Span(" ")], key: Key(key))
  }

  private func addChallengeOffers(_ rows: inout TextRows) {
    if let title = view.nextLessonTitle { rows.add("Up next: **\(title)**") }
    let solution = view.withholdsSolution ? "" : "<kbd>H</kbd> to watch the best known solution, or "
    rows.add("Press \(solution)<kbd>0</kbd> to try again.")
  }

  private func addOffers(_ rows: inout TextRows) {
    var offers = [("enter", view.nextLessonTitle.map { "Up next: **\($0)**" } ?? "Back to the lessons")]
    if view.showsRestOfRecap {
      offers.append((LessonView.recapKey, "Back to the summary"))
    } else if !view.restOfRecap.isEmpty {
      offers.append((LessonView.recapKey, "Read the rest of the recap"))
    }
    if let title = view.curveTitle { offers.append((LessonView.curveKey, "Draw a curve: \(title)")) }
    offers += zip(1...9, view.deeperTitles).map { ("\($0)", "Go deeper: \($1)") }
    let noun = inflected("challenge", for: view.challengeTitles.count)
    if !view.designTitles.isEmpty {
      // One key lists them all, so they share a row.
      let extra: String =
        view.challengeTitles.isEmpty
        ? "" : ", or try \(view.challengeTitles.count == 1 ? "an" : "the") extra \(noun)"
      offers.append(("E", "Now defend it: **\(view.designTitles.joined(separator: "; "))**\(extra)"))
    } else if !view.challengeTitles.isEmpty {
      offers.append(("E", "Extra \(noun): " + view.challengeTitles.joined(separator: "; ")))
    }
    let keyWidth = KeyCap("enter").text.columns
    for (key, text) in offers {
      let cap = KeyCap(key)
      let margin = Span(String(repeating: " ", count: keyWidth - cap.text.columns))
      rows.add(text, prefix: [margin] + cap.spans(theme: theme, isFilled: true) + [Span(" ")], key: Key(key))
    }
  }
}

extension LessonView {
  /// The key that switches between the recap's summary and the rest of it.
  package static let recapKey = "r"
  /// The key that plays the lesson's recording.
  package static let replayKey = "R"
  /// The key that sweeps a setting.
  package static let curveKey: String = "S"

  /// Whether the page closes a lesson with its recap.
  var isClosingRecap: Bool { isLessonFinished && !recap.isEmpty }

  var finalMark: String { isFailed ? "□ " : "■ " }

  func headlineStyle(in theme: Theme) -> Style { theme.style(isFailed ? .bad : .good).adding(.bold) }
}
