import Documents
import Lessons
import Sessions
import Stage
import TUI

/// The lesson's page that a segment opens on. Its text has markup.
struct ReplayedPage: Sendable {
  /// The most text that a card can have without squeezing the picture in an 80x24 window.
  private static let cardText = Size(76, 4)

  private let title: String
  let paragraphs: [String]
  /// The picture that the page had, if that wasn't the segment's run.
  private(set) var scene: Session?
  /// Whether the text was read beside the start of the segment's run.
  let showsRun: Bool

  init(_ account: PageAccount, showsRun: Bool) {
    title = account.title
    paragraphs = account.paragraphs
    scene = showsRun ? nil : account.scene
    self.showsRun = showsRun
  }

  /// Takes a title and its paragraphs from a recording. Fails if there are no paragraphs.
  init?(recorded words: some Collection<String>, showsRun: Bool) {
    guard words.count > 1, let title = words.first else { return nil }
    self.title = title
    paragraphs = Array(words.dropFirst())
    self.showsRun = showsRun
  }

  /// Takes the page that a screen is on. Fails if it has nothing to say about the screen's run.
  init?(of play: PlayScreen, bookmarks: [Run]) {
    guard let lesson = play.lesson,
      let account = PageAccount(of: lesson, introducing: play.session, bookmarks: bookmarks),
      !account.paragraphs.isEmpty
    else { return nil }
    self.init(account, showsRun: !lesson.isReplayPage)
    // A first move that changed the number of nodes is part of the recorded scenario.
    if lesson.lesson.scenario(for: lesson.page).roster != play.session.scenario.roster,
      let puzzle = lesson.puzzle
    {
      scene = puzzle.makeSession()
    }
  }

  /// Returns the text on as few cards as will hold it. A paragraph is never split.
  ///
  /// - Parameters:
  ///   - task: The lines that end the page, which stay together.
  ///   - goal: The lines that end every card.
  func cards(endingWith task: [ProseLine] = [], goal: [ProseLine] = []) -> [IntroCard] {
    var groups: [[ProseLine]] = []
    for lines in paragraphs.map({ [ProseLine.text($0)] }) + [task] where !lines.isEmpty {
      if let last = groups.last, Self.fitsOnCard(last + lines + goal) {
        groups[groups.count - 1] += lines
      } else {
        groups.append(lines)
      }
    }
    return groups.map { IntroCard(card: ReferenceCard(title: title, lines: $0 + goal), page: self) }
  }

  private static func fitsOnCard(_ lines: [ProseLine]) -> Bool {
    var text = TextRows(width: cardText.width, theme: Theme())
    text.add(lines, theme: Theme())
    return text.rows.count <= cardText.height
  }
}

/// A card that comes before an attempt.
struct IntroCard: Sendable {
  let card: ReferenceCard
  /// Nil if the card has only what the recording says, because the lesson's page isn't available.
  var page: ReplayedPage?
}

extension ReplayedAttempt {
  /// The page that set the attempt up, unless it's missing or withheld.
  var premise: ReplayedPage? { (self as? ReplayedRun)?.page }
  var goalParagraph: String? { goal.map { "**Goal:** \($0)" } }

  /// The text of the cards that come before the attempt, without the goal.
  var introParagraphs: [String] {
    predictions.flatMap { ($0.page?.paragraphs ?? []) + $0.statement } + (premise?.paragraphs ?? [])
  }

  /// Returns the cards that come before the attempt, in the lesson's order.
  func introCards(withPremise: Bool = true) -> [IntroCard] {
    let setup = withPremise ? premise?.cards(goal: goalParagraph.map { [.text($0)] } ?? []) : nil
    return predictions.flatMap(\.introCards) + (setup ?? [])
  }
}
