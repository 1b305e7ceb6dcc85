import Sessions
import Testing

@testable import Engine

/// Tests how numbers and reflected values are displayed.
@Suite struct ValueTextTests {
  @Test(arguments: [
    (0, "0%"), (2_500, "0.25%"), (-1, "-0.0001%"), (-2_500, "-0.25%"), (-10_000, "-1%"), (-12_500, "-1.25%"),
  ])
  func `a percentage keeps its sign and digits`(_ ppm: Int, _ text: String) {
    #expect(percentText(ppm: ppm) == text)
  }

  @Test func `negative decimals and durations keep their sign and digits`() {
    #expect(decimalText(ppm: -250_000) == "-0.25")
    #expect(Duration.milliseconds(-1_200).exactSecondsText == "-1.2s")
  }

  @Test func `sets and dictionaries are sorted`() {
    #expect(Value(reflecting: Set(-5...20)) == .list((-5...20).map(Value.int)))
    #expect(Value(reflecting: ["c": 1, "a": 3, "d": 0, "b": 2]).description == "[[a 3] [b 2] [c 1] [d 0]]")
  }

  @Test func `a set inside another value is sorted`() {
    struct Inbox {
      var count = 2
      var seen: Set = [10, 9, 3, 2, 1]
    }
    #expect(Value(reflecting: Inbox()).description == "(count: 2, seen: [1 2 3 9 10])")
  }
}
