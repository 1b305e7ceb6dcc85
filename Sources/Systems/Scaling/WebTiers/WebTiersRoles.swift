import Engine

extension WebTiers {
  /// A queueing station: a FIFO queue and the workers that serve it. Times are in microseconds.
  struct Station: Sendable {
    /// A request, identified by its sender and the number that the sender gave it.
    struct Job: Sendable {
      let sender: NodeID
      let number: Int
    }

    private var queue = Deque<Job>()
    private var workers = Workers<Job>()
    /// The total time that workers have been busy since the last measurement.
    private var spent: Int64 = 0
    /// The time up to which `busyTime` has been accumulated.
    private var counted: Int64 = 0
    private var measured: Int64 = 0
    /// How many requests have finished since the last measurement.
    private var finished = 0
    /// The workers' utilization over the last second, in percent. Nil during the first second.
    private(set) var busy: Int?
    /// How many requests finished in the last second.
    private(set) var answers = 0

    var waiting: Int { queue.count }
    var working: Int { workers.working }

    /// Adds a job to the queue, or returns false if the queue is full. A capacity of 0 means no limit.
    mutating func take(_ job: Job, most capacity: Int) -> Bool {
      guard capacity == 0 || queue.count < capacity else { return false }
      queue.append(job)
      return true
    }

    /// Starts the oldest job and returns its worker's index, or nil if all workers are busy or the queue is
    /// empty.
    mutating func begin(workers maxWorkers: Int, at now: Int64) -> Int? {
      guard working < maxWorkers, let job = queue.popFirst() else { return nil }
      count(until: now)
      return workers.begin(job)
    }

    /// Frees a worker and returns its job, or nil if it had none.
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

    /// Updates `utilization` and `throughput`, and starts a new measurement interval.
    mutating func measure(at now: Int64, workers: Int) {
      count(until: now)
      let availableTime = max(1, now - measured) * Int64(workers)
      busy = Int(min(100, (spent * 100 + availableTime / 2) / availableTime))
      answers = finished
      finished = 0
      spent = 0
      measured = now
    }
  }

  /// Balances requests across the servers of the next tier, and tracks those that are still outstanding.
  struct Dealer: Sendable {
    /// A request that has been forwarded to `server`.
    struct Passed: Sendable {
      let sender: NodeID
      /// The number that the sender gave the request.
      let number: Int
      let server: NodeID
      /// When the request was forwarded, in microseconds.
      let since: Int64
      fileprivate(set) var isOpen = true
    }

    /// The forwarded requests in order, ending with number `forwardedCount`. A completed request stays here
    /// until it reaches the front.
    private var passed = Deque<Passed>()
    /// How many requests have been forwarded, which is also the number of the latest one.
    private(set) var count: Int
    private(set) var waiting = 0
    private(set) var servers: [NodeID] = []
    /// The servers that passed the last health check.
    private var running: [NodeID] = []
    /// How many requests are outstanding at each server, by node index.
    private var open: [Int]
    /// Whether each server has responded to the current health check, by node index.
    private var isHeard: [Bool]
    private var turn = 0

    init(passed forwardedCount: Int, nodes nodeCount: Int) {
      self.count = forwardedCount
      open = Array(repeating: 0, count: nodeCount)
      isHeard = Array(repeating: true, count: nodeCount)
    }

    /// Replaces the set of servers. New servers are assumed to be healthy.
    mutating func serve(by servers: [NodeID]) {
      running = servers.filter { running.contains($0) || !self.servers.contains($0) }
      self.servers = servers
    }

    /// Picks a server for a request and records the request under the next number, `forwardedCount`. Returns
    /// nil if no server is healthy.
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
      let first = Int(random.below(Int64(running.count)))
      switch policy {
      case .roundRobin:
        turn = (turn + 1) % running.count
        return running[turn]
      case .random: return running[first]
      case .twoChoices:
        let second = (first + 1 + Int(random.below(Int64(running.count - 1)))) % running.count
        return open[running[second].index] < open[running[first].index] ? running[second] : running[first]
      case .leastConnections:
        // Start the search at a random server, so that ties are broken at random.
        return (running[first...] + running[..<first]).min { open[$0.index] < open[$1.index] }
      }
    }

    /// Marks a request as complete and returns it, or returns nil if it has already completed or expired.
    mutating func close(_ number: Int) -> Passed? {
      let index = number - 1 - (count - passed.count)
      guard index >= 0, index < passed.count, passed[index].isOpen else { return nil }
      passed[index].isOpen = false
      end(passed[index])
      let request = passed[index]
      while let first = passed.first, !first.isOpen { _ = passed.popFirst() }
      return request
    }

    /// Expires the outstanding requests that were forwarded before `time`, and returns how many there were.
    mutating func giveUp(before time: Int64) -> Int {
      let initialCount = waiting
      while let first = passed.first, !first.isOpen || first.since < time {
        _ = passed.popFirst()
        if first.isOpen { end(first) }
      }
      return initialCount - waiting
    }

    private mutating func end(_ request: Passed) {
      waiting -= 1
      open[request.server.index] -= 1
    }

    /// Ends one round of health checks and starts the next. Returns the servers that have just become
    /// unhealthy.
    mutating func check() -> [NodeID] {
      let unresponsiveServers = running.filter { !isHeard[$0.index] }
      running = servers.filter { isHeard[$0.index] }
      for server in servers { isHeard[server.index] = false }
      return unresponsiveServers
    }

    mutating func hear(_ server: NodeID) { isHeard[server.index] = true }
  }

  /// An open-loop load generator: users arrive without waiting for earlier ones. Times are in microseconds.
  struct Users: Sendable {
    /// A separate random stream, so that other settings don't change when users arrive.
    private var arrivals = Random(seed: 0, stream: "")
    /// How many users have arrived.
    private(set) var all = 0
    /// How many users have been served, been rejected or timed out.
    private(set) var over = 0
    /// For each of the last five seconds: the waits of users who were served or timed out, and how many were
    /// served.
    private var seconds = [(waits: [Int64](), pages: 0)]
    /// The pages served in the last second.
    private(set) var last = 0
    /// The pages served per second, averaged over the last five seconds.
    private(set) var pages = 0
    /// The median latency over the last five seconds, or nil if there are no samples.
    private(set) var median: Int64?
    /// The 99th-percentile latency over the last five seconds, or nil if there are no samples.
    private(set) var slowest: Int64?
    private(set) var served = EachSecond()
    private(set) var failures = EachSecond()
    /// The 99th-percentile latency in each second, in milliseconds.
    private(set) var latencies = EachSecond()

    /// Seeds the arrival stream.
    mutating func start(_ random: inout Random) {
      arrivals = Random(state: (random.next(), random.next(), random.next(), random.next()))
    }

    /// Carries the chart data over from the process that ran here before a crash.
    mutating func keepMeasures(of previous: Users) {
      served = previous.served
      failures = previous.failures
      latencies = previous.latencies
    }

    /// Returns the time until the next arrival, for a Poisson process with `rate` arrivals per second.
    mutating func next(rate: Int) -> Duration {
      arrivals.exponential(mean: .microseconds(1_000_000 / Int64(rate)))
    }

    mutating func come() { all += 1 }

    mutating func get(after latency: Int64, at now: Int64) {
      over += 1
      seconds[seconds.count - 1].waits.append(latency)
      seconds[seconds.count - 1].pages += 1
      served.count(at: now)
    }

    mutating func turnAway(at now: Int64) {
      over += 1
      failures.count(at: now)
    }

    mutating func giveUp(_ count: Int, after timeout: Int64, at now: Int64) {
      over += count
      seconds[seconds.count - 1].waits += Array(repeating: timeout, count: count)
      for _ in 0..<count { failures.count(at: now) }
    }

    /// Updates the statistics at the end of a second, and starts the next one.
    mutating func measure(at now: Int64) {
      func quantile(_ percent: Int, of sortedWaits: [Int64]) -> Int64? {
        sortedWaits.isEmpty ? nil : sortedWaits[(sortedWaits.count * percent + 99) / 100 - 1]
      }
      let sortedWaits = seconds.map(\.waits).joined().sorted()
      let lastSecond = seconds[seconds.count - 1]
      median = quantile(50, of: sortedWaits)
      slowest = quantile(99, of: sortedWaits)
      last = lastSecond.pages
      pages = (seconds.reduce(0) { $0 + $1.pages } + seconds.count / 2) / seconds.count
      latencies.note(Int((quantile(99, of: lastSecond.waits.sorted()) ?? 0) / 1_000), at: now - 1)
      if seconds.count == 5 { seconds.removeFirst() }
      seconds.append((waits: [], pages: 0))
    }
  }
}
