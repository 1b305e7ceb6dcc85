import Engine
import Lessons
import Sessions
import Stage
import TUI
import Testing

@testable import App

/// Presses and clicks every key that's drawn on one screen, each in its own copy of the app.
struct KeyAudit {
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
    return points.filter { frame[$0].style == app.theme.palette.keyCap }.compactMap { point in
      let text = frame[point].text
      guard text != " ", text != "-" else { return nil }
      guard let key = frame.key(at: point) else {
        // Behind a dialog, a click closes the dialog.
        return changes(after([.mouse(Mouse(.press, point))]).app)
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
    // The copies share their files, so what an export is called, or what the menu lists, can differ.
    let isComparable = key != .character("X") && type(of: pressed.app.screen) == type(of: app.screen)
    if isComparable, Self.frame(of: pressed.app, size) != Self.frame(of: clicked.app, size) {
      return "does one thing when it's pressed, and another when it's clicked"
    }
    return problem(with: key, pressed) ?? problem(with: key, clicked)
  }

  private func problem(with key: Key, _ result: (app: App, didQuit: Bool)) -> String? {
    let binding = app.screens.hasDialog ? nil : app.screen.keys[key]
    if result.didQuit { return binding?.label == "quit" ? nil : "quits" }
    var new = result.app
    if new.screen.status == Refusal.message(forUnbound: key) { return "isn't bound" }
    guard changes(new) else {
      // A key that has reached the end of a list has to work one step back from there.
      let back = Self.opposites[key].map {
        [after([$0]).app, after([$0, key]).app].map { Self.frame(of: $0, size) }
      }
      return back?.first != back?.last ? nil : "does nothing that can be seen"
    }
    guard let binding else { return nil }
    if binding.refusal != nil { return explains(new) ? nil : "is disabled, but doesn't say why" }
    if binding.warning != nil {
      guard new.screens.hasDialog, new.drill?.record == app.drill?.record else { return "doesn't ask first" }
      _ = new.update(.enter)
    }
    guard let isKept = KeyPromise(old: app, new: new, key: key).isKept(binding.label.trimmed) else {
      return "has the label \"\(binding.label)\", which KeyPromise doesn't know"
    }
    return isKept ? nil : "doesn't do \"\(binding.label)\", and says \"\(new.screen.status)\""
  }

  private func explains(_ new: App) -> Bool {
    let words = String(new.screen.status.prefix(20))
    return !words.isEmpty && Self.frame(of: new, size).rows.contains { $0.contains(words) }
  }

  private func after(_ keys: [Key]) -> (app: App, didQuit: Bool) {
    var copy = app
    let steps = keys.map { copy.update($0) }
    while copy.screen is ReplayScreen, copy.hasPendingWork { copy.doPendingWork() }
    // A step of an incident's clock takes effect as pending work.
    if copy.drill != nil, copy.screen.keys[.character("g")] != nil { copy.doPendingWork() }
    copy.resize(to: size)
    return (copy, steps.contains(.quit))
  }

  private func changes(_ new: App) -> Bool { Self.frame(of: new, size) != frame }

  private static func frame(of app: App, _ size: Size) -> Canvas {
    var canvas = Canvas(size)
    app.draw(on: &canvas)
    return canvas
  }
}
