import Engine

extension ScatterGather {
  struct Search: Sendable, CustomStringConvertible {
    let call: CallID
    var words: [String]
    var number: Int { call.number }
    var description: String { words.joined(separator: " ") }
  }
  /// A page on which a word of the search stands.
  struct Hit: Sendable, CustomStringConvertible {
    let page: Int
    let server: NodeID
    /// How often each word of the search stands there.
    let counts: [Int]
    fileprivate(set) var score = 0.0
    var description: String { CoursePages.all[page].title }
  }

  /// What is known of a search: first at the aggregator, then at the ranker, and in the end at the front end.
  struct Findings: Sendable, Readable {
    let search: Search
    private(set) var pages: [Hit] = []
    /// For each part, from the first on: whether an answer has come.
    private var isSeen: [Bool]
    private(set) var answers = 0
    /// How many copies of a part were asked, and how many requests that took beyond one for each part.
    var copiesAsked = 1
    var extra = 0

    init(_ search: Search, parts: Int) {
      self.search = search
      isSeen = Array(repeating: false, count: parts)
    }
    var fields: [Field] {
      [Field(name: "pages", value: .int(pages.count)), Field(name: "shards", value: .int(answers))]
    }
    var parts: Int { isSeen.count }
    var missing: [Int] { isSeen.indices.filter { !isSeen[$0] }.map { $0 + 1 } }
    var isComplete: Bool { !isSeen.contains(false) }
    /// The aggregator counts answers.
    var seemsComplete: Bool { answers >= parts }
    var hasDouble: Bool {
      pages.indices.contains { place in pages[..<place].contains { $0.page == pages[place].page } }
    }

    mutating func add(_ hits: [Hit], of part: Int, dedupe: Bool) {
      // The number of parts can have changed since.
      guard (1..<parts + 1).contains(part), !(dedupe && isSeen[part - 1]) else { return }
      isSeen[part - 1] = true
      answers += 1
      pages += hits
    }
    /// The same with the five best pages only, the best one first.
    var ranked: Findings {
      var ranked = self
      for place in pages.indices {
        let hit = pages[place]
        let score = zip(search.words, hit.counts).reduce(0) {
          $0 + InvertedIndex.score(of: $1.0, count: $1.1, on: hit.page)
        }
        ranked.pages[place].score = (score * 100).rounded() / 100
      }
      ranked.pages.sort { ($1.score, $0.page) < ($0.score, $1.page) }
      ranked.pages = Array(ranked.pages.prefix(5))
      return ranked
    }
    /// What the user reads.
    var lines: [String] {
      pages.map(\.description) + (seemsComplete ? [] : ["only \(answers) of \(parts) shards were searched"])
    }
  }

  /// The searches that wait for their answer, and what became of the last ones.
  struct FrontEnd: Sendable {
    private(set) var open: [(search: Search, since: Int64)] = []
    private(set) var last: Findings?
    private(set) var log = SearchLog()

    /// Returns false if the search is open already, because the network has delivered it twice.
    mutating func take(_ search: Search, at now: Int64) -> Bool {
      guard !open.contains(where: { $0.search.number == search.number }) else { return false }
      open.append((search, now))
      return true
    }
    mutating func close(_ findings: Findings, at now: Int64) -> CallID? {
      guard let place = open.firstIndex(where: { $0.search.number == findings.search.number }) else {
        return nil
      }
      let (search, since) = open.remove(at: place)
      last = findings
      log.add(
        .init(wait: now - since, answers: findings.answers, parts: findings.parts, extra: findings.extra))
      return search.call
    }
    mutating func giveUp(_ number: Int, parts: Int) {
      guard let place = open.firstIndex(where: { $0.search.number == number }) else { return }
      open.remove(at: place)
      log.add(.init(wait: nil, answers: 0, parts: parts, extra: 0))
    }
    mutating func keepMeasures(of last: FrontEnd) { (self.last, log) = (last.last, last.log) }
  }

  /// How the last 200 searches went, with sums, so that conditions can read them after every event.
  struct SearchLog: Sendable {
    struct Entry: Sendable {
      /// In microseconds, from the front end and back to it; nil if no answer came.
      let wait: Int64?
      let answers: Int
      let parts: Int
      let extra: Int
      fileprivate var isSlow: Bool { wait.map { $0 > 100_000 } ?? true }
    }
    private var entries = Deque<Entry>()
    private var slowCount = 0
    private var answers = 0
    private var parts = 0
    private var extra = 0

    mutating func add(_ entry: Entry) {
      entries.append(entry)
      count(entry, 1)
      if entries.count > 200, let oldest = entries.popFirst() { count(oldest, -1) }
    }
    private mutating func count(_ entry: Entry, _ sign: Int) {
      slowCount += entry.isSlow ? sign : 0
      answers += sign * entry.answers
      parts += sign * entry.parts
      extra += sign * entry.extra
    }

    var count: Int { entries.count }
    var slow: Value { Self.share(slowCount, of: count) }
    var coverage: Value { Self.share(answers, of: parts) }
    var extraLoad: Value { Self.share(extra, of: parts) }
    /// In tenths of a percent; none before the first search.
    private static func share(_ count: Int, of all: Int) -> Value {
      all == 0 ? .none : .percent(ppm: (count * 1_000 + all / 2) / all * 1_000)
    }
    /// The classes of latency, and how many searches are in each.
    var rows: [[Value]] {
      let classes: [(name: String, most: Int64)] = [
        ("to 50ms", 50_000), ("to 100ms", 100_000), ("to 250ms", 250_000), ("to 1s", .max),
      ]
      let waits = (0..<entries.count).map { entries[$0].wait }
      var least = Int64(-1)
      return classes.map { name, most in
        defer { least = most }
        return [.text(name), .int(waits.count { $0.map { $0 > least && $0 <= most } ?? false })]
      } + [[.text("timed out"), .int(waits.count { $0 == nil })]]
    }
  }
}

extension InvertedIndex {
  /// The pages on which at least one of the words stands.
  func hits(for words: [String], by server: NodeID) -> [ScatterGather.Hit] {
    let postings = words.map { self[$0] }
    return Set(postings.joined().map(\.page)).sorted().map { page in
      let counts = postings.map { $0.first { $0.page == page }?.count ?? 0 }
      return ScatterGather.Hit(page: page, server: server, counts: counts)
    }
  }
}
