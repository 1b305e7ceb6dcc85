@testable import App
@testable import Views

/// Access to concrete panels for tests. The app itself only uses the `Panel` protocol.
extension Play {
  subscript<P: Panel>(_ type: P.Type) -> P {
    get { P.id.index.flatMap { workspace.panels[$0] as? P } ?? P() }
    set { if let index = P.id.index { workspace.panels[index] = newValue } }
  }

  /// Calls one of a panel's methods and applies the intents that it returns.
  mutating func change<P: Panel>(_ type: P.Type, _ body: (inout P, ViewContext) -> [Intent]) {
    let context = context
    for intent in body(&self[type], context) { apply(intent) }
    refreshPanels()
  }

  /// How far the lesson's page can scroll, which is 0 if it fits.
  var maxLessonOffset: Int { layout[.lesson].flatMap { LessonPane(in: context)?.maxOffset(in: $0) } ?? 0 }
}
