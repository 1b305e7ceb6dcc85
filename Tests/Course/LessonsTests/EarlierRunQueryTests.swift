import Engine
import Lessons
import Testing

/// Tests which fences can query an earlier run.
@Suite struct EarlierRunQueryTests {
  /// Returns a lesson whose step `middle` has the given fence, and follows a 3 s run in which n2 crashes.
  private func text(fence: String, _ body: String) -> String {
    """
    ---
    id: toy
    title: A toy
    chapter: 1
    needs: [hello]
    minutes: 5
    breaks: [M1]
    ---

    ## start · Start
    ```scenario
    system udp-and-tcp
    nodes n1 n2
    ```
    ```run first
    at 1s crash n2
    until 3s
    ```

    ## middle · Middle
    Some words.

    ```\(fence)
    \(body)
    ```
    """
  }

  @Test(arguments: [
    ("watch", "it fell: in_run(first, n2.down) -> pause \"See?\""),
    ("hint", "when: in_run(first, n2.down)\n1. Look."),
  ])
  func `watches and hints can't query other runs`(_ fence: String, _ body: String) {
    let messages = parseLesson(text(fence: fence, body)).problems.map(\.message)
    #expect(messages == ["a \(fence) can't query other runs with in_run"])
  }
}
