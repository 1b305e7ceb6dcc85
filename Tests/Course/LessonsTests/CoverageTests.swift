import Sampling
import Testing

@testable import Lessons

/// Checks that the course covers every topic in the introductory text that it was based on.
@Suite struct CoverageTests {
  /// The introduction's topics, in order, each with the ids of the lessons that teach it.
  private static let topics: [(String, [String])] = [
    ("one system of independent computers", ["what-is-a-distributed-system", "unreliable-networks"]),
    ("more than one computer can do", ["scaling-bottlenecks", "tail-latency", "design-your-own"]),
    (
      "no shared memory and no common clock",
      ["timeouts", "clock-skew", "clock-synchronization", "happens-before", "partial-failure"]
    ),
    (
      "theory and practice",
      [
        "cap-theorem", "raft-leader-election", "raft-log-replication", "flp", "load-balancing",
        "primary-backup", "scaling-bottlenecks",
      ]
    ),
    ("concurrency", ["happens-before", "race-conditions", "vector-clocks"]),
    (
      "drift and NTP",
      ["clock-skew", "clock-synchronization", "lamport-clocks", "vector-clocks", "truetime"]
    ),
    ("independent failures", ["failure-detectors", "partial-failure", "gfs"]),
    ("geographic distribution", ["cdns", "coordination-overhead", "data-locality", "partial-failure"]),
    ("heterogeneity", ["heterogeneity", "service-discovery"]),
    (
      "scale",
      ["scaling-bottlenecks", "consistent-hashing", "tail-latency", "mapreduce"]
    ),
    ("availability", ["primary-backup", "load-balancing", "cap-theorem"]),
    ("content near its users", ["cdns"]),
    ("fault tolerance", ["primary-backup", "gfs", "chaos-engineering"]),
    ("resource sharing", ["multi-tenancy"]),
    (
      "problems that are distributed by nature",
      ["two-phase-commit", "heterogeneity", "data-locality"]
    ),
    ("web search", ["tail-latency"]),
    ("GFS and Bigtable", ["storing-the-web", "gfs", "bigtable"]),
    ("MapReduce", ["storing-the-web", "mapreduce"]),
    ("Spanner", ["truetime", "two-phase-commit"]),
    ("peaks of load", ["retry-storms", "scaling-bottlenecks", "multi-tenancy"]),
    ("DynamoDB", ["hash-ring", "quorums", "dynamo", "consistent-hashing"]),
    ("S3", ["eleven-nines"]),
    ("microservices", ["service-discovery"]),
    ("Open Connect", ["chaos-engineering", "cdns"]),
    ("Eureka, Hystrix and Zuul", ["service-discovery", "circuit-breakers"]),
    ("chaos engineering", ["chaos-engineering"]),
    ("unreliable networks", ["unreliable-networks", "timeouts", "two-generals"]),
    ("timeouts, retries and idempotency", ["failure-detectors", "idempotency", "retry-storms"]),
    ("partial failures", ["partial-failure", "split-brain", "circuit-breakers", "cap-theorem"]),
    ("consistency", ["race-conditions", "quorums", "vector-clocks"]),
    ("CAP", ["cap-theorem"]),
    ("clock synchronization", ["clock-skew", "lamport-clocks", "vector-clocks", "truetime"]),
    ("limits of scaling", ["coordination-overhead", "data-locality", "scaling-bottlenecks"]),
    ("security and privacy", ["secure-channels", "service-identity"]),
    (
      "advantages",
      [
        "scaling-bottlenecks", "primary-backup", "raft-leader-election", "cdns", "gfs", "multi-tenancy",
        "service-discovery", "heterogeneity", "partial-failure", "circuit-breakers",
      ]
    ),
    ("the summary", ["flp", "kafka-replication", "design-your-own"]),
  ]

  /// This only checks that the lessons exist. `Tests/run` proves them.
  @Test(.long) func `the course has lessons for every topic in the introduction`() {
    let lessonIDs = courseLessons.map(\.header.id)
    for (topic, ids) in Self.topics {
      #expect(Set(ids).subtracting(lessonIDs) == [], "\(topic)")
    }
  }

  @Test(.long) func `every lesson that the program refers to exists`() {
    let referencedIDs = Glossary.all.map(\.lesson) + courseLessons.flatMap(\.header.prerequisites)
    #expect(Set(referencedIDs + [FinalReview.lastLesson]).subtracting(courseLessons.map(\.header.id)) == [])
  }
}
