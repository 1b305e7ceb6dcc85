/// The words that the screen uses and that people may not know.
package enum Glossary {
  package struct Entry: Equatable, Sendable {
    package let word: String
    /// Other forms, and how the screen shortens it.
    package let forms: [String]
    package let sentence: String
    /// The id of the lesson that teaches it.
    package let lesson: String

    fileprivate init(_ word: String, _ forms: String..., is sentence: String, in lesson: String) {
      (self.word, self.forms, self.sentence, self.lesson) = (word, forms, sentence, lesson)
    }
    /// Whether a text is the beginning of one of its words.
    package func isFound(by text: String) -> Bool {
      let needle = text.lowercased()
      return ([word] + forms).contains { name in
        let name = name.lowercased()
        return name.hasPrefix(needle) || name.contains(" " + needle)
      }
    }
  }

  /// The words whose beginning a text is, in the order of the alphabet.
  package static func entries(for text: String) -> [Entry] {
    text.isEmpty ? [] : all.filter { $0.isFound(by: text) }
  }

  /// Whether all words of a text stand in the names of one thing, in whatever case.
  package static func isMentioned(_ text: String, in names: [String]) -> Bool {
    let all = names.joined(separator: " ").lowercased()
    return text.lowercased().split(separator: " ").allSatisfy { all.contains($0) }
  }

  package static func entry(of word: String) -> Entry? { all.first { $0.word == word } }

  package static let all: [Entry] = [
    Entry(
      "acked", "acknowledged", "acked-writes", is: "The client was told OK for this write.", in: "split-brain"
    ),
    Entry("backoff", is: "Each retry waits longer than the one before it.", in: "retry-storm"),
    Entry("backup", "BACK", is: "A node that copies the writes of the primary.", in: "split-brain"),
    Entry("blast radius", is: "How many users an experiment can harm.", in: "chaos-monkey"),
    Entry("bulkhead", is: "Each service that is called has threads of its own.", in: "circuit-breaker"),
    Entry(
      "CAP", is: "While the network is cut, answers are available or linearizable.",
      in: "cap-during-a-partition"),
    Entry(
      "circuit breaker", "half-open", "TRIAL",
      is: "Stops calls to a failing service, and tries one later.", in: "circuit-breaker"),
    Entry(
      "clog", is: "What is sent on a link waits, and goes on in order later.", in: "charge-twice"),
    Entry(
      "concurrent", is: "Neither of the two events could have influenced the other.", in: "happened-before"),
    Entry("confused deputy", is: "A service that uses its own rights for somebody else.", in: "who-asked"),
    Entry(
      "draining", "DRAIN", is: "An instance leaves the list, but still serves for a while.",
      in: "service-discovery"),
    Entry(
      "drift", "ppm", is: "How fast a clock runs ahead or behind: 50 ppm are 4 s a day.", in: "ntp-guess"),
    Entry("edge", "origin", is: "A cache near the users, in front of the origin server.", in: "edge-cdn"),
    Entry(
      "epoch", "E1", is: "The number of a leader's time in office. The highest one counts.",
      in: "split-brain"),
    Entry("fallback", is: "A simpler answer for when a call fails.", in: "circuit-breaker"),
    Entry("fog", is: "The picture as one node can know it, from its own memory only.", in: "hello-nodes"),
    Entry("happened before", is: "The first event could have influenced the second.", in: "happened-before"),
    Entry("heartbeat", is: "A message that only says: I am still here.", in: "timeout-dial"),
    Entry(
      "idempotency key", "k1", "keys", is: "The name of a request. A server does it only once.",
      in: "charge-twice"),
    Entry("index", "copy index", is: "The place of a write in a log, counted from 1.", in: "split-brain"),
    Entry(
      "Lamport clock", "L", is: "A counter that is larger at an effect than at its cause.",
      in: "lamport-clock"),
    Entry(
      "leader", "LEAD", is: "The node that a majority has elected to order the writes.", in: "raft-election"),
    Entry(
      "linearizable", "linearizable so far",
      is: "Each operation happens as if at one instant within it.",
      in: "be-the-judge"),
    Entry("live edge", is: "How far this run has been played.", in: "hello-nodes"),
    Entry("log", is: "The list of writes in the order in which a node applies them.", in: "split-brain"),
    Entry(
      "MAC", "forged", is: "A checksum that only a holder of the key can compute.", in: "eavesdrop-and-replay"
    ),
    Entry(
      "majority", "quorum", is: "More than half of the nodes. Any two of them share a node.",
      in: "cap-during-a-partition"),
    Entry("p99", is: "Of 100 requests, 99 took no longer than this.", in: "load-balancer"),
    Entry(
      "partition", "side", is: "The network is cut into sides that cannot hear each other.",
      in: "split-brain"),
    Entry("phi", is: "How unusual a silence is: 8 means 1 in 100 million.", in: "timeout-dial"),
    Entry("primary", "PRIM", is: "The node that takes the writes. The backups copy them.", in: "split-brain"),
    Entry(
      "promises no order", is: "A read may return several values at once.",
      in: "vector-clock"),
    Entry(
      "registry", "evict", is: "The list of the instances that were alive a moment ago.",
      in: "service-discovery"),
    Entry("replay attack", is: "Somebody sends a genuine message once more.", in: "eavesdrop-and-replay"),
    Entry("replica", is: "One of several nodes that hold the same data.", in: "hello-nodes"),
    Entry("scope", is: "What a token allows its holder to ask for.", in: "who-asked"),
    Entry(
      "self-preservation", "KEEP", is: "A registry that misses too many instances removes none.",
      in: "service-discovery"),
    Entry("shard", is: "A part of the data, with servers of its own.", in: "data-locality"),
    Entry("SLO", is: "A service level objective: a promise with a number.", in: "your-own-system"),
    Entry(
      "snapshot", "consistent",
      is: "What all held and had sent, at moments that fit together.",
      in: "count-the-money"),
    Entry("split brain", is: "Two nodes act as the leader at the same time.", in: "split-brain"),
    Entry(
      "stale", is: "A read missed a write that was acknowledged before it.", in: "cap-during-a-partition"),
    Entry(
      "stamp", is: "The time or number by which a store orders its writes.",
      in: "no-global-now"),
    Entry("term", "T1", is: "The number of an election and of the leader that won it.", in: "raft-election"),
    Entry(
      "timeout", is: "How long a node waits for an answer before it goes on without.", in: "four-silences"),
    Entry(
      "traitor", "LIAR", "Byzantine", is: "A node that may tell each of the others something else.",
      in: "one-of-you-is-lying"),
    Entry(
      "TrueTime", "epsilon", is: "A clock that answers with an interval around the true time.",
      in: "truetime-commit-wait"),
    Entry("ttl", "purge", is: "How long a cache keeps a copy, unless a purge removes it.", in: "edge-cdn"),
    Entry(
      "vector clock", is: "Counters that show whether two events are concurrent.",
      in: "vector-clock"),
  ]
}
