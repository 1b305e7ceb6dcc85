import Views
import Systems
import Sampling
import Testing

@testable import Lessons

/// The course teaches all of the introduction that it was made for.
@Suite struct CoverageTests {
  /// The subjects of the introduction in its order, each with the lessons that teach it.
  private static let subjects: [(String, [String])] = [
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
    ("GFS and Bigtable", ["gfs", "bigtable"]),
    ("MapReduce", ["mapreduce"]),
    ("Spanner", ["truetime", "two-phase-commit"]),
    ("peaks of load", ["retry-storms", "scaling-bottlenecks", "multi-tenancy"]),
    ("DynamoDB", ["quorums", "dynamo", "consistent-hashing"]),
    ("S3", ["durability"]),
    ("microservices", ["service-discovery"]),
    ("Open Connect", ["cdns"]),
    ("Eureka, Hystrix and Zuul", ["service-discovery", "circuit-breakers"]),
    ("chaos engineering", ["chaos-engineering"]),
    ("unreliable networks", ["unreliable-networks", "timeouts", "two-generals"]),
    ("timeouts, retries and idempotency", ["failure-detectors", "idempotency", "retry-storms"]),
    ("partial failures", ["partial-failure", "split-brain", "circuit-breakers", "cap-theorem"]),
    ("consistency", ["race-conditions", "quorums", "vector-clocks"]),
    ("CAP", ["cap-theorem"]),
    ("clock synchronisation", ["clock-skew", "lamport-clocks", "vector-clocks", "truetime"]),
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
  private static let course = allLessonPaths.compactMap {
    try? LessonText.parse(lessonText($0), systems: .netsplit, panels: PanelInfo.lessonNames).lesson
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
