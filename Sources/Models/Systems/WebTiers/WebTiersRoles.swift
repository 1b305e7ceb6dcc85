import DequeModule
import Engine
import ServiceParts

extension WebTiers {
  /// A queueing station: a FIFO queue and the workers that serve it. Times are in microseconds.
  struct Station: Sendable {
    /// A request, identified by its sender and the number that the sender gave it.
    struct Job: Sendable {
      let sender: NodeID
      let number: Int
      let trace: Int
    }

    private var queue = Deque<Job>()
    private var workers = WorkerPool<Job>()
    /// The total time that workers have been busy since the last measurement.
    private var busyTime: Int64 = 0
    /// The time up to which `busyTime` has been accumulated.
    private var lastUpdate: Int64 = 0
    private var lastMeasurement: Int64 = 0
    /// How many requests have finished since the last measurement.
    private var finishedCount = 0
    /// The workers' utilization over the last second, in percent. Nil during the first second.
    private(set) var utilization: Int?
    /// How many requests finished in the last second.
    private(set) var throughput = 0

    var queueLength: Int { queue.count }
    var busyWorkerCount: Int { workers.busyCount }

    /// Starts the first measurement interval, so that a restarted server doesn't count its past as idle time.
    mutating func start(at now: Int64) { lastMeasurement = now }

    /// Adds a job to the queue, or returns false if the queue is full. A capacity of 0 means no limit.
    mutating func enqueue(_ job: Job, capacity: Int) -> Bool {
      guard capacity == 0 || queue.count < capacity else { return false }
      queue.append(job)
      return true
    }

    /// Starts the oldest job and returns its worker's index, or nil if all workers are busy or the queue is
    /// empty.
    mutating func startNextJob(maxWorkers: Int, at now: Int64) -> Int? {
      guard busyWorkerCount < maxWorkers, let job = queue.popFirst() else { return nil }
      accumulateBusyTime(until: now)
      return workers.start(job)
    }

    /// Frees a worker and returns its job, or nil if it had none.
    mutating func finish(_ worker: Int, at now: Int64) -> Job? {
      accumulateBusyTime(until: now)
      guard let job = workers.finish(worker) else { return nil }
      finishedCount += 1
      return job
    }

    private mutating func accumulateBusyTime(until now: Int64) {
      busyTime += Int64(busyWorkerCount) * (now - lastUpdate)
      lastUpdate = now
    }

    /// Updates `utilization` and `throughput`, and starts a new measurement interval.
    mutating func measure(at now: Int64, workers: Int) {
      accumulateBusyTime(until: now)
      let availableTime = max(1, now - lastMeasurement) * Int64(workers)
      utilization = Int(min(100, (busyTime * 100 + availableTime / 2) / availableTime))
      throughput = finishedCount
      finishedCount = 0
      busyTime = 0
      lastMeasurement = now
    }
  }

  /// Balances requests across the servers of the next tier, and tracks those that are still outstanding.
  struct Dispatcher: Sendable {
    /// A request that has been forwarded to `server`.
    struct ForwardedRequest: Sendable {
      let sender: NodeID
      /// The number that the sender gave the request.
      let number: Int
      let server: NodeID
      /// When the request was forwarded, in microseconds.
      let sentAt: Int64
      fileprivate(set) var isOutstanding = true
    }

    /// The forwarded requests in order, ending with number `forwardedCount`. A completed request stays here
    /// until it reaches the front.
    private var requests = Deque<ForwardedRequest>()
    /// How many requests have been forwarded, which is also the number of the latest one.
    private(set) var forwardedCount: Int
    private(set) var outstandingCount = 0
    private(set) var servers: [NodeID] = []
    /// The servers that passed the last health check.
    private(set) var healthyServers: [NodeID] = []
    /// How many requests are outstanding at each server, by node index.
    private var outstandingByServer: [Int]
    /// Whether each server has responded to the current health check, by node index.
    private var hasResponded: [Bool]
    private var roundRobinIndex = 0
    /// How many requests went to each server in this second and in the previous one.
    private var sentThisSecond: [NodeID: Int] = [:]
    private var sentLastSecond: [NodeID: Int] = [:]

    init(forwardedCount: Int, nodeCount: Int) {
      self.forwardedCount = forwardedCount
      outstandingByServer = Array(repeating: 0, count: nodeCount)
      hasResponded = Array(repeating: true, count: nodeCount)
    }

    /// Replaces the set of servers. New servers are assumed to be healthy.
    mutating func setServers(_ servers: [NodeID]) {
      healthyServers = servers.filter { healthyServers.contains($0) || !self.servers.contains($0) }
      for server in servers where !self.servers.contains(server) { hasResponded[server.index] = true }
      self.servers = servers
    }

    /// Records a request and returns the server to send it to, or nil if no server is healthy. `number` is
    /// the sender's number for the request. Afterward, `forwardedCount` is this dispatcher's number for it.
    mutating func forward(
      _ number: Int, from sender: NodeID, policy: Policy, at now: Int64, _ random: inout Random
    ) -> NodeID? {
      guard let server = pickServer(policy: policy, &random) else { return nil }
      requests.append(ForwardedRequest(sender: sender, number: number, server: server, sentAt: now))
      forwardedCount += 1
      outstandingCount += 1
      outstandingByServer[server.index] += 1
      sentThisSecond[server, default: 0] += 1
      return server
    }

    /// Returns how many requests per second a server has been getting.
    func rate(to server: NodeID) -> Int { sentLastSecond[server] ?? sentThisSecond[server, default: 0] }

    /// Ends a second's count of requests, and starts the next.
    mutating func measure() {
      sentLastSecond = sentThisSecond
      sentThisSecond = [:]
    }

    private mutating func pickServer(policy: Policy, _ random: inout Random) -> NodeID? {
      guard healthyServers.count > 1 else { return healthyServers.first }
      let first = random.integer(below: healthyServers.count)
      switch policy {
      case .roundRobin:
        roundRobinIndex = (roundRobinIndex + 1) % healthyServers.count
        return healthyServers[roundRobinIndex]
      case .random: return healthyServers[first]
      case .twoChoices:
        let second = (first + 1 + random.integer(below: healthyServers.count - 1)) % healthyServers.count
        return leastLoaded(of: [healthyServers[first], healthyServers[second]])
      case .leastConnections:
        // Start the search at a random server, so that ties are broken at random.
        return leastLoaded(of: healthyServers[first...] + healthyServers[..<first])
      }
    }

    /// Returns the candidate with the fewest outstanding requests. A tie goes to the earlier candidate.
    private func leastLoaded(of candidates: ArraySlice<NodeID>) -> NodeID? {
      candidates.min { outstandingByServer[$0.index] < outstandingByServer[$1.index] }
    }

    /// Returns the request to which this dispatcher assigned a number, unless it has completed or expired.
    func outstandingRequest(_ number: Int) -> ForwardedRequest? {
      let index = index(of: number)
      return requests.indices.contains(index) && requests[index].isOutstanding ? requests[index] : nil
    }

    func outstandingCount(sentBefore time: Int64) -> Int {
      outstandingCount - requests.reversed().prefix { $0.sentAt >= time }.count(where: \.isOutstanding)
    }

    /// When the oldest outstanding request was forwarded.
    var oldestSendTime: Int64? { requests.first?.sentAt }

    private func index(of number: Int) -> Int { number - 1 - (forwardedCount - requests.count) }

    /// Marks a request as complete and returns it, or returns nil if it has already completed or expired.
    /// `number` is the one that this dispatcher assigned.
    mutating func complete(_ number: Int) -> ForwardedRequest? {
      let index = index(of: number)
      guard index >= 0, index < requests.count, requests[index].isOutstanding else { return nil }
      requests[index].isOutstanding = false
      decrementCounts(for: requests[index])
      let request = requests[index]
      while let first = requests.first, !first.isOutstanding { _ = requests.popFirst() }
      return request
    }

    /// Expires the outstanding requests that were forwarded before `time`, and returns their numbers.
    mutating func expireRequests(sentBefore time: Int64) -> [Int] {
      var numbers: [Int] = []
      while let first = requests.first, !first.isOutstanding || first.sentAt < time {
        _ = requests.popFirst()
        guard first.isOutstanding else { continue }
        decrementCounts(for: first)
        numbers.append(forwardedCount - requests.count)
      }
      return numbers
    }

    private mutating func decrementCounts(for request: ForwardedRequest) {
      outstandingCount -= 1
      outstandingByServer[request.server.index] -= 1
    }

    /// Ends one round of health checks and starts the next. Returns the servers that have just become
    /// unhealthy.
    mutating func rotateHealthChecks() -> [NodeID] {
      let unresponsiveServers = healthyServers.filter { !hasResponded[$0.index] }
      healthyServers = servers.filter { hasResponded[$0.index] }
      for server in servers { hasResponded[server.index] = false }
      return unresponsiveServers
    }

    mutating func recordHealthResponse(from server: NodeID) { hasResponded[server.index] = true }
  }

  /// An open-loop load generator: users arrive without waiting for earlier ones. Times are in microseconds.
  struct Users: Sendable {
    /// Longer than any page takes on a healthy site.
    static let longWait: Int64 = 400_000

    /// A separate random stream, so that the arrival times don't depend on unrelated settings.
    private var arrivalRandom = Random(seed: 0, stream: "")
    /// How many users have arrived.
    private(set) var arrivedCount = 0
    /// How many users have been served, been rejected or timed out.
    private(set) var finishedCount = 0
    /// How many of those got no page, and how many finished after more than `longWait`.
    private(set) var failedCount = 0
    private(set) var delayedCount = 0
    /// For each of the last five seconds: the latencies of users who were served or timed out, and how many
    /// were served.
    private var recentSeconds = [(latencies: [Int64](), pageCount: 0)]
    /// The pages served in the last second.
    private(set) var pagesLastSecond = 0
    /// The pages served per second, averaged over the last five seconds.
    private(set) var averagePagesPerSecond = 0
    /// The median latency over the last five seconds, or nil if there are no samples.
    private(set) var medianLatency: Int64?
    /// The 99th-percentile latency over the last five seconds, or nil if there are no samples.
    private(set) var p99Latency: Int64?
    /// When the latest page arrived, or nil if none has.
    private(set) var lastPageTime: Int64?
    /// How many users have arrived since then.
    private(set) var arrivalsSinceLastPage = 0

    /// Seeds the arrival stream.
    mutating func start(_ random: inout Random) {
      arrivalRandom = Random(state: (random.next(), random.next(), random.next(), random.next()))
    }

    /// Returns the time until the next arrival, for a Poisson process with `rate` arrivals per second.
    mutating func nextArrivalDelay(rate: Int) -> Duration {
      arrivalRandom.exponential(mean: .microseconds(1_000_000 / Int64(rate)))
    }

    mutating func recordArrival() {
      arrivedCount += 1
      arrivalsSinceLastPage += 1
    }

    mutating func recordSuccess(latency: Int64, at now: Int64) {
      finishedCount += 1
      if latency > Self.longWait { delayedCount += 1 }
      recentSeconds[recentSeconds.count - 1].latencies.append(latency)
      recentSeconds[recentSeconds.count - 1].pageCount += 1
      lastPageTime = now
      arrivalsSinceLastPage = 0
    }

    mutating func recordRejection(latency: Int64) {
      finishedCount += 1
      failedCount += 1
      if latency > Self.longWait { delayedCount += 1 }
    }

    mutating func recordTimeouts(_ count: Int, after timeout: Int64) {
      finishedCount += count
      failedCount += count
      delayedCount += count
      recentSeconds[recentSeconds.count - 1].latencies += Array(repeating: timeout, count: count)
    }

    /// Updates the statistics at the end of a second, and starts the next one.
    mutating func measure() {
      let latencies = recentSeconds.flatMap(\.latencies)
      let lastSecond = recentSeconds[recentSeconds.count - 1]
      medianLatency = latencies.percentile(50)
      p99Latency = latencies.percentile(99)
      pagesLastSecond = lastSecond.pageCount
      averagePagesPerSecond =
        (recentSeconds.reduce(0) { $0 + $1.pageCount } + recentSeconds.count / 2) / recentSeconds.count
      if recentSeconds.count == 5 { recentSeconds.removeFirst() }
      recentSeconds.append((latencies: [], pageCount: 0))
    }
  }
}
