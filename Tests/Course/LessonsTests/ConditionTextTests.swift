import Conditions
import Engine
import Lessons
import Sampling
import Sessions
import Testing

/// Tests parsing and printing conditions.
@Suite struct ConditionTextTests {
  @Test(arguments: sampleConditions)
  func `every sample condition round-trips through the printer`(_ text: String) throws {
    let parsed = try ConditionText.parse(text, at: SourceLocation(1, 1))
    let reparsed = try ConditionText.parse(parsed.text, at: SourceLocation(9, 9))
    #expect(parsed == reparsed, "\(parsed.text)")
    #expect(reparsed.text == parsed.text)
  }

  @Test func `no sample condition is missing`() { #expect(sampleConditions.count == 56) }

  @Test(arguments: [
    ("a or b and not c", "a or b and not c"), ("(a or b) and c", "(a or b) and c"),
    ("not (a == b)", "not a == b"), ("(not a) == b", "(not a) == b"), ("a - (b - c)", "a - (b - c)"),
    ("(a - b) - c", "a - b - c"), ("-(a + b) * c", "-(a + b) * c"), ("a % b", "a % b"),
    ("x == 50%", "x == 50%"), ("x == 50ppm", "x == 0.005%"), ("x == 1.5s", "x == 1500ms"),
    ("x == 0.30", "x == 0.3"), ("x == 1.0", "x == 1.0"),
    ("x contains \"a \\\"b\\\" \\\\\"", "x contains \"a \\\"b\\\" \\\\\""),
    ("any((a) in t where (a.x))", "nothing"), ("((any(a in t where a.x)))", "any(a in t where a.x)"),
    ("count(t)", "count(t)"), ("first(a) < first(b)", "first(a) < first(b)"),
    ("held(a, 2000ms)", "held(a, 2s)"), ("before(a, b or c)", "before(a, b or c)"),
    ("n1.follows.term > 1", "n1.follows.term > 1"), ("(a and b) and c", "(a and b) and c"),
    ("[] == [1, [2], ok]", "[] == [1, [2], ok]"), ("f() == g(1, x)", "f() == g(1, x)"),
    ("sum(a + b of t where c) > 1", "sum(a + b of t where c) > 1"), ("at > 1s", "at > 1s"),
  ])
  func `printing normalizes the text without changing its structure`(_ text: String, _ printed: String) throws
  {
    guard printed != "nothing" else {
      #expect(throws: Diagnostic.self) { try ConditionText.parse(text, at: SourceLocation(1, 1)) }
      return
    }
    let expression = try ConditionText.parse(text, at: SourceLocation(1, 1))
    #expect(expression.text == printed)
    #expect(try ConditionText.parse(printed, at: SourceLocation(1, 1)) == expression)
  }

  @Test(.long) func `random expressions round-trip through the printer`() throws {
    var random = Random(seed: 11, stream: "expressions")
    for _ in 0..<2_000 {
      let expression = Self.randomExpression(depth: 4, &random)
      let text = expression.text
      #expect(try ConditionText.parse(text, at: SourceLocation(1, 1)) == expression, "\(text)")
    }
  }

  static func randomExpression(depth: Int, _ random: inout Random) -> Expression {
    let location = SourceLocation(1, 1)
    let inner = { (random: inout Random) in randomExpression(depth: depth - 1, &random) }
    let leaves: [Expression.Form] = [
      .literal(.int(random.pick(0...99))), .literal(.number(0.5)), .literal(.bool(true)),
      .literal(.none), .literal(.text("a\"b")), .literal(.time(.milliseconds(1500))),
      .literal(.percent(ppm: 12_500)), .name("up", arguments: nil), .name("in_flight", arguments: nil),
    ]
    let pick = { (count: Int, random: inout Random) in random.pick(0..<count) }
    guard depth > 0 else { return Expression(leaves[pick(leaves.count, &random)], at: location) }
    let source = QuerySource(
      [[], ["a"], ["a", "b"]][pick(3, &random)], in: "nodes",
      where: pick(2, &random) == 0 ? nil : inner(&random),
      at: location)
    let form: Expression.Form
    switch pick(15, &random) {
    case 0: form = .or([inner(&random), inner(&random), inner(&random)])
    case 1: form = .and([inner(&random), inner(&random)])
    case 2: form = .not(inner(&random))
    case 3: form = .negative(inner(&random))
    case 4...6:
      let symbol = Operator.allCases[pick(Operator.allCases.count, &random)]
      form = .binary(symbol, inner(&random), inner(&random))
    case 7: form = .query(Quantifier.allCases[pick(Quantifier.allCases.count, &random)], source)
    case 8:
      form = .aggregate(Aggregate.allCases[pick(Aggregate.allCases.count, &random)], inner(&random), source)
    case 9:
      form = .temporal(
        TemporalOperator.allCases[pick(TemporalOperator.allCases.count, &random)], inner(&random))
    case 10: form = .held(inner(&random), for: .time(.seconds(2)))
    case 11: form = .list([inner(&random)])
    case 12: form = .member(inner(&random), "term", arguments: pick(2, &random) == 0 ? nil : [inner(&random)])
    case 13: form = .at(.time(.seconds(4)), inner(&random))
    default: form = .inRun("alone", .init(.before(inner(&random), inner(&random)), at: location))
    }
    return Expression(form, at: location)
  }

  @Test func `exceeding a limit produces an error that names it`() throws {
    let deepParentheses = String(repeating: "(", count: 65) + "a" + String(repeating: ")", count: 65)
    #expect(
      conditionError(deepParentheses)
        == "65: this condition is nested too deeply: at most 64 levels are allowed")
    let deepNegation = String(repeating: "not ", count: 65) + "up"
    #expect(conditionError(deepNegation).hasSuffix("nested too deeply: at most 64 levels are allowed"))
    let longSum = Array(repeating: "1", count: 70).joined(separator: " + ")
    #expect(conditionError(longSum).hasSuffix("nested too deeply: at most 64 levels are allowed"))
    let tooManyTerms = Array(repeating: "tries > 1", count: 700).joined(separator: " and ")
    #expect(
      conditionError(tooManyTerms).hasSuffix("this condition is too large: at most 2000 parts are allowed"))
    let largeButValid = Array(repeating: "tries > 1", count: 600).joined(separator: " and ")
    #expect(conditionError(largeButValid) == "nothing")
  }

  @Test(arguments: [
    ("", "1: found the end, expected a value"), ("count(nodes", "12: found the end, expected \")\""),
    ("tries = 2", "7: \"=\" is not valid in a condition; did you mean \"==\"?"),
    ("tries > 1 && idle > 1s", "11: \"&\" is not valid in a condition; did you mean \"and\"?"),
    ("1 < tries < 3", "11: comparisons do not chain; join two with \"and\""),
    ("idle > 1sek", "9: unknown unit \"sek\"; units are us ms s m h d % ppm"),
    ("idle > 0.1us", "8: the smallest supported step is 1us"),
    ("load > 1234567890123456", "8: this number has more than 15 digits or 9 decimals"),
    ("idle > 999999999999d", "8: this number is too large"),
    ("n1.label == \"a", "13: this string has no closing \""),
    ("held(n1.up, 3)", "13: found \"3\", expected a time such as 2s"),
    ("n1.up -> x", "7: \"->\" isn't allowed in this condition"),
    ("n1.up n2.up", "7: found \"n2\", expected and, or, an operator or the end"),
    ("any(a, a in nodes)", "8: the two names of a pair must differ"),
    ("sum(term nodes) > 1", "10: found \"nodes\", expected \"of\" and a table"),
  ])
  func `syntax errors are reported with their column`(_ text: String, _ message: String) {
    #expect(conditionError(text) == message)
  }
}
