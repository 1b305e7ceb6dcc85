import Figures
import Testing

struct CountdownTests {
  @Test func `without a bar, a countdown says that its time is what's left`() {
    let timeout = Countdown(Caption("timeout", or: "timer"), timeLeft: .seconds(1), of: .seconds(2))
    #expect(timeout.caption(withTime: "1 s").wordings == ["timeout 1 s left", "timer 1 s left"])
    let retry = Countdown(leadIn: "retries after", timeLeft: .seconds(1), of: .seconds(2))
    #expect(retry.caption(withTime: "1 s").wordings == ["retries after 1 s"])
  }
}
