import Engine

extension QueueServer {
  /// The server, which queues requests and processes them one at a time.
  struct Server: Sendable {
    /// A request at the server. Times are in microseconds.
    struct Job: Sendable {
      let number: Int
      let caller: NodeID
      let arrived: Int64
      let timeout: Int64
    }

    var settings: QueueServer
    private(set) var queue = Deque<Job>()
    private var current: Job?
    /// How long the most recently started request spent in the queue, in microseconds.
    private(set) var lastWait: Int64 = 0
    private(set) var refused = 0
    private var isRefusing = false
    /// The number of consecutive rejected requests that arrived while the server was frozen.
    private var refusedLate = 0
    private var sent = SlidingWindowCounter()
    private var clock: Int64 = 0
    /// The length of the queue over time.
    private(set) var lengths = EachSecond()

    init(_ settings: QueueServer) { self.settings = settings }

    var isBusy: Bool { current != nil }
    var answers: Int { sent.count(at: clock) }
    private var isFull: Bool { settings.queueCap > 0 && queue.count >= settings.queueCap }

    var badge: Badge {
      if isFull { return Badge("FULL", tone: .bad) }
      return isBusy ? Badge("BUSY", tone: .strong) : Badge("IDLE")
    }

    mutating func start(_ io: Effects<Participant>) { lengths.rest(until: io.clock.microseconds) }

    mutating func keepMeasures(of previous: Server) {
      lengths = previous.lengths
      refused = previous.refused
    }

    mutating func receive(
      _ message: Participant.Message, from sender: NodeID, _ io: inout Effects<Participant>
    ) {
      guard case .request(let number, let timeout) = message else { return }
      clock = io.clock.microseconds
      // A request that arrived while the server was frozen counts as queued since its arrival.
      let arrival = clock - io.waited.inMicroseconds
      defer { lengths.note(queue.count + refusedLate, at: arrival) }
      if arrival == clock { refusedLate = 0 }
      if isFull {
        if arrival < clock { refusedLate += 1 }
        if !isRefusing { io.note("starts rejecting requests: \(queue.count) are already queued") }
        isRefusing = true
        refused += 1
        io.send(.reject(number), to: sender)
        return
      }
      isRefusing = false
      queue.append(
        Job(number: number, caller: sender, arrived: clock, timeout: timeout.inMicroseconds))
      if current == nil { takeNext(&io) }
    }

    /// Responds to the request that just finished, and starts the next one.
    mutating func wake(_ io: inout Effects<Participant>) {
      guard let job = current else { return }
      clock = io.clock.microseconds
      // The server can't tell whether the client is still waiting.
      io.send(.response(job.number), to: job.caller)
      sent.note(clock)
      current = nil
      takeNext(&io)
      lengths.note(queue.count, at: clock)
    }

    private mutating func takeNext(_ io: inout Effects<Participant>) {
      while let job = settings.order == .fifo ? queue.popFirst() : queue.popLast() {
        let queueTime = clock - job.arrived
        // A request that has used 90% of its timeout would probably finish too late.
        if settings.dropLate, queueTime >= job.timeout / 10 * 9 { continue }
        current = job
        lastWait = max(0, queueTime)
        let mean = Duration.microseconds(1_000_000 / Int64(settings.capacity))
        let serviceTime = settings.work == .fixed ? mean : io.random.exponential(mean: mean)
        io.setTimer(.done, after: serviceTime)
        return
      }
    }
  }

  /// All of the server's clients. Unless `population` is set, they form an open loop: new ones arrive without
  /// waiting for earlier ones to finish.
  struct Callers: Sendable {
    /// One attempt at a call.
    private struct Try: Sendable {
      /// When it times out, in microseconds by this node's clock.
      let deadline: Int64
      /// Which of its client's attempts this is, starting from 1.
      let ordinal: Int
      var isOpen = true
    }

    /// A client that's backing off before its next attempt.
    private struct Pause: Sendable {
      let end: Int64
      let ordinal: Int
    }

    let server: NodeID
    var settings: QueueServer
    // Arrivals and jitter use separate random streams, so retry settings don't affect arrival times.
    private var arrivals = Random(seed: 0, stream: "")
    private var jitter = Random(seed: 0, stream: "")
    /// Attempts ordered by request number, starting at `firstRequestNumber`. Finished ones are removed only
    /// from the front.
    private var tries = Deque<Try>()
    private var firstNumber = 0
    /// Ordered by due time.
    private var pauses: [Pause] = []
    private(set) var bucket = RetryBudget()
    private var isOutOfTokens = false

    private(set) var callers = 0
    private(set) var answered = 0
    private(set) var givenUp = 0
    private(set) var open = 0
    private(set) var retries = 0
    private(set) var late = 0
    private var arrived = SlidingWindowCounter()
    private(set) var inTime = SlidingWindowCounter()
    private(set) var clock: Int64 = 0
    private(set) var offered = EachSecond()
    private(set) var goodput = EachSecond()
    private(set) var wasted = EachSecond()

    init(_ settings: QueueServer, server: NodeID) {
      self.settings = settings
      self.server = server
    }

    var answers: Int { inTime.count(at: clock) }
    /// The number of calls that have succeeded, been abandoned or are still in progress.
    var accountedFor: Int { answered + givenUp + open + pauses.count }
    /// Whether on-time responses in the last second outnumber half of that second's new calls.
    var isWellServed: Bool { answers * 2 > arrived.count(at: clock) }

    mutating func keepMeasures(of previous: Callers) {
      offered = previous.offered
      goodput = previous.goodput
      wasted = previous.wasted
      late = previous.late
    }

    mutating func start(_ disk: inout Participant.Disk, _ io: inout Effects<Participant>) {
      func makeStream() -> Random {
        Random(state: (io.random.next(), io.random.next(), io.random.next(), io.random.next()))
      }
      arrivals = makeStream()
      jitter = makeStream()
      firstNumber = disk.tries
      clock = io.clock.microseconds
      awaitNext(&io)
    }

    mutating func wake(
      _ timer: Participant.Timer, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      clock = io.clock.microseconds
      switch timer {
      case .arrive:
        callers += 1
        arrived.note(clock)
        bucket.deposit()
        send(1, &disk, &io)
        awaitNext(&io)
      case .timeout:
        expire(&disk, &io)
        awaitReturn(&io)
      case .retry:
        while let retry = pauses.first, retry.end <= clock {
          pauses.removeFirst()
          send(retry.ordinal, &disk, &io)
        }
        awaitRetry(&io)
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
        guard close(number) != nil else {
          late += 1
          wasted.count(at: clock)
          return
        }
        answered += 1
        inTime.note(clock)
        goodput.count(at: clock)
        awaitReturn(&io)
      case .reject(let number):
        if let ordinal = close(number) { tryAgain(after: ordinal, &disk, &io) }
        awaitReturn(&io)
      }
    }

    private mutating func awaitNext(_ io: inout Effects<Participant>) {
      let population = Int64(max(1, settings.population))
      let idleCount = settings.population == 0 ? 1 : population - Int64(open + pauses.count)
      guard idleCount > 0 else { return }
      // When every client is idle, together they make `rate` calls per second.
      let mean = 1_000_000 * population / (Int64(settings.rate) * idleCount)
      io.setTimer(.arrive, after: arrivals.exponential(mean: .microseconds(mean)))
    }

    /// Reschedules the next arrival, because a client may have become idle. Drawing a new delay is valid
    /// because the exponential distribution is memoryless.
    private mutating func awaitReturn(_ io: inout Effects<Participant>) {
      if settings.population > 0 { awaitNext(&io) }
    }

    private mutating func send(
      _ ordinal: Int, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      // Keep deadlines sorted, because `expireAttempts` checks only the first one.
      let deadline = max(clock + settings.timeout.inMicroseconds, tries.last?.deadline ?? 0)
      if tries.isEmpty { io.setTimer(.timeout, after: delay(until: deadline)) }
      tries.append(Try(deadline: deadline, ordinal: ordinal))
      open += 1
      if ordinal > 1 { retries += 1 }
      offered.count(at: clock)
      io.send(.request(disk.tries, timeout: settings.timeout), to: server)
      disk.tries += 1
    }

    /// Closes the attempt with this request number and returns its ordinal, or nil if it has already ended.
    private mutating func close(_ number: Int) -> Int? {
      let index = number - firstNumber
      guard index >= 0, index < tries.count, tries[index].isOpen else { return nil }
      tries[index].isOpen = false
      open -= 1
      return tries[index].ordinal
    }

    private mutating func expire(_ disk: inout Participant.Disk, _ io: inout Effects<Participant>) {
      while let first = tries.first, first.deadline <= clock || !first.isOpen {
        _ = tries.popFirst()
        firstNumber += 1
        guard first.isOpen else { continue }
        open -= 1
        tryAgain(after: first.ordinal, &disk, &io)
      }
      if let next = tries.first { io.setTimer(.timeout, after: delay(until: next.deadline)) }
    }

    /// Returns the delay until `time`, but at least 1 ms, because a timer can fire early on a drifting clock.
    private func delay(until time: Int64) -> Duration { .microseconds(max(1_000, time - clock)) }

    private mutating func tryAgain(
      after ordinal: Int, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      guard ordinal <= settings.maxRetries else {
        givenUp += 1
        return
      }
      if settings.budget, !bucket.withdraw() {
        if !isOutOfTokens { io.note("has used up its retry budget, so clients give up") }
        isOutOfTokens = true
        givenUp += 1
        return
      }
      isOutOfTokens = false
      guard settings.backoff == .exponential else {
        send(ordinal + 1, &disk, &io)
        return
      }
      let maxDelay = Self.firstPause << Int64(min(ordinal - 1, 9))
      let retry = Pause(end: clock + jitter.microseconds(0, through: maxDelay), ordinal: ordinal + 1)
      pauses.insert(retry, at: pauses.firstIndex { $0.end > retry.end } ?? pauses.count)
      awaitRetry(&io)
    }

    private func awaitRetry(_ io: inout Effects<Participant>) {
      if let next = pauses.first { io.setTimer(.retry, after: delay(until: next.end)) }
    }

    /// The maximum backoff before the first retry, in microseconds. It doubles with each retry.
    private static let firstPause: Int64 = 1_000_000
  }
}

/// A token bucket that limits retries. Each new call earns a tenth of a token, and each retry costs a whole
/// one.
struct RetryBudget: Sendable {
  private var tenths = 0
  /// The maximum balance, in tenths of a token.
  private static let most = 100

  var tokens: Int { tenths / 10 }

  mutating func deposit() { tenths = min(tenths + 1, Self.most) }

  /// Spends one token, or returns false if there isn't one.
  mutating func withdraw() -> Bool {
    guard tenths >= 10 else { return false }
    tenths -= 10
    return true
  }
}
