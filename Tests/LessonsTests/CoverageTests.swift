import Systems
import Sampling
import Testing

@testable import Lessons

/// The course teaches all of the introduction that it was made for.
@Suite struct CoverageTests {
  /// The subjects of the introduction in its order, each with the lessons that teach it.
  private static let subjects: [(String, [String])] = [
    ("one system of independent computers", ["hello-nodes", "misbehaving-network"]),
    ("more than one computer can do", ["scale-out-bottleneck", "search-scatter-gather", "your-own-system"]),
    (
      "no shared memory and no common clock",
      ["four-silences", "no-global-now", "ntp-guess", "happened-before", "partial-failure"]
    ),
    (
      "theory and practice",
      [
        "cap-during-a-partition", "raft-election", "raft-log", "flp-adversary", "load-balancer",
        "primary-backup", "scale-out-bottleneck",
      ]
    ),
    ("concurrency", ["happened-before", "last-seat", "vector-clock"]),
    (
      "drift and NTP",
      ["no-global-now", "ntp-guess", "lamport-clock", "vector-clock", "truetime-commit-wait"]
    ),
    ("independent failures", ["timeout-dial", "partial-failure", "gfs-disks"]),
    ("geographic distribution", ["edge-cdn", "coordination-tax", "data-locality", "partial-failure"]),
    ("heterogeneity", ["mixed-factory-floor", "service-discovery"]),
    (
      "scale",
      ["scale-out-bottleneck", "consistent-hashing", "search-scatter-gather", "mapreduce-stragglers"]
    ),
    ("availability", ["primary-backup", "load-balancer", "cap-during-a-partition"]),
    ("content near its users", ["edge-cdn"]),
    ("fault tolerance", ["primary-backup", "gfs-disks", "chaos-monkey"]),
    ("resource sharing", ["noisy-neighbour"]),
    (
      "problems that are distributed by nature",
      ["bank-two-phase-commit", "mixed-factory-floor", "data-locality"]
    ),
    ("web search", ["search-scatter-gather"]),
    ("GFS and Bigtable", ["gfs-disks", "bigtable-tablets"]),
    ("MapReduce", ["mapreduce-stragglers"]),
    ("Spanner", ["truetime-commit-wait", "bank-two-phase-commit"]),
    ("peaks of load", ["retry-storm", "scale-out-bottleneck", "noisy-neighbour"]),
    ("DynamoDB", ["eventual-vs-strong", "dynamo-cart", "consistent-hashing"]),
    ("S3", ["eleven-nines"]),
    ("microservices", ["service-discovery"]),
    ("Open Connect", ["edge-cdn"]),
    ("Eureka, Hystrix and Zuul", ["service-discovery", "circuit-breaker"]),
    ("chaos engineering", ["chaos-monkey"]),
    ("unreliable networks", ["misbehaving-network", "four-silences", "two-generals"]),
    ("timeouts, retries and idempotency", ["timeout-dial", "charge-twice", "retry-storm"]),
    ("partial failures", ["partial-failure", "split-brain", "circuit-breaker", "cap-during-a-partition"]),
    ("consistency", ["last-seat", "eventual-vs-strong", "vector-clock"]),
    ("CAP", ["cap-during-a-partition"]),
    ("clock synchronisation", ["no-global-now", "lamport-clock", "vector-clock", "truetime-commit-wait"]),
    ("limits of scaling", ["coordination-tax", "data-locality", "scale-out-bottleneck"]),
    ("security and privacy", ["eavesdrop-and-replay", "who-asked"]),
    (
      "advantages",
      [
        "scale-out-bottleneck", "primary-backup", "raft-election", "edge-cdn", "gfs-disks", "noisy-neighbour",
        "service-discovery", "mixed-factory-floor", "partial-failure", "circuit-breaker",
      ]
    ),
    ("the summary", ["flp-adversary", "kafka-log", "your-own-system"]),
  ]
  private static let course = allLessonPaths.compactMap {
    try? LessonText.parse(lessonText($0), systems: .netsplit).lesson
  }

  /// `Tests/run` proves every lesson of the course.
  @Test(.long) func `every subject of the introduction has lessons in the course`() {
    let course = Self.course.map(\.header.id)
    for (subject, ids) in Self.subjects {
      #expect(Set(ids).subtracting(course) == [], "\(subject)")
    }
  }
  @Test func `every lesson that the program names is in the course`() {
    let named = FastTrack.ids + Glossary.all.map(\.lesson) + Self.course.flatMap(\.header.needs)
    #expect(Set(named + [FinalReview.lastLesson]).subtracting(Self.course.map(\.header.id)) == [])
  }

  @Test func `the last questions begin with what was wrong though certain, and go through all chapters`()
    throws
  {
    var progress = Progress()
    for (question, sure, isRight) in [("q-money", 1, false), ("q-parts", 3, false), ("q-parts", 3, true)] {
      progress.note(
        .init(lesson: FinalReview.lastLesson, question: question, option: 1, sure: sure, isRight: isRight))
    }
    let asked = FinalReview.questions(of: Self.course, after: progress)
    #expect(asked.prefix(2).map(\.question.id) == ["q-parts", "q-money"])
    #expect(asked.count == 12 && Set(asked.map(\.lesson.header.chapter)) == Set(1...10))
  }
}
