import Engine
import Sessions
import Testing

@Suite struct AdviceSubjectTests {
  @Test func `a key that's the subject of a clause becomes a command in plain mode`() {
    let status: StatusText = "New run (\(key: .undo.asSubject) brings yours back)."
    #expect(status.onScreen == "New run (z brings yours back).")
    #expect(status.inPlainMode == "New run (type undo, which brings yours back).")
    #expect(status.withoutAdvice == status.onScreen)
  }
}
