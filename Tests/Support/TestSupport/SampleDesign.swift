/// A small design challenge for `SampleLesson.failover`, in which only W = 2 and R = 2 wins.
package enum SampleDesign {
  package static let id = "design-hw"
  package static let text = """
    ---
    id: design-hw
    title: Design homework
    summary: Choose the quorums.
    lesson: failover
    ---

    ```scenario
    system quorum-kv
    nodes n1 n2 n3
    client app near n1
    link all 10ms
    link app-n1 1ms
    set w 3
    set r 3
    ```
    Never lose a write, stay available with one node down, and keep writes fast.

    ```do
    allow: set
    settings: w r
    values: w 1 2 3
    values: r 1 2 3
    ```
    ```attack
    need: Lose no write
    at 1s partition n1 app | rest
    at 2s op app write k a
    at 3s crash n1 wipe
    lost: any(lost_acked) -> "The only copy died."
    until 5s
    ```
    ```attack
    need: Lose no write
    at 1s partition n1 app | rest
    at 2s op n2 write k a
    at 3s op app read k
    lost: any(stale_reads) -> "The read missed it."
    until 6s
    ```
    ```attack
    need: Stay available
    at 500ms crash n3
    at 600ms op app write k b
    at 900ms op app read k
    lost: now >= 3s and count(ops where acked) < 2 -> "A request timed out."
    lost: any(ops where acked and latency >= 50ms) -> "A request was slow."
    until 3s
    ```
    ```hint
    1. Count the survivors.
    ```
    Majorities overlap.

    ```solution
    set w 2
    set r 2
    ```
    """
}
