import Engine
import Lessons
import Panels
import Stage
import TUI

/// The open screens, and any dialog over them. The menu is always at the bottom, so that it remembers its
/// selection, and a review stays under the challenge that it has set.
struct ScreenStack {
  private enum Dialog {
    case palette(CommandPalette<Control>)
    case confirmation(Control)
  }

  private var screens: [any Screen]
  private var dialog: Dialog?
  private let ownTerms: [Glossary.Entry]

  /// - Parameter ownTerms: What the user's own glossaries add to the palette.
  init(_ menu: Menu, ownTerms: [Glossary.Entry]) {
    screens = [menu]
    self.ownTerms = ownTerms
  }

  var top: any Screen {
    get { screens[screens.count - 1] }
    // A setter would work on a copy, and so copy the whole simulation in every frame.
    _modify { yield &screens[screens.count - 1] }
  }

  var menu: Menu {
    guard let menu = screens[0] as? Menu else { preconditionFailure("The menu is never closed.") }
    return menu
  }

  /// The number of screens above the menu.
  var depth: Int { screens.count - 1 }
  var isAnimating: Bool { top.isAnimating && (dialog == nil || top.isLive) }
  var isEditingText: Bool { dialog != nil || top.isEditingText }

  /// Replaces whatever covers the menu.
  mutating func show(_ screen: any Screen) {
    pop()
    push(screen)
  }

  /// Shows a screen over the current one.
  mutating func push(_ screen: any Screen) {
    update(Menu.self) { $0.closePreviews() }
    screens.append(screen)
    dialog = nil
  }

  /// Closes screens until only `depth` of them are left above the menu.
  mutating func pop(toDepth depth: Int = 0) {
    screens.removeLast(self.depth - depth)
    dialog = nil
  }

  /// Changes the open screen of some type in place. Returns nil if there is none.
  @discardableResult
  mutating func update<Kind: Screen, Result>(_ kind: Kind.Type, _ change: (inout Kind) -> Result) -> Result? {
    guard let index = screens.lastIndex(where: { type(of: $0) == kind }),
      var screen = screens.remove(at: index) as? Kind
    else { return nil }
    defer { screens.insert(screen, at: index) }
    return change(&screen)
  }

  // MARK: Input

  /// Passes a key or a click to the dialog, the controls or the top screen.
  mutating func update(_ key: Key, on size: Size) -> [Request] {
    guard let controls = top.controls else { return top.update(key, on: size) }
    if let dialog { return update(dialog, with: key, on: size) }
    let key = key.click.flatMap { controls.key(at: $0, on: size) } ?? key
    if let control = controls[key] { return activate(control, on: size) }
    guard controls.offersHelp,
      key == .character("?") || !top.isEditingText && [.character(":"), .character("/")].contains(key)
    else { return top.update(key, on: size) }
    let entries = controls.all.filter { $0.key != nil }.map {
      CommandPalette<Control>.Entry(key: $0.keys, $0.label.capitalizedFirst, action: $0)
    }
    dialog = .palette(CommandPalette(entries, ownTerms: ownTerms))
    return []
  }

  private mutating func update(_ open: Dialog, with input: Key, on size: Size) -> [Request] {
    let (area, footer) = Rect(size).split(bottom: 1)
    switch open {
    case .palette(var palette):
      let key = input.click.flatMap { paletteFooter(Theme()).key(at: $0, in: footer) } ?? input
      let response = palette.handle(key, in: area)
      dialog = response == nil ? .palette(palette) : nil
      if case .chosen(let control)? = response { return activate(control, on: size) }
    case .confirmation(let control):
      let pane = ConfirmationPane(control: control, theme: Theme())
      let key = input.click.flatMap { pane.key(at: $0, in: area) } ?? input
      if [.enter, .escape, .character("q")].contains(key) { dialog = nil }
      if key == .enter { return activate(control, isConfirmed: true, on: size) }
    }
    return []
  }

  private mutating func activate(_ control: Control, isConfirmed: Bool = false, on size: Size) -> [Request] {
    // Pending work goes on behind a dialog, so the key may mean something else by now.
    guard let key = control.key, let current = top.controls?[key], current.label == control.label else {
      return []
    }
    guard isConfirmed || current.warning == nil else {
      dialog = .confirmation(current)
      return []
    }
    return current.request.map { [$0] } ?? top.update(key, on: size)
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, theme: Theme, cache: DiagramCache) {
    top.drawWithControls(on: &canvas, theme: theme, cache: cache)
    guard let dialog else { return }
    let (area, footer) = Rect(canvas.size).split(bottom: 1)
    canvas.dim(in: area, theme.palette.dimmed)
    canvas.fill(footer)
    switch dialog {
    case .palette(let palette):
      palette.draw(on: &canvas, in: area, theme: theme)
      paletteFooter(theme).draw(on: &canvas, in: footer)
    case .confirmation(let control):
      ConfirmationPane(control: control, theme: theme).draw(on: &canvas, in: area)
    }
  }

  private func paletteFooter(_ theme: Theme) -> FooterBar {
    FooterBar(items: CommandPalette<Control>.footer, theme: theme)
  }
}
