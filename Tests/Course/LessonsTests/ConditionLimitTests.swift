import Conditions
import Engine
import Lessons
import Testing

/// A condition in an untrusted lesson must not be able to hang the program.
@Suite struct ConditionLimitTests {
  @Test func `nested queries with too many row combinations are rejected`() {
    let threeRowQuery = "any(a, b in ops where any(c in ops where a.attempts + b.attempts < c.attempts))"
    #expect(conditionError(threeRowQuery) == "nothing")
    let fourRowQuery = "any(a, b in ops where any(c, d in ops where a.attempts + b.attempts < c.attempts))"
    #expect(
      conditionError(fourRowQuery).contains("too many combinations of rows (pairs of ops, pairs of ops)"))
  }

  @Test(arguments: ["no", "count", "any"]) func `a condition that takes too many steps has no value`(
    _ word: String
  ) throws {
    var world = ToyWorld.sample
    world.tables["ops"] = (0..<200).map { _ in ToyWorld.op("west", "write", "x", .none, "ok", 100, 1) }
    let query = "\(word)(a, b in ops where any(c in ops where a.attempts + b.attempts + c.attempts == 0))"
    let predicate = word == "count" ? "\(query) > 0" : query
    // Negating the query must not produce a value either.
    for text in [query, "\(query) == nil", "never(\(predicate))"] {
      guard let condition = try? checkedCondition(text, as: nil) else { continue }
      var evaluator = Evaluator(condition, maxSteps: 20_000)
      evaluator.observe(world)
      #expect(evaluator.value(in: world) == .none, "\(text)")
    }
  }
}
