import Conditions
import Engine
import Lessons
import Testing

/// A condition of a stranger's lesson cannot keep the program busy.
@Suite struct ConditionLimitTests {
  @Test func `queries inside each other that would take for ever are refused`() {
    let three = "any(a, b in ops where any(c in ops where a.attempts + b.attempts < c.attempts))"
    #expect(problem(three) == "nothing")
    let four = "any(a, b in ops where any(c, d in ops where a.attempts + b.attempts < c.attempts))"
    #expect(problem(four).contains("too many combinations of rows (pairs of ops, pairs of ops)"))
  }

  @Test(arguments: ["no", "count", "any"]) func `a condition that takes too many steps has no value`(
    _ word: String
  ) throws {
    var world = ToyWorld.usual
    world.tables["ops"] = (0..<200).map { _ in ToyWorld.op("west", "write", "x", .none, "ok", 100, 1) }
    let text = "\(word)(a, b in ops where any(c in ops where a.attempts + b.attempts + c.attempts == 0))"
    // Not even its opposite holds.
    for text in [text, "\(text) == nil", "never(\(word == "count" ? "\(text) > 0" : text))"] {
      guard let condition = try? checked(text, as: nil) else { continue }
      var evaluator = Evaluator(condition, mostSteps: 20_000)
      evaluator.observe(world)
      #expect(evaluator.value(in: world) == .none, "\(text)")
    }
  }
}
