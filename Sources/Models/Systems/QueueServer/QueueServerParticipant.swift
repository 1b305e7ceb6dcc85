import DequeModule
import Engine
import ServiceParts

extension QueueServer {
  /// A node that runs either all the clients or the server.
  struct Participant: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      /// A request, numbered across all clients and attempts. `timeout` is how long its client will wait.
      case request(Int, timeout: Duration)
      case response(Int)
      /// The queue is full.
      case reject(Int)

      static let isUnderLoad = true
      static let sampling: RequestSampling = .everyAttempt

      var callTag: CallTag? {
        switch self {
        case .request(let number, _): .call(number)
        case .response(let number): .answer(number)
        case .reject(let number): .answer(number, failure: "the queue is full")
        }
      }
    }

    enum Timer: NamedKinds {
      case arrive, timeout, retry, done
    }

    struct Disk: Sendable {
      /// The number of attempts so far. It survives restarts, so a late response can't match a newer attempt.
      var tries = 0
    }

    private(set) var disk: Disk
    private(set) var clients: Clients?
    private(set) var server: Server?

    init(disk: Disk, clients: Clients? = nil, server: Server? = nil) {
      self.disk = disk
      self.clients = clients
      self.server = server
    }

    mutating func start(_ io: inout Effects<Self>) {
      clients?.start(&disk, &io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      clients?.receive(message, &disk, &io)
      server?.receive(message, from: sender, &io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      clients?.wake(timer, &disk, &io)
      server?.wake(&io)
    }

    mutating func reconfigure(with settings: QueueServer) {
      clients?.settings = settings
      server?.settings = settings
    }

    mutating func inheritStatistics(from previous: Participant) {
      if let previousClients = previous.clients { clients?.inheritStatistics(from: previousClients) }
      if let previousServer = previous.server { server?.inheritStatistics(from: previousServer) }
    }
  }

  /// The server, which queues requests and processes them one at a time.
  struct Server: Sendable {
    /// A request at the server. Times are in microseconds.
    struct Job: Sendable {
      let number: Int
      let client: NodeID
      let arrivalTime: Int64
      let timeout: Int64
      /// When the client gives up, on the monotonic clock. Unlike `arrivalTime`, it accounts for any time
      /// that the server was frozen.
      let expiry: Int64
    }

    var settings: QueueServer
    private(set) var queue = Deque<Job>()
    private var currentJob: Job?
    /// How long the most recently started request spent in the queue, in microseconds.
    private(set) var lastQueueTime: Int64 = 0
    private(set) var rejectedCount = 0
    /// The queue's limit when it last rejected a request.
    private(set) var limitAtRejection: Int?
    private var isRejecting = false
    private var recentResponses = SlidingWindowCounter()
    /// This node's clock reading at its latest event, in microseconds.
    private var clock: Int64 = 0

    init(_ settings: QueueServer) { self.settings = settings }

    private var isFull: Bool { settings.queueCap > 0 && queue.count >= settings.queueCap }

    mutating func receive(
      _ message: Participant.Message, from sender: NodeID, _ io: inout Effects<Participant>
    ) {
      guard case .request(let number, let timeout) = message else { return }
      clock = io.clock.microseconds
      if isFull {
        if !isRejecting { io.note("starts rejecting requests: \(queue.count) are already queued") }
        isRejecting = true
        rejectedCount += 1
        limitAtRejection = settings.queueCap
        io.send(.reject(number), to: sender)
        return
      }
      isRejecting = false
      // The clients' deadlines stay in order even if the timeout is lowered.
      let expiry = max((io.monotonic - io.timeWaited + timeout).microseconds, queue.last?.expiry ?? 0)
      queue.append(
        Job(
          number: number, client: sender, arrivalTime: clock, timeout: timeout.inMicroseconds, expiry: expiry)
      )
      if currentJob == nil { startNextJob(&io) }
    }

    /// Responds to the request that just finished, and starts the next one.
    mutating func wake(_ io: inout Effects<Participant>) {
      guard let job = currentJob else { return }
      clock = io.clock.microseconds
      // The server can't tell whether the client is still waiting.
      io.send(.response(job.number), to: job.client)
      recentResponses.record(clock)
      currentJob = nil
      startNextJob(&io)
    }

    private mutating func startNextJob(_ io: inout Effects<Participant>) {
      while let job = settings.order == .fifo ? queue.popFirst() : queue.popLast() {
        let queueTime = clock - job.arrivalTime
        // A request that has used 90% of its timeout would probably finish too late.
        if settings.dropsLateRequests, queueTime >= job.timeout / 10 * 9 { continue }
        currentJob = job
        lastQueueTime = max(0, queueTime)
        let meanTime = Duration.microseconds(1_000_000 / Int64(settings.capacity))
        let serviceTime = settings.work == .fixed ? meanTime : io.random.exponential(mean: meanTime)
        io.setTimer(.done, after: serviceTime)
        return
      }
    }

    // MARK: For the checkers and the picture

    var isBusy: Bool { currentJob != nil }
    var responsesInLastSecond: Int { recentResponses.count(at: clock) }

    /// Returns how many of the queued requests have timed out by `now`.
    func expiredCount(at now: Int64) -> Int { (0..<queue.count).partitioningIndex { queue[$0].expiry > now } }

    var badge: Badge {
      if isFull { return Badge("FULL", tone: .bad) }
      return isBusy ? Badge("BUSY", tone: .strong) : Badge("IDLE")
    }

    mutating func inheritStatistics(from previous: Server) {
      rejectedCount = previous.rejectedCount
    }
  }

  /// All of the server's clients. A client's call consists of one or more attempts, and each attempt sends
  /// one request. The clients form an open loop: new calls arrive without waiting
  /// for earlier ones to finish.
  struct Clients: Sendable {
    private struct Call: Sendable {
      let start: Instant
      var retryCount = 0
    }

    /// One attempt at a call.
    private struct Attempt: Sendable {
      /// When the attempt times out, in microseconds by this node's clock.
      let deadline: Int64
      let call: Call
      /// Whether the attempt is still waiting for a response.
      var isOpen = true
    }

    /// A client that's backing off before its next attempt.
    private struct ScheduledRetry: Sendable {
      let dueTime: Int64
      let call: Call
    }

    let server: NodeID
    var settings: QueueServer
    // Arrivals and jitter use separate random streams, so retry settings don't affect arrival times.
    private var arrivalRandom = Random(seed: 0, stream: "")
    private var jitterRandom = Random(seed: 0, stream: "")
    /// Attempts ordered by request number, starting at `firstRequestNumber`. Finished ones are removed only
    /// from the front.
    private var attempts = Deque<Attempt>()
    private var firstRequestNumber = 0
    /// Ordered by due time.
    private var scheduledRetries: [ScheduledRetry] = []
    private(set) var retryBudget = RetryBudget.empty
    private var isOutOfTokens = false

    private(set) var callCount = 0
    private(set) var succeededCount = 0
    /// The number of calls that their clients gave up on.
    private(set) var abandonedCount = 0
    /// The number of attempts that are waiting for a response.
    private(set) var pendingCount = 0
    private(set) var retryCount = 0
    private(set) var lateResponseCount = 0
    private(set) var longestWait = LongestWait()
    private var recentCalls = SlidingWindowCounter()
    private var recentOnTimeResponses = SlidingWindowCounter()
    /// This node's clock reading at its latest event, in microseconds.
    private(set) var clock: Int64 = 0
    /// Requests sent per second, including retries.
    private(set) var offered = PerSecondSeries()
    /// On-time responses per second.
    private(set) var goodput = PerSecondSeries()
    /// Responses per second that arrived after their attempt had timed out.
    private(set) var wasted = PerSecondSeries()

    init(_ settings: QueueServer, server: NodeID) {
      self.settings = settings
      self.server = server
    }

    mutating func start(_ disk: inout Participant.Disk, _ io: inout Effects<Participant>) {
      func makeStream() -> Random {
        Random(state: (io.random.next(), io.random.next(), io.random.next(), io.random.next()))
      }
      arrivalRandom = makeStream()
      jitterRandom = makeStream()
      firstRequestNumber = disk.tries
      clock = io.clock.microseconds
      scheduleArrival(&io)
    }

    mutating func wake(
      _ timer: Participant.Timer, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      clock = io.clock.microseconds
      switch timer {
      case .arrive:
        callCount += 1
        recentCalls.record(clock)
        retryBudget.deposit()
        sendAttempt(Call(start: io.monotonic), &disk, &io)
        scheduleArrival(&io)
      case .timeout:
        expireAttempts(&disk, &io)
      case .retry:
        while let retry = scheduledRetries.first, retry.dueTime <= clock {
          scheduledRetries.removeFirst()
          sendAttempt(retry.call, &disk, &io)
        }
        setRetryTimer(&io)
      case .done: break
      }
    }

    mutating func receive(
      _ message: Participant.Message, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      clock = io.clock.microseconds
      switch message {
      case .request: break
      case .response(let number):
        guard let call = closeAttempt(number) else {
          lateResponseCount += 1
          wasted.increment(at: clock)
          return
        }
        io.endSample(number, .served)
        succeededCount += 1
        longestWait.record(from: call.start, to: io.monotonic)
        recentOnTimeResponses.record(clock)
        goodput.increment(at: clock)
      case .reject(let number):
        guard let call = closeAttempt(number) else { return }
        io.endSample(number, .failed())
        retryOrGiveUp(on: call, &disk, &io)
      }
    }

    private mutating func scheduleArrival(_ io: inout Effects<Participant>) {
      let meanDelay = 1_000_000 / Int64(settings.rate)
      io.setTimer(.arrive, after: arrivalRandom.exponential(mean: .microseconds(meanDelay)))
    }

    /// Sends one attempt at a call.
    private mutating func sendAttempt(
      _ call: Call, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      // Keep deadlines sorted, because `expireAttempts` checks only the first one.
      let deadline = max(clock + settings.timeout.inMicroseconds, attempts.last?.deadline ?? 0)
      if attempts.isEmpty { io.setTimer(.timeout, after: delay(until: deadline)) }
      attempts.append(Attempt(deadline: deadline, call: call))
      pendingCount += 1
      if call.retryCount > 0 { retryCount += 1 }
      offered.increment(at: clock)
      io.beginSample(disk.tries, call.retryCount == 0 ? "a first attempt" : "a retry")
      io.send(.request(disk.tries, timeout: settings.timeout), to: server)
      disk.tries += 1
    }

    /// Closes the attempt with this request number and returns its call, or nil if it has already ended.
    private mutating func closeAttempt(_ number: Int) -> Call? {
      let index = number - firstRequestNumber
      guard index >= 0, index < attempts.count, attempts[index].isOpen else { return nil }
      attempts[index].isOpen = false
      pendingCount -= 1
      return attempts[index].call
    }

    private mutating func expireAttempts(_ disk: inout Participant.Disk, _ io: inout Effects<Participant>) {
      while let first = attempts.first, first.deadline <= clock || !first.isOpen {
        _ = attempts.popFirst()
        firstRequestNumber += 1
        guard first.isOpen else { continue }
        pendingCount -= 1
        io.endSample(firstRequestNumber - 1, .timedOut)
        retryOrGiveUp(on: first.call, &disk, &io)
      }
      if let next = attempts.first { io.setTimer(.timeout, after: delay(until: next.deadline)) }
    }

    /// Returns the delay until `time`, but at least 1 ms, because a timer can fire early on a drifting clock.
    private func delay(until time: Int64) -> Duration { .microseconds(max(1_000, time - clock)) }

    private mutating func retryOrGiveUp(
      on call: Call, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      longestWait.record(from: call.start, to: io.monotonic)
      guard call.retryCount < settings.maxRetries else {
        abandonedCount += 1
        return
      }
      if settings.usesRetryBudget, !retryBudget.withdraw() {
        io.report(QueueServerDecision.skipRetry(isFirst: !isOutOfTokens))
        isOutOfTokens = true
        abandonedCount += 1
        return
      }
      isOutOfTokens = false
      let next = Call(start: call.start, retryCount: call.retryCount + 1)
      guard settings.backoff == .exponential else {
        sendAttempt(next, &disk, &io)
        return
      }
      let maxDelay = Self.initialBackoff << Int64(min(call.retryCount, 9))
      let retry = ScheduledRetry(
        dueTime: clock + jitterRandom.microseconds(0, through: maxDelay), call: next)
      scheduledRetries.insert(
        retry, at: scheduledRetries.firstIndex { $0.dueTime > retry.dueTime } ?? scheduledRetries.count)
      setRetryTimer(&io)
    }

    private func setRetryTimer(_ io: inout Effects<Participant>) {
      if let next = scheduledRetries.first { io.setTimer(.retry, after: delay(until: next.dueTime)) }
    }

    /// The maximum backoff before the first retry, in microseconds. It doubles with each retry.
    private static let initialBackoff: Int64 = 1_000_000

    // MARK: For the checkers and the picture

    /// When the oldest call that's still waiting or backing off began, on the monotonic clock.
    var oldestCallStart: Instant? {
      let waiting = attempts.lazy.filter { $0.isOpen }.map { $0.call.start }.min()
      let backingOff = scheduledRetries.lazy.map { $0.call.start }.min()
      return [waiting, backingOff].compactMap(\.self).min()
    }

    var responsesInLastSecond: Int { recentOnTimeResponses.count(at: clock) }
    /// The number of calls that have succeeded, have been abandoned or are still in progress.
    var accountedCallCount: Int { succeededCount + abandonedCount + pendingCount + scheduledRetries.count }
    /// Whether the number of on-time responses in the last second is more than half the number of new calls.
    var isWellServed: Bool { responsesInLastSecond * 2 > recentCalls.count(at: clock) }

    mutating func inheritStatistics(from previous: Clients) {
      offered = previous.offered
      goodput = previous.goodput
      wasted = previous.wasted
      lateResponseCount = previous.lateResponseCount
    }
  }
}
