import Engine
import Testing

@Suite struct StatusTextTests {
  @Test func `the screen names keys, plain mode names commands, and an export names neither`() {
    let advice: StatusText = "\(press: .play) to run, or \(key: .undo) to go back."
    let status: StatusText = "café is down." + " " + advice
    #expect(status.onScreen == "café is down. Press Space to run, or z to go back.")
    #expect(status.inPlainMode == "café is down. Type play to run, or undo to go back.")
    #expect(status.withoutAdvice == "café is down.")
    #expect(status.keys.map(\.name) == ["Space", "z"])
  }

  @Test func `plain mode changes the verb for an alternative that's typed`() {
    let status: StatusText = "To go on, \(press: .enter), or \(key: .startOver) to start over."
    #expect(status.inPlainMode == "To go on, press Enter, or type reset to start over.")
  }

  @Test func `words that only look like advice stay as they are`() {
    let status: StatusText = "n1 says: \("Press z to undo.")"
    #expect(
      status.keys.isEmpty && status.inPlainMode == status.onScreen && status.withoutAdvice == status.onScreen)
  }
}
