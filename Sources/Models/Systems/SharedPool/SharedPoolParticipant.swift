import DequeModule
import Engine
import ServiceParts

extension SharedPool {
  /// A node of the system. The last one is the server pool, and the others are tenants.
  struct Participant: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      /// `request` and `response` carry the tenant's sequence number for the request.
      case request(Int), response(Int)

      var callTag: CallTag? {
        switch self {
        case .request(let number): .call(number)
        case .response(let number): .answer(number)
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case arrive, second
      /// The server with this index has finished its job.
      case done(Int)
    }

    let id: NodeID
    var settings: SharedPool
    private(set) var tenant: Tenant?
    private(set) var pool: Pool?
    private(set) var now: Int64 = 0
    /// When the next second starts, in microseconds.
    private var nextSecondStart: Int64 = 0

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: SharedPool, requestCount: Int) {
      self.id = id
      self.settings = settings
      if id == nodes.last {
        pool = Pool(tenants: nodes.count)
      } else {
        tenant = Tenant(pool: nodes[nodes.count - 1], nodes: nodes.count, requestCount: requestCount)
      }
    }

    /// The number of requests sent. It's persisted so that a late response never matches a newer request.
    var disk: Int { tenant?.dispatcher.forwardedCount ?? 0 }

    /// The requests per second that this tenant is sending, given the time of day on its own clock.
    var rate: Int { settings.rate(of: id.index, at: now) }

    mutating func start(_ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      tenant?.users.start(&io.random)
      startSecond(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch timer {
      case .arrive:
        if let pool = tenant?.makeRequest(id, at: now, &io.random) {
          io.beginSample(disk, "a job")
          io.send(.request(disk), to: pool)
        }
        scheduleNextArrival(&io)
      case .second:
        if let expired = tenant?.measure(at: now, timeout: settings.timeout.inMicroseconds), !expired.isEmpty
        {
          io.report(SharedPoolDecision.giveUp(jobCount: expired.count, after: settings.timeout))
          for number in expired { io.endSample(number, .timedOut) }
        }
        pool?.endSecond(servers: settings.serverCount)
        startSecond(&io)
      case .done(let server):
        if let job = pool?.finish(server) { io.send(.response(job.number), to: job.sender) }
        startJobs(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch message {
      case .request(let number):
        pool?.enqueue(number, from: sender)
        startJobs(&io)
      case .response(let number):
        if tenant?.completeRequest(number, at: now) == true { io.endSample(number, .served) }
      }
    }

    private mutating func startSecond(_ io: inout Effects<Self>) {
      nextSecondStart = now + 1_000_000
      io.setTimer(.second, after: .seconds(1))
      scheduleNextArrival(&io)
    }

    /// Samples the time until the next request, and sets a timer if it falls within the current second.
    /// Otherwise, the delay is sampled again when the next second starts, at that second's request rate,
    /// which is valid because interarrival times are memoryless.
    private mutating func scheduleNextArrival(_ io: inout Effects<Self>) {
      let rate = rate
      guard rate > 0, let delay = tenant?.users.nextArrivalDelay(rate: rate) else { return }
      if now + delay.inMicroseconds < nextSecondStart { io.setTimer(.arrive, after: delay) }
    }

    /// Starts queued jobs for as long as the policy allows.
    private mutating func startJobs(_ io: inout Effects<Self>) {
      while let server = pool?.startNextJob(settings) {
        let serviceTime = io.random.microseconds(20_000, through: 60_000)
        pool?.addBusyTime(serviceTime, on: server, at: now)
        io.setTimer(.done(server), after: .microseconds(serviceTime))
      }
    }

    mutating func inheritStatistics(from previous: Participant) {
      if let previousTenant = previous.tenant { tenant?.inheritStatistics(from: previousTenant) }
    }
  }

  /// The shared servers, with one queue per tenant.
  ///
  /// The fair policy is start-time fair queuing (Goyal, Vin & Cheng).
  struct Pool: Sendable {
    /// A tenant's request, either queued or running.
    struct Job: Sendable {
      let sender: NodeID
      let number: Int
      /// How many requests arrived at the pool before this one.
      let arrivalIndex: Int
    }

    private var queues: [Deque<Job>]
    /// Each tenant's start tag: the virtual time at which its next job is due. Starting a job advances its
    /// tenant's tag by `jobCost` divided by the tenant's weight.
    private var startTags: [Int]
    /// The start tag of the most recently started job.
    private var virtualTime = 0
    /// A job's cost in virtual time, chosen to be divisible by every weight from 1 to 10.
    private static let jobCost = 2_520
    private var servers = WorkerPool<Job>()
    private(set) var queuedCount = 0
    private var arrivalCount = 0
    /// The total server time available since the start, in microseconds.
    private(set) var availableTime: Int64 = 0
    /// How much of `availableTime` went to jobs.
    private(set) var busyTime: Int64 = 0
    private(set) var usage = PoolUsage()

    var busyCount: Int { servers.busyCount }

    init(tenants: Int) {
      queues = Array(repeating: Deque(), count: tenants)
      startTags = Array(repeating: 0, count: tenants)
    }

    mutating func enqueue(_ number: Int, from sender: NodeID) {
      // An idle tenant doesn't accumulate credit.
      if queues[sender.index].isEmpty { startTags[sender.index] = max(startTags[sender.index], virtualTime) }
      queues[sender.index].append(Job(sender: sender, number: number, arrivalIndex: arrivalCount))
      arrivalCount += 1
      queuedCount += 1
    }

    /// Starts the next job and returns its server's index, or nil if all servers are busy or no job is
    /// eligible.
    mutating func startNextJob(_ settings: SharedPool) -> Int? {
      guard busyCount < settings.serverCount, let tenant = nextTenant(settings),
        let job = queues[tenant].popFirst()
      else { return nil }
      virtualTime = startTags[tenant]
      startTags[tenant] += Self.jobCost / (tenant == 0 ? settings.shopWeight : 1)
      queuedCount -= 1
      return servers.start(job)
    }

    private func nextTenant(_ settings: SharedPool) -> Int? {
      let backloggedTenants = queues.indices.filter { !queues[$0].isEmpty }
      func longestWaiting(among tenants: [Int]) -> Int? {
        tenants.min { (queues[$0].first?.arrivalIndex ?? 0) < (queues[$1].first?.arrivalIndex ?? 0) }
      }
      switch settings.policy {
      case .fifo: return longestWaiting(among: backloggedTenants)
      case .fair: return backloggedTenants.min { startTags[$0] < startTags[$1] }
      case .quota:
        return longestWaiting(
          among: backloggedTenants.filter { tenant in
            servers.activeJobs.count { $0.sender.index == tenant } < settings.quota
          })
      }
    }

    mutating func finish(_ server: Int) -> Job? { servers.finish(server) }

    // MARK: For the statistics and the picture

    /// The tenant that each busy server is working for, in node order.
    var servedTenants: [NodeID] { servers.activeJobs.map(\.sender).sorted() }

    func queueLength(of tenant: NodeID) -> Int { queues[tenant.index].count }

    /// Returns the numbers of a tenant's jobs that are running or queued.
    func jobNumbers(of tenant: NodeID) -> [Int] {
      servers.activeJobs.filter { $0.sender == tenant }.map(\.number) + queues[tenant.index].map { $0.number }
    }

    /// The tenant of each queued job, oldest job first.
    var queuedTenants: [NodeID] {
      let jobs = queues.flatMap { queue in (0..<queue.count).map { queue[$0] } }
      return jobs.sorted { $0.arrivalIndex < $1.arrivalIndex }.map(\.sender)
    }

    /// Accounts for the job that a server has just started.
    mutating func addBusyTime(_ microseconds: Int64, on server: Int, at now: Int64) {
      busyTime += microseconds
      if let job = servers[server] { usage.record(tenant: job.sender, start: now, length: microseconds) }
    }

    /// Accounts for one second of server time.
    mutating func endSecond(servers: Int) { availableTime += Int64(servers) * 1_000_000 }

    /// Returns one character per server. For example, `sssv.....` means that three servers are working for
    /// the shop, one is working for the video studio, and five are idle.
    func usageText(serverCount: Int) -> String {
      let names = SharedPool.description.nodes
      let initials = servedTenants.map { names[$0.index].prefix(1) }.joined()
      return initials + String(repeating: ".", count: max(0, serverCount - busyCount))
    }
  }

  /// An open-loop client, which sends requests without waiting for earlier responses.
  struct Tenant: Sendable {
    fileprivate(set) var users = WebTiers.Users()
    private(set) var dispatcher: WebTiers.Dispatcher
    /// The highest p99 latency so far, in microseconds.
    private(set) var worstP99: Int64 = 0
    /// When a request last completed or timed out, by the tenant's monotonic clock.
    private(set) var lastSampleTime: Instant?
    /// How many of the requests that it has ever sent are outstanding, timed out or forgotten in a crash.
    private(set) var unansweredCount = 0

    fileprivate init(pool: NodeID, nodes: Int, requestCount: Int) {
      dispatcher = WebTiers.Dispatcher(forwardedCount: requestCount, nodeCount: nodes)
      dispatcher.setServers([pool])
    }

    /// Records a new request and returns the node to send it to.
    fileprivate mutating func makeRequest(_ id: NodeID, at now: Int64, _ random: inout Random) -> NodeID? {
      users.recordArrival()
      unansweredCount += 1
      return dispatcher.forward(0, from: id, policy: .random, at: now, &random)
    }

    /// Records a response. Returns false if its request has already ended.
    fileprivate mutating func completeRequest(_ number: Int, at now: Int64) -> Bool {
      guard let request = dispatcher.complete(number) else { return false }
      unansweredCount -= 1
      users.recordSuccess(latency: now - request.sentAt, at: now)
      lastSampleTime = Instant(microseconds: now)
      return true
    }

    /// Ends a second, and returns the numbers of the requests that have timed out in it.
    fileprivate mutating func measure(at now: Int64, timeout: Int64) -> [Int] {
      let expired = dispatcher.expireRequests(sentBefore: now - timeout)
      if !expired.isEmpty { lastSampleTime = Instant(microseconds: now) }
      users.recordTimeouts(expired.count, after: timeout)
      users.measure()
      worstP99 = max(worstP99, users.p99Latency ?? 0)
      return expired
    }

    /// Whether every request that arrived has either finished or is still outstanding.
    var isAccountedFor: Bool {
      users.arrivedCount == users.finishedCount + dispatcher.outstandingCount
    }

    fileprivate mutating func inheritStatistics(from previous: Tenant) {
      worstP99 = previous.worstP99
      unansweredCount = previous.unansweredCount
    }
  }
}
