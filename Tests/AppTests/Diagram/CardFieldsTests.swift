import Engine
import Testing
import TUI
import Wording

@testable import App
@testable import Views

/// How a node card abbreviates its fields when they don't all fit.
@Suite struct CardFieldsTests {
  /// Returns the text of a card with the given fields. `error` is the node's clock error in microseconds.
  private static func card(
    _ size: Size, name: String = "X", error: Int64 = 0, _ fields: KeyValuePairs<String, Value>
  ) -> String {
    var scene = Scenes.election
    scene.nodes = [
      NodeView(
        id: NodeID(0), name: name, isClient: false, condition: .up, since: .zero, slowdown: 1, clock: .zero,
        clockError: .microseconds(error), driftPPM: 0, inspection: Inspection(badge: "BOTH", fields),
        timers: [], lamport: 1, vector: [], queueLength: 0)
    ]
    var canvas = Canvas(size)
    NodeCard(
      node: scene.nodes[0], scene: scene, theme: Theme(), hasRequestedFields: true,
      rows: CardRows(scene, fields.map(\.key))
    ).draw(on: &canvas, in: Rect(size))
    return Golden.text(canvas)
  }

  @Test func `a truncated name keeps its number`() {
    let card = Self.card(Size(13, 3), name: "consumer2", [:])
    #expect(card.contains("consu…2"), "\(card)")
  }

  @Test func `two text values share one row and are truncated to fit`() {
    let plans: KeyValuePairs<String, Value> = ["plan": .text("tea [1 0 0]"), "beside": .text("cake [0 1 0]")]
    let shortCard = Self.card(Size(16, 3), plans)
    #expect(shortCard.contains("tea… cake…") && !shortCard.contains("more"), "\(shortCard)")
    let tallCard = Self.card(Size(16, 4), plans)
    #expect(tallCard.contains("tea [1 0 0]") && tallCard.contains("cake [0 1 0]"), "\(tallCard)")
    // A single value is shown in full.
    let singleFieldCard = Self.card(Size(16, 3), ["plan": .text("tea [1 0 0]")])
    #expect(singleFieldCard.contains("tea [1 0 0]"), "\(singleFieldCard)")
  }

  @Test func `a card's border counts the fields that don't fit`() {
    let shortCard = Self.card(
      Size(16, 3), ["error": .text("+30 ms"), "offset": .int(-370), "bound": .int(50)])
    #expect(shortCard.contains("error +30 ms") && shortCard.contains("2 more"), "\(shortCard)")
    let tallCard = Self.card(
      Size(16, 5), ["error": .text("+30 ms"), "offset": .int(-370), "bound": .int(50)])
    #expect(tallCard.contains("bound 50") && !tallCard.contains("more"), "\(tallCard)")
  }

  @Test func `a number keeps its label, truncated if necessary`() {
    let times: KeyValuePairs<String, Value> = [
      "error": .text("+390 ms"), "offset": .time(.milliseconds(-370)), "bound": .time(.milliseconds(50)),
    ]
    let narrowCard = Self.card(Size(16, 5), times)
    for field in ["err… +390 ms", "off… -370 ms", "bound 50 ms"] {
      #expect(narrowCard.contains(field), "\(narrowCard)")
    }
    let wideCard = Self.card(Size(18, 5), times)
    for field in ["error +390 ms", "offset -370 ms"] { #expect(wideCard.contains(field), "\(wideCard)") }
  }

  @Test(arguments: [
    (390_000, "+390 ms"), (2_700, "+2.7 ms"), (4_000, "+4 ms"), (956, "+0.956 ms"),
    (-1_200_000, "-1.2 s"), (-44_000, "-44 ms"), (-12_500_000, "-12.5 s"),
  ])
  func `the border and the field show the same clock error`(_ error: Int64, _ errorText: String) {
    let narrowCard = Self.card(Size(16, 4), error: error, ["error": .time(.microseconds(error))])
    let magnitude = abbreviated(Duration.microseconds(abs(error)))
    #expect(narrowCard.contains(errorText) && errorText.hasSuffix(magnitude), "\(narrowCard)")
    let wideCard = Self.card(Size(24, 4), error: error, ["error": .time(.microseconds(error))])
    #expect(wideCard.contains("\(error < 0 ? "behind" : "ahead") \(magnitude)"), "\(wideCard)")
    #expect(wideCard.contains("error \(error < 0 ? "-" : "")\(magnitude)"), "\(wideCard)")
  }
}
