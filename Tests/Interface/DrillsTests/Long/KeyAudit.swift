import Engine
import Lessons
import Sessions
import Stage
import TUI
import Testing

@testable import App

/// Presses and clicks every key that's drawn on one screen, each in its own copy of the app.
struct KeyAudit {
  private typealias Outcome = (app: App, frame: Canvas, didQuit: Bool)

  private static let opposites: [Key: Key] = [
    .up: .down, .down: .up, .left: .right, .right: .left, .character(","): .character("."),
    .character("."): .character(","),
  ]

  private let app: App
  private let size: Size
  private let frame: Canvas

  init(_ original: App, size: Size) {
    var app = original
    app.resize(to: size)
    self.app = app
    self.size = size
    frame = Self.frame(of: app, size)
  }

  var screenText: String { frame.rows.joined(separator: "\n") }

  /// A sentence for each key that doesn't do what it says.
  var problems: [String] {
    guard !frame.buttons.isEmpty else { return ["No keys are drawn."] }
    return deadCaps
      + frame.buttons.map(\.key).uniqued().compactMap { key in problem(with: key).map { "\(key) \($0)." } }
  }

  /// Finds key caps by their look alone, in case one was drawn without a button or with the wrong one.
  private var deadCaps: [String] {
    let arrows: [String: Key] = ["←": .left, "→": .right, "↑": .up, "↓": .down]
    let points = (0..<size.height).flatMap { y in (0..<size.width).map { Point($0, y) } }
    let palette = app.theme.palette
    // Above the footer, a heading can have the same style as a key without a fill.
    func isKey(_ point: Point) -> Bool {
      frame[point].style == palette.keyCap
        || point.y == size.height - 1 && frame[point].style == palette.barKey
    }
    return points.filter(isKey).compactMap { point in
      let text = frame[point].text
      guard text != " ", text != "-" else { return nil }
      guard let key = frame.key(at: point) else {
        // Behind a dialog, a click closes the dialog.
        return after([.mouse(Mouse(.press, point))]).frame != frame
          ? nil : "\(text) at \(point) can't be clicked."
      }
      let isNamed = arrows[text].map { $0 == key } ?? key.description.lowercased().contains(text.lowercased())
      return isNamed ? nil : "A click on \(text) at \(point) presses \(key)."
    }
  }

  private func problem(with key: Key) -> String? {
    guard let button = frame.buttons.last(where: { $0.key == key }) else { return nil }
    let pressed = after([key])
    let clicked = after([Mouse.Action.press, .release].map { .mouse(Mouse($0, button.rect.origin)) })
    // The copies share their files, so what the menu lists can differ.
    let isComparable = type(of: pressed.app.screen) == type(of: app.screen)
    if isComparable, pressed.frame != clicked.frame {
      let rows = zip(pressed.frame.rows, clicked.frame.rows).filter { $0 != $1 }.flatMap { [$0, $1] }
      return (["does one thing when it's pressed, and another when it's clicked"] + rows).joined(
        separator: "\n")
    }
    return problem(with: key, pressed) ?? (isComparable ? nil : problem(with: key, clicked))
  }

  private func problem(with key: Key, _ result: Outcome) -> String? {
    // Only a run's keymap has the keys of its dialogs, and KeyPromise doesn't know the export's.
    let isKnown = app.play.map { !($0.dialog is ExportDialog) } ?? !app.screens.hasDialog
    let binding = isKnown ? app.screen.keys[key] : nil
    if result.didQuit { return binding?.label == "quit" ? nil : "quits" }
    var new = result.app
    if new.screen.statusText == Refusal.message(forUnbound: key, in: app.screen.keys) { return "isn't bound" }
    let isAtEdge = result.frame.rows.contains { $0.contains(KeyAdvice.atEdge) }
    guard result.frame != frame, !isAtEdge else {
      // The reason may be on the screen already, from the key that led here.
      if binding?.refusal != nil, explains(result) { return nil }
      // A key that has reached the end of a list has to work one step back from there.
      let back = Self.opposites[key].map {
        [after([$0]).frame, after([$0, key]).frame]
      }
      return back?.first != back?.last ? nil : "does nothing that can be seen"
    }
    guard let binding else { return nil }
    if binding.refusal != nil { return explains(result) ? nil : "is disabled, but doesn't say why" }
    if binding.warning != nil {
      guard new.screens.hasDialog, new.drill?.record == app.drill?.record else { return "doesn't ask first" }
      _ = new.update(.enter)
    }
    guard let isKept = KeyPromise(old: app, new: new, key: key).isKept(binding.label.trimmed) else {
      return "has the label \"\(binding.label)\", which KeyPromise doesn't know"
    }
    return isKept ? nil : "doesn't do \"\(binding.label)\", and says \"\(new.screen.status)\""
  }

  private func explains(_ result: Outcome) -> Bool {
    let words = String(result.app.screen.status.prefix(20))
    return !words.isEmpty && result.frame.rows.contains { $0.contains(words) }
  }

  private func after(_ keys: [Key]) -> Outcome {
    var copy = app
    let steps = keys.map { copy.update($0) }
    while copy.screen is ReplayScreen, copy.hasPendingWork { copy.doPendingWork() }
    // A new explanation's reruns are on their own thread, and could be ahead in one copy of the app.
    if app.play?.isExplaining == false, copy.play?.isExplaining == true {
      while copy.play?.isLoadingPanels == true, copy.hasPendingWork { copy.doPendingWork() }
    }
    // A step of an incident's clock takes effect as pending work.
    if copy.drill != nil, copy.screen.keys[.character("g")] != nil { copy.doPendingWork() }
    copy.resize(to: size)
    return (copy, Self.frame(of: copy, size), steps.contains(.quit))
  }

  private static func frame(of app: App, _ size: Size) -> Canvas {
    var canvas = Canvas(size)
    // The copies share the app's own cache, in which one frame affects the next.
    app.screens.draw(with: app.screen.shownKeys, on: &canvas, theme: app.theme, cache: DiagramCache())
    return canvas
  }
}
