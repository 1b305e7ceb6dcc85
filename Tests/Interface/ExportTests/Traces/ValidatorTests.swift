import Testing

/// Shows that the validators can fail: each bad sample breaks exactly one rule.
@Suite struct ValidatorTests {
  private func diagram(_ line: String) -> String {
    "sequenceDiagram\n  participant p1 as n1\n  actor p2 as user\n  \(line)\n"
  }

  @Test func `a good diagram is accepted, and its entity codes are decoded`() throws {
    #expect(try ParsedMermaid(diagram("p1-->>p2: a#59; b")).rows.map(\.label) == ["a; b"])
  }

  @Test(arguments: [
    ("p1->>p3: hello", BrokenRule.unknownParticipant), ("p1=>p2: hello", .syntax("  p1=>p2: hello")),
    ("p1->>p2: a; b", .unescapedText), ("p1->>p2: vote#1", .unescapedText),
    ("p1->>p2: the end", .unescapedText), ("Note over p1: <b>", .unescapedText),
    ("Note over p1: %%{init: {}}%%", .unescapedText), ("Note over p1: style a:#59;", .unescapedText),
    ("Note over p1: a\tb", .controlCharacter),
  ])
  func `a bad diagram is rejected`(_ line: String, rule: BrokenRule) {
    #expect(throws: rule) { try ParsedMermaid(diagram(line)) }
  }

  @Test func `a diagram that Mermaid finds too long is rejected`() {
    let line = "Note over p1: " + String(repeating: "a", count: 50_000)
    #expect(throws: BrokenRule.tooLarge) { try ParsedMermaid(diagram(line)) }
  }

  private func log(_ clocks: [String]) -> String {
    #"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)"# + "\n\n" + clocks.map { "\($0)\nworks\n" }.joined()
  }

  @Test func `a good log is accepted`() throws {
    let clocks = [#"a {"a":1}"#, #"b {"a":1,"b":1}"#, #"c {"a":1,"b":1,"c":1}"#]
    #expect(try ParsedShiViz(log(clocks)).events.map(\.host) == ["a", "b", "c"])
  }

  @Test(arguments: [
    ([], BrokenRule.empty),
    (["a {a:1}"], .syntax("a {a:1}\nworks")),
    ([#"a {"a":2}"#], .skippedTick),
    ([#"a {"a":1}"#, #"a {"a":3}"#], .skippedTick),
    ([#"a {"a":1}"#, #"b {"a":1}"#], .missingOwnHost),
    ([#"a {"a":1,"z":1}"#], .unknownEvent),
    ([#"a {"a":1}"#, #"b {"a":2,"b":1}"#], .unknownEvent),
    ([#"a {"a":1}"#, #"b {"a":1,"b":1}"#, #"c {"b":1,"c":1}"#], .notTransitive),
    ([#"a {"a":1}"#, #"b {"a":1,"b":1}"#, #"b {"b":2}"#], .notTransitive),
  ])
  func `a bad log is rejected`(_ clocks: [String], rule: BrokenRule) {
    #expect(throws: rule) { try ParsedShiViz(log(clocks)) }
  }

  private func trace(_ records: [String]) -> String {
    let process = #"{"name":"process_name","ph":"M","ts":0,"pid":1,"tid":1,"args":{"name":"n1"}}"#
    let others = records.map { #"{"name":"a","cat":"a","tid":1,\#($0)}"# }
    return #"{"traceEvents":[\#(([process] + others).joined(separator: ","))]}"# + "\n"
  }

  private static let slice = #""pid":1,"ph":"X","ts":10,"dur":5"#
  private static let flowStart = #""pid":1,"ph":"s","ts":10,"id":1"#

  @Test func `a good trace is accepted`() throws {
    let flowEnd = #""pid":1,"ph":"f","ts":12,"id":1,"bp":"e""#
    #expect(try ParsedPerfetto(trace([Self.slice, Self.flowStart, flowEnd])).flows.count == 1)
  }

  @Test(arguments: [
    (["oops"], BrokenRule.syntax("JSON")),
    ([#""pid":1,"ph":"X","dur":5"#], .missingKey),
    ([#""pid":1,"ph":"X","ts":10"#], .missingKey),
    ([#""pid":2,"ph":"X","ts":10,"dur":5"#], .unnamedProcess),
    ([slice, #""pid":1,"ph":"X","ts":1,"dur":1"#], .unsorted),
    ([slice, #""pid":1,"ph":"X","ts":12,"dur":5"#], .overlappingSlices),
    ([#""pid":1,"ph":"b","ts":10,"id":1"#], .missingKey),
    ([#""pid":1,"ph":"b","ts":10,"id2":{"local":"0x1"}"#], .unpaired),
    ([#""pid":1,"ph":"e","ts":10,"id2":{"local":"0x1"}"#], .unpaired),
    ([slice, flowStart], .unpaired),
    ([slice, flowStart, #""pid":1,"ph":"f","ts":15,"id":1,"bp":"e""#], .detachedFlow),
    ([slice, flowStart, #""pid":1,"ph":"f","ts":12,"id":1"#], .detachedFlow),
  ])
  func `a bad trace is rejected`(_ records: [String], rule: BrokenRule) {
    #expect(throws: rule) { try ParsedPerfetto(trace(records)) }
  }
}
