import Engine

extension QueueServer {
  /// The server, with its queue and the one request that it works on.
  struct Server: Sendable {
    struct Job: Sendable {
      let number: Int
      let caller: NodeID
      let arrived: Int64
      let timeout: Int64
    }
    var settings: QueueServer
    private(set) var queue = Deque<Job>()
    private var current: Job?
    /// How long the last request that it began had waited, in microseconds.
    private(set) var lastWait: Int64 = 0
    private(set) var refused = 0
    private var isRefusing = false
    /// How many requests in a row it refused that had arrived while it was frozen.
    private var refusedLate = 0
    private var sent = SlidingWindowCounter()
    private var clock: Int64 = 0
    /// The length of the queue over time.
    private(set) var lengths = EachSecond()

    init(_ settings: QueueServer) { self.settings = settings }

    var isBusy: Bool { current != nil }
    var answers: Int { sent.count(at: clock) }
    private var isFull: Bool { settings.queueCap > 0 && queue.count >= settings.queueCap }
    var badge: String { isFull ? "FULL" : isBusy ? "BUSY" : "IDLE" }
    var tone: Tone { isFull ? .bad : isBusy ? .strong : .plain }

    mutating func start(_ io: Effects<Participant>) { lengths.rest(until: io.clock.microseconds) }
    mutating func keepMeasures(of last: Server) {
      lengths = last.lengths
      refused = last.refused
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
        (isRefusing, refused) = (true, refused + 1)
        return io.send(.reject(number), to: sender)
      }
      isRefusing = false
      queue.append(
        Job(number: number, caller: sender, arrived: clock, timeout: timeout.inMicroseconds))
      if current == nil { takeNext(&io) }
    }
    /// Answers the request that is done, and begins the next one.
    mutating func wake(_ io: inout Effects<Participant>) {
      guard let job = current else { return }
      clock = io.clock.microseconds
      // The server cannot know whether the caller still waits.
      io.send(.response(job.number), to: job.caller)
      sent.note(clock)
      current = nil
      takeNext(&io)
      lengths.note(queue.count, at: clock)
    }
    private mutating func takeNext(_ io: inout Effects<Participant>) {
      while let job = settings.order == .fifo ? queue.popFirst() : queue.popLast() {
        let waited = clock - job.arrived
        // A request that has almost reached its timeout would be answered too late.
        if settings.dropLate, waited >= job.timeout / 10 * 9 { continue }
        current = job
        lastWait = max(0, waited)
        let mean = Duration.microseconds(1_000_000 / Int64(settings.capacity))
        return io.setTimer(
          .done, after: settings.work == .fixed ? mean : io.random.exponential(mean: mean))
      }
    }
  }

  /// The callers, which arrive one after the other without waiting for earlier ones (an open loop).
  struct Callers: Sendable {
    /// One try, which waits for its answer until `deadline`, in microseconds of this node's clock.
    private struct Try: Sendable {
      let deadline: Int64
      /// The number of the try for its caller, from 1.
      let ordinal: Int
      var isOpen = true
    }
    /// A caller that waits before its next try.
    private struct Pause: Sendable { let end: Int64, ordinal: Int }

    let server: NodeID
    var settings: QueueServer
    /// Each has its own random stream, so that callers arrive at the same times under all settings.
    private var arrivals = Random(seed: 0, stream: "")
    private var jitter = Random(seed: 0, stream: "")
    /// The tries in the order of their numbers, from `firstNumber` on. Tries that are over are
    /// removed only at the front.
    private var tries = Deque<Try>()
    private var firstNumber = 0
    /// The pauses, ordered by their ends.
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
    /// The number of callers whose outcome is known, or who are still trying.
    var accountedFor: Int { answered + givenUp + open + pauses.count }
    /// Whether more than half as many callers were answered in time in the last second as have arrived.
    var isWellServed: Bool { answers * 2 > arrived.count(at: clock) }

    mutating func keepMeasures(of last: Callers) {
      offered = last.offered
      goodput = last.goodput
      wasted = last.wasted
      late = last.late
    }
    mutating func start(_ disk: inout Participant.Disk, _ io: inout Effects<Participant>) {
      func stream() -> Random {
        Random(state: (io.random.next(), io.random.next(), io.random.next(), io.random.next()))
      }
      (arrivals, jitter) = (stream(), stream())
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
        while let pause = pauses.first, pause.end <= clock {
          pauses.removeFirst()
          send(pause.ordinal, &disk, &io)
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
          return wasted.count(at: clock)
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
      let all = Int64(max(1, settings.population))
      let idle = settings.population == 0 ? 1 : all - Int64(open + pauses.count)
      guard idle > 0 else { return }
      // All callers together make `rate` calls a second while none of them waits.
      let mean = 1_000_000 * all / (Int64(settings.rate) * idle)
      io.setTimer(.arrive, after: arrivals.exponential(mean: .microseconds(mean)))
    }
    /// A caller may be free again, so the next one comes sooner. To draw the time anew is right, because an
    /// exponential time does not depend on how long one has waited already.
    private mutating func awaitReturn(_ io: inout Effects<Participant>) {
      if settings.population > 0 { awaitNext(&io) }
    }
    private mutating func send(
      _ ordinal: Int, _ disk: inout Participant.Disk, _ io: inout Effects<Participant>
    ) {
      // Deadlines must be in the order of the tries, because `expire` looks only at the first one.
      let deadline = max(clock + settings.timeout.inMicroseconds, tries.last?.deadline ?? 0)
      if tries.isEmpty { io.setTimer(.timeout, after: delay(until: deadline)) }
      tries.append(Try(deadline: deadline, ordinal: ordinal))
      open += 1
      if ordinal > 1 { retries += 1 }
      offered.count(at: clock)
      io.send(.request(disk.tries, timeout: settings.timeout), to: server)
      disk.tries += 1
    }
    /// Ends a try that is still open and returns its number for its caller; nil if the caller has left.
    private mutating func close(_ number: Int) -> Int? {
      let place = number - firstNumber
      guard place >= 0, place < tries.count, tries[place].isOpen else { return nil }
      tries[place].isOpen = false
      open -= 1
      return tries[place].ordinal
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
    /// The delay of a timer, at least 1 ms, because a timer can go off too early on a clock that drifts.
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
        (isOutOfTokens, givenUp) = (true, givenUp + 1)
        return
      }
      isOutOfTokens = false
      guard settings.backoff == .exponential else { return send(ordinal + 1, &disk, &io) }
      let longest = Self.firstPause << Int64(min(ordinal - 1, 9))
      let pause = Pause(end: clock + jitter.microseconds(0, through: longest), ordinal: ordinal + 1)
      pauses.insert(pause, at: pauses.firstIndex { $0.end > pause.end } ?? pauses.count)
      awaitRetry(&io)
    }
    private func awaitRetry(_ io: inout Effects<Participant>) {
      if let next = pauses.first { io.setTimer(.retry, after: delay(until: next.end)) }
    }
    /// The longest pause before a second try, in microseconds. It doubles with each further try.
    private static let firstPause: Int64 = 1_000_000
  }
}

/// A token bucket for retries. Each caller adds a tenth of a token, and each retry takes one token.
struct RetryBudget: Sendable {
  private var tenths = 0
  /// The maximum balance, in tenths of a token.
  private static let most = 100

  var tokens: Int { tenths / 10 }
  mutating func deposit() { tenths = min(tenths + 1, Self.most) }
  mutating func withdraw() -> Bool {
    guard tenths >= 10 else { return false }
    tenths -= 10
    return true
  }
}
