import Engine
import Foundation
import Maelstrom
import Testing

@Suite struct JSONTests {
  @Test func `the text is canonical`() throws {
    let value = try JSON(parsing: #" { "b" : [1, -2.50, true, null], "a": "\u00e9\/\ud83d\ude00" }\#r"#)
    #expect(value == ["a": "é/😀", "b": [1, .number("-2.50"), true, .null]])
    #expect(value.text == #"{"a":"é/😀","b":[1,-2.50,true,null]}"#)
  }

  @Test(arguments: [
    "", "{", "[1,]", #"{"a":1,}"#, "{'a':1}", "{a:1}", #"{"a" 1}"#, "01", "1.", "-", "+1", "1e", "NaN",
    "True",
    "{}{}", #""a"#, #""\x""#, #""\u12""#, #""\u+123""#, #""\"#, "\"a\nb\"", "\u{0}",
  ])
  func `malformed text is rejected`(_ text: String) {
    #expect(throws: JSON.SyntaxError.self) { try JSON(parsing: text) }
  }

  @Test func `an error says where it is`() {
    #expect(#expect(throws: JSON.SyntaxError.self) { try JSON(parsing: "[1, 2 3]") }?.column == 7)
  }

  @Test(arguments: ["[", #"{"a":"#]) func `deep nesting is an error, not a crash`(_ opening: String) throws {
    func nested(_ depth: Int) -> String {
      String(repeating: opening, count: depth) + "1"
        + String(repeating: opening == "[" ? "]" : "}", count: depth)
    }
    #expect(try JSON(parsing: nested(JSON.maxDepth)).text == nested(JSON.maxDepth))
    for depth in [JSON.maxDepth + 1, 200_000] {
      #expect(throws: JSON.SyntaxError.self) { try JSON(parsing: nested(depth)) }
    }
  }

  @Test func `huge numbers pass through unchanged`() throws {
    for text in ["9223372036854775808", "-1e999999999", "1.0", String(repeating: "9", count: 10_000)] {
      let value = try JSON(parsing: text)
      #expect(value.text == text && value.int == nil)
      #expect(throws: Never.self) { try JSONEncoder().encode(value) }
    }
    #expect(try JSON(parsing: String(Int.min)) == .int(.min))
  }

  @Test func `the text is safe to show in a terminal`() throws {
    let value = JSON.string("\u{1B}[2J\u{9B}\u{202E}\u{E0041}\r\n\"\\")
    #expect(!value.text.unicodeScalars.contains(where: isForbiddenInText))
    #expect(try JSON(parsing: value.text) == value)
    #expect(try JSON(parsing: #""\ud800""#) == "\u{FFFD}")
  }

  @Test func `damaged text either fails to parse or survives a round trip`() throws {
    let original = Array(#"{"a":[1,-2.5e3,true,null,{"b":"\u00e9\n é"}],"c":{}}"#.utf8)
    var random = Random(seed: 1, stream: "damage")
    var parsedCount = 0
    for _ in 0..<2_000 {
      var bytes = original
      bytes[Int(random.below(Int64(bytes.count)))] = original[Int(random.below(Int64(bytes.count)))]
      guard let value = try? JSON(parsing: String(decoding: bytes, as: UTF8.self)) else { continue }
      parsedCount += 1
      #expect(try JSON(parsing: value.text) == value)
    }
    #expect((100..<1_900).contains(parsedCount))
  }

  @Test func `coding keeps every kind of value`() throws {
    let value: JSON = ["a": [1, 2.5, true, .null, "x"], "b": [:]]
    #expect(try JSONDecoder().decode(JSON.self, from: JSONEncoder().encode(value)) == value)
  }
}
