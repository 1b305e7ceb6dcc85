import Checkers
import Engine
import Testing

@Suite struct LookalikeTextTests {
  private func history(writing written: String, reading read: String) -> String {
    """
    {"process": 1, "type": "invoke", "f": "write", "value": "\(written)"}
    {"process": 1, "type": "ok", "f": "write", "value": "\(written)"}
    {"process": 2, "type": "invoke", "f": "read", "value": null}
    {"process": 2, "type": "ok", "f": "read", "value": "\(read)"}
    """
  }

  @Test func `two encodings of one text are refused, instead of passing as equal`() throws {
    let error = #expect(throws: Diagnostic.self) {
      try HistoryText.read(history(writing: "caf\u{E9}", reading: "cafe\u{301}"))
    }
    #expect(error?.message.contains("two encodings") == true)
    #expect(try HistoryText.read(history(writing: "cafe\u{301}", reading: "cafe\u{301}")).calls.count == 2)
  }
}
