import Lessons
import Sampling
import Testing

/// Tests a goal that depends on the order in which the learner delivers messages.
@Suite(.long)
struct ManualDeliveryTests {
  private static func text(_ solution: String) -> String {
    """
    ---
    id: by-hand
    title: You are the network
    chapter: 1
    needs: []
    minutes: 5
    breaks: [M3]
    ---

    ## deliver · Choose the next
    Messages wait for you.

    ```scenario
    system udp-and-tcp
    nodes n1 n2
    set scheduling manual
    ```
    ```do
    allow: deliver
    start: at 1s
    reset: mine
    ```
    ```goal g1
    the inbox of n2 reads 3 1 2: n2.received == [3, 1, 2]
    ```
    ```solution g1
    \(solution)
    until 2s
    ```

    """
  }

  @Test func `only the right delivery order reaches the goal`() throws {
    let correctOrder = [3, 1, 2].map { "at 1s deliver n1>n2 datagram#\($0)" }.joined(separator: "\n")
    let (parsed, problems) = parseLesson(Self.text(correctOrder))
    let findings = Proof.findings(for: try #require(parsed, "\(problems)"))
    #expect(findings.allSatisfy { $0.holds }, "\(findings.map(\.text))")
    let wrongOrder = [1, 3, 2].map { "at 1s deliver n1>n2 datagram#\($0)" }.joined(separator: "\n")
    let wrongLesson = try #require(parseLesson(Self.text(wrongOrder)).lesson)
    #expect(Proof.findings(for: wrongLesson).contains { !$0.holds && $0.text.contains("[1, 3, 2]") })
  }
}
