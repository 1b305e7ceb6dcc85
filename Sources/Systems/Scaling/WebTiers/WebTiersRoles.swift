import Engine

extension WebTiers {
  /// A queue, and the workers who take the oldest request from it.
  struct Station: Sendable {
    struct Job: Sendable { let sender: NodeID, number: Int }
    private var queue = Deque<Job>()
    private var workers = Workers<Job>()
    /// The time that workers were busy since the last measurement, and the time until which it is counted, in
    /// microseconds.
    private var spent: Int64 = 0
    private var counted: Int64 = 0
    private var measured: Int64 = 0
    private var finished = 0
    /// How much of the last second the workers were busy, in percent; nil in the first second.
    private(set) var busy: Int?
    /// How many requests were done in the last second.
    private(set) var answers = 0

    var waiting: Int { queue.count }
    var working: Int { workers.working }

    /// Returns false if there is no room in the queue. With 0 as `most` there always is.
    mutating func take(_ job: Job, most: Int) -> Bool {
      guard most == 0 || queue.count < most else { return false }
      queue.append(job)
      return true
    }
    /// Returns the worker who begins with the oldest request; nil if all are busy or no request waits.
    mutating func begin(workers most: Int, at now: Int64) -> Int? {
      guard working < most, let job = queue.popFirst() else { return nil }
      count(until: now)
      return workers.begin(job)
    }
    mutating func finish(_ worker: Int, at now: Int64) -> Job? {
      count(until: now)
      guard let job = workers.finish(worker) else { return nil }
      finished += 1
      return job
    }
    private mutating func count(until now: Int64) {
      spent += Int64(working) * (now - counted)
      counted = now
    }
    mutating func measure(at now: Int64, workers: Int) {
      count(until: now)
      let most = max(1, now - measured) * Int64(workers)
      busy = Int(min(100, (spent * 100 + most / 2) / most))
      answers = finished
      finished = 0
      spent = 0
      measured = now
    }
  }

  /// Shares out requests among the servers of the next tier, and remembers those that are not answered yet.
  struct Dealer: Sendable {
    struct Passed: Sendable {
      let sender: NodeID
      /// The number that the request has at its sender.
      let number: Int
      let server: NodeID
      let since: Int64
      fileprivate(set) var isOpen = true
    }
    /// In the order of their numbers, which end at `count`. Those that are over are removed only at the
    /// front.
    private var passed = Deque<Passed>()
    private(set) var count: Int
    private(set) var waiting = 0
    private(set) var servers: [NodeID] = []
    /// The servers that have answered the last health check.
    private var running: [NodeID] = []
    /// By the index of a node: how many requests wait there, and whether it has answered since the last
    /// check.
    private var open: [Int]
    private var isHeard: [Bool]
    private var turn = 0

    init(passed count: Int, nodes: Int) {
      self.count = count
      open = Array(repeating: 0, count: nodes)
      isHeard = Array(repeating: true, count: nodes)
    }
    mutating func serve(by servers: [NodeID]) {
      running = servers.filter { running.contains($0) || !self.servers.contains($0) }
      self.servers = servers
    }

    /// Chooses a server for a request, and gives the request the number `count`; nil if no server runs.
    mutating func pass(
      _ number: Int, of sender: NodeID, _ policy: Policy, at now: Int64, _ random: inout Random
    ) -> NodeID? {
      guard let server = choose(policy, &random) else { return nil }
      passed.append(Passed(sender: sender, number: number, server: server, since: now))
      count += 1
      waiting += 1
      open[server.index] += 1
      return server
    }
    private mutating func choose(_ policy: Policy, _ random: inout Random) -> NodeID? {
      guard running.count > 1 else { return running.first }
      let one = Int(random.below(Int64(running.count)))
      switch policy {
      case .roundRobin:
        turn = (turn + 1) % running.count
        return running[turn]
      case .random: return running[one]
      case .twoChoices:
        let other = (one + 1 + Int(random.below(Int64(running.count - 1)))) % running.count
        return open[running[other].index] < open[running[one].index] ? running[other] : running[one]
      case .leastConnections:
        // The search begins at a random server, so that equal ones are chosen equally often.
        return (running[one...] + running[..<one]).min { open[$0.index] < open[$1.index] }
      }
    }
    /// Ends a request, and returns what is known of it; nil if it is over already.
    mutating func close(_ number: Int) -> Passed? {
      let place = number - 1 - (count - passed.count)
      guard place >= 0, place < passed.count, passed[place].isOpen else { return nil }
      passed[place].isOpen = false
      end(passed[place])
      let request = passed[place]
      while let first = passed.first, !first.isOpen { _ = passed.popFirst() }
      return request
    }
    /// Ends the requests that were passed on before `time`, and returns how many these are.
    mutating func giveUp(before time: Int64) -> Int {
      let before = waiting
      while let first = passed.first, !first.isOpen || first.since < time {
        _ = passed.popFirst()
        if first.isOpen { end(first) }
      }
      return before - waiting
    }
    private mutating func end(_ request: Passed) {
      waiting -= 1
      open[request.server.index] -= 1
    }

    /// Ends a round of health checks and begins the next one. Returns the servers that get no requests from
    /// now on, because they have not answered.
    mutating func check() -> [NodeID] {
      let silent = running.filter { !isHeard[$0.index] }
      running = servers.filter { isHeard[$0.index] }
      for server in servers { isHeard[server.index] = false }
      return silent
    }
    mutating func hear(_ server: NodeID) { isHeard[server.index] = true }
  }

  /// The users, who come one after the other without waiting for earlier ones (an open loop).
  struct Users: Sendable {
    /// It has its own random stream, so that users come at the same times under all settings.
    private var arrivals = Random(seed: 0, stream: "")
    /// How many have come, and how many of them wait no longer.
    private(set) var all = 0
    private(set) var over = 0
    /// For each of the last seconds: how long those waited who got a page or gave up, in microseconds, and
    /// how many got a page.
    private var seconds = [(waits: [Int64](), pages: 0)]
    /// Pages in the last second, and in a second on average over the last five.
    private(set) var last = 0
    private(set) var pages = 0
    /// Quantiles of the last five seconds, in microseconds; nil if nobody waited.
    private(set) var median: Int64?
    private(set) var slowest: Int64?
    private(set) var served = EachSecond()
    private(set) var failures = EachSecond()
    private(set) var latencies = EachSecond()

    mutating func start(_ random: inout Random) {
      arrivals = Random(state: (random.next(), random.next(), random.next(), random.next()))
    }
    mutating func keepMeasures(of last: Users) {
      served = last.served
      failures = last.failures
      latencies = last.latencies
    }
    /// The time until the next one comes.
    mutating func next(rate: Int) -> Duration {
      arrivals.exponential(mean: .microseconds(1_000_000 / Int64(rate)))
    }
    mutating func come() { all += 1 }
    mutating func get(after wait: Int64, at now: Int64) {
      over += 1
      seconds[seconds.count - 1].waits.append(wait)
      seconds[seconds.count - 1].pages += 1
      served.count(at: now)
    }
    mutating func turnAway(at now: Int64) {
      over += 1
      failures.count(at: now)
    }
    mutating func giveUp(_ count: Int, after wait: Int64, at now: Int64) {
      over += count
      seconds[seconds.count - 1].waits += Array(repeating: wait, count: count)
      for _ in 0..<count { failures.count(at: now) }
    }
    /// Ends a second.
    mutating func measure(at now: Int64) {
      func quantile(_ percent: Int, of sorted: [Int64]) -> Int64? {
        sorted.isEmpty ? nil : sorted[(sorted.count * percent + 99) / 100 - 1]
      }
      let sorted = seconds.map(\.waits).joined().sorted()
      let newest = seconds[seconds.count - 1]
      (median, slowest) = (quantile(50, of: sorted), quantile(99, of: sorted))
      last = newest.pages
      pages = (seconds.reduce(0) { $0 + $1.pages } + seconds.count / 2) / seconds.count
      latencies.note(Int((quantile(99, of: newest.waits.sorted()) ?? 0) / 1_000), at: now - 1)
      if seconds.count == 5 { seconds.removeFirst() }
      seconds.append((waits: [], pages: 0))
    }
  }
}
