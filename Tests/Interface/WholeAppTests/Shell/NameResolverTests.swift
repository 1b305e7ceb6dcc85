import Lessons
import Sampling
import Testing

@testable import App

/// What a name stands for, in the menu's search and on the command line.
@Suite struct NameResolverTests {
  private static let resolver: NameResolver = {
    var locks = NameResolver.Candidate(id: "locks", title: "The lock service")
    locks.aliases = ["Chubby"]
    locks.topics = ["lease", "retry", "Paxos"]
    var clocks = NameResolver.Candidate(id: "clocks", title: "Time and order")
    clocks.topics = ["lease", "Chubby"]
    clocks.keywords = ["docks"]
    return NameResolver([locks, clocks])
  }()

  /// The usual names for what defines a distributed system, what makes it hard, and who has built one.
  private static let standardNames: KeyValuePairs = [
    "Concurrency": "race-conditions", "Lack of Global Clock": "clock-skew", "No global clock": "clock-skew",
    "Independent Failures": "partial-failure", "Geographic Distribution": "why-distribute",
    "Heterogeneity": "heterogeneity", "Network Unreliability": "unreliable-networks",
    "Partial Failures": "partial-failure", "Concurrency and Consistency": "race-conditions",
    "Clock Synchronization": "clock-synchronization", "Scalability Challenges": "scaling-bottlenecks",
    "Security and Privacy": "secure-channels", "Google Search": "tail-latency", "Google File System": "gfs",
    "Bigtable": "bigtable", "MapReduce": "mapreduce", "Spanner": "truetime", "DynamoDB": "quorums",
    "Amazon DynamoDB": "quorums", "S3": "eleven-nines", "Amazon S3": "eleven-nines",
    "Amazon's Microservices": "service-discovery", "Open Connect": "cdns", "Eureka": "service-discovery",
    "Hystrix": "circuit-breakers", "Zuul": "service-discovery", "Chaos Monkey": "chaos-engineering",
    "Netflix": "chaos-engineering", "Apache Kafka": "kafka-replication", "NTP": "clock-synchronization",
    "CAP": "cap-theorem", "Clock skew": "clock-skew", "Race conditions": "race-conditions",
  ]

  @Test(arguments: ["LOCK", "lock-service", "LockService", "a lock  service?", "chubby", "retries"])
  func `a name resolves however it's written, and an alias beats a topic`(_ name: String) {
    #expect(Self.resolver.resolve(name)?.id == "locks")
  }

  @Test(arguments: [
    ("lease", ["locks", "clocks"]), ("chuby", ["locks"]), ("paxo", ["locks"]), ("serv", ["locks"]),
    ("google chubby", ["locks"]), ("docks", ["clocks"]), ("", []), ("zebra", []),
  ])
  func `a guess is only suggested, and meaning beats spelling`(_ name: String, _ ids: [String]) {
    #expect(Self.resolver.resolve(name) == nil)
    #expect(Self.resolver.suggestions(for: name).map(\.id) == ids)
  }

  @Test(.long) func `every standard name, title and alias opens its lesson`() {
    let library = AppFlowTests.Home().app().library
    let resolver = NameResolver(lessonsOf: library)
    for (name, id) in Self.standardNames { #expect(resolver.resolve(name)?.id == id, "\(name)") }
    for header in library.entries.compactMap(\.header) {
      for name in [header.title] + header.aliases {
        #expect(resolver.resolve(name)?.id == header.id, "\(name)")
      }
    }
  }

  @Test(.long) func `the menu leads with the lesson that a name opens, or that it misspells`() {
    var app = AppFlowTests.Home().app()
    for (text, id) in ["clocks": "clock-skew", "Amazon S3": "eleven-nines", "paxso": "paxos"] {
      app.search(for: text)
      while app.hasPendingWork { app.doPendingWork() }
      #expect(app.menu.selectedItem == .lesson(id: id), "\(text)")
    }
  }
}
