import Labs
import Lessons
import TUI

/// What a key can do on the home screen.
package enum MenuAction: Sendable {
  case select(index: Int)
  case switchTab(by: Int)
  case switchPage(by: Int)
  case openSelection, dismissResume
  case startSearch, endSearch
  case openCardLesson, closeCard, toggleLabRecap
  case renameRecording, deleteRecording
}

/// Builds the home screen's keymap.
struct MenuKeys {
  private typealias Binding = KeyBinding<MenuAction>

  let menu: Menu

  var keymap: Keymap<MenuAction> {
    let scroll = Binding.input([("up down", "scroll")])
    if menu.card != nil {
      let close = Binding("esc q r backspace", "close", .closeCard)
      return Keymap(footer: scroll + [Binding("enter", "open the lesson", .openCardLesson), close])
    }
    if let lab = menu.lab {
      let hint = Binding("H", "hint", request: .openLab(lab.progress.lab.id, withHint: true))
      let rest = [
        Binding("r", lab.showsRecap ? "brief" : "recap", .toggleLabRecap),
        Binding("esc q backspace", "close", .closeCard),
      ]
      return Keymap(footer: scroll + (lab.progress.isDone ? [] : [hint]) + rest, others: [hint])
    }
    if let query = menu.query {
      var keymap = Keymap(footer: arrows + [open, Binding("esc", "close", .endSearch)])
      // Once there's some text, `?` types a question mark instead of opening help.
      keymap.offersHelp = query.isEmpty
      return keymap
    }
    return menu.openRecordings.map(keymap(of:)) ?? listKeymap
  }

  private var listKeymap: Keymap<MenuAction> {
    let (starts, index, last) = (menu.page.sectionStarts, menu.selectedIndex, menu.rows.count - 1)
    let nextChapter = Binding("pgdn", "next chapter", .select(index: starts.first { $0 > index } ?? last))
    let dismiss = Binding("n", "dismiss", .dismissResume)
    var footer = navigation + [open]
    if menu.dueCount > 0 { footer.append(review) }
    if case .resume = menu.selectedItem { footer.append(dismiss) }
    footer += lessonKeys.filter { $0.refusal == nil }
    if menu.page.collapsesSections { footer.append(nextChapter) }
    let jumps = [
      nextChapter, Binding("pgup", "previous chapter", .select(index: starts.last { $0 < index } ?? 0)),
      Binding("home g", "first", .select(index: 0)), Binding("end G", "last", .select(index: last)),
    ]
    return Keymap(footer: footer + [quit], others: unlisted + jumps + (menu.tab.hasOffers ? [dismiss] : []))
  }

  private func keymap(of recordings: RecordingsList) -> Keymap<MenuAction> {
    guard recordings.newTitle != nil else {
      return Keymap(moves: recordings.moves, barHeight: 1, footer: navigation + [quit], others: unlisted)
    }
    var keymap = Keymap(
      moves: Binding.input([("enter", "Save the name"), ("esc", "Cancel")]), barHeight: 1,
      footer: Binding.input([("ctrl-u", "clear")]))
    keymap.offersHelp = false
    return keymap
  }

  private var open: Binding { Binding("enter", "open", .openSelection) }
  private var review: Binding { Binding("v", "review", request: .review(.due)) }
  private var quit: Binding {
    menu.returnsToClass
      ? Binding("q", "back", request: .go(.classMenu)) : Binding("q", "quit", request: .quit)
  }

  private var arrows: [Binding] {
    let index = menu.selectedIndex
    let count = menu.openRecordings?.entries.count ?? menu.rows.count
    let (up, down) = menu.isEditingText ? ("up", "down") : ("up k", "down j")
    return [
      Binding(up, "choose", .select(index: index - 1)).disabled(
        index > 0 ? nil : "This is the top of the list."),
      Binding(down, "choose", .select(index: index + 1)).disabled(
        index + 1 < count ? nil : "This is the end of the list."),
    ]
  }

  private var navigation: [Binding] {
    let pages = [("left", -1), ("right", 1)].map {
      Binding($0, menu.tab == .learn ? "track" : "kind", .switchPage(by: $1))
    }
    return arrows + (menu.pageTitles.count > 1 ? pages : [])
      + [Binding("tab", "section", .switchTab(by: 1)), Binding("/", "search", .startSearch)]
  }

  private var unlisted: [Binding] {
    lessonKeys + [
      review, Binding("shift-tab", "previous section", .switchTab(by: -1)),
      .unavailable(
        "esc", because: menu.returnsToClass ? "\(press: .leave) to go back." : "\(press: .leave) to quit."),
    ]
  }

  /// The recap, and the test that lets a learner skip the lesson's chapter.
  private var lessonKeys: [Binding] {
    var recap = Binding.unavailable("r", because: "Only lessons have recaps.")
    var test = Binding.unavailable("o", because: "Select a lesson to take its chapter's test.")
    if case .lesson(let id) = menu.selectedItem {
      let isDone = menu.rows[menu.selectedIndex].view.marker == .done
      recap = Binding("r", "recap", request: .openRecap(id))
        .disabled(isDone ? nil : "The recap has the answers, so finish the lesson first.")
      test = Binding("o", "chapter test", request: .review(.chapterTest(lesson: id)))
    }
    return menu.hasChapterTests ? [recap, test] : [recap]
  }
}
