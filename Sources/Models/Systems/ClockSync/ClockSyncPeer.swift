import Engine

extension ClockSync {
  /// Either the time server or one of its clients.
  ///
  /// The server only timestamps requests. A client polls it, and corrects its own clock.
  ///
  /// Each exchange yields four timestamps. The client sends a request at t1, the server receives it at t2 and
  /// responds at t3, and the client receives the response at t4. t1 and t4 come from the client's clock. If
  /// the delays are symmetric, the server's clock is ahead by ((t2 - t1) + (t3 - t4)) / 2. The error is half
  /// the difference between the one-way delays, so it's at most half the round-trip delay,
  /// (t4 - t1) - (t3 - t2).
  ///
  /// Of the last eight samples, the client therefore uses the one with the lowest delay, and never uses a
  /// sample twice. If the offset's magnitude exceeds `step_above`, the client steps its clock, which corrects
  /// it all at once. Otherwise, it slews the clock, which corrects it gradually. To show the effect of a
  /// step, a node can also take out a lease. Leases are timed by the monotonic clock, or by the wall clock
  /// with `lease_by wall` (the classic bug).
  ///
  /// The timestamps and the 128 ms threshold follow RFC 5905 (see §8 and §10).
  struct Peer: Node {
    enum Message: NamedKinds {
      case request(t1: Instant)
      case response(t1: Instant, t2: Instant, t3: Instant)
    }

    enum Timer: Hashable, NamedKinds {
      case poll
      /// Fires when the server is ready to respond to a client.
      case respond(NodeID, t1: Instant, t2: Instant)
      case lease
    }

    /// A lease that expires when the clock selected by `lease_by` reaches `end`.
    struct Lease: Sendable {
      let call: CallID
      let length: Duration
      let end: Instant
    }

    /// A sample in the clock filter.
    private struct FilterEntry: Sendable {
      let sample: Sample
      /// How far the wall clock was ahead of the monotonic clock when the sample arrived.
      let wallClockLead: Duration
    }

    /// The server to poll, or nil on the server itself.
    let server: NodeID?
    var settings: ClockSync
    /// When the outstanding request was sent, or nil if there isn't one.
    private(set) var requestTime: Instant?
    /// The most recent sample, whether or not it was used.
    private(set) var lastSample: Sample?
    /// The clock filter: the most recent samples, oldest first.
    private var clockFilter: [FilterEntry] = []
    /// The sample that was used most recently.
    private(set) var currentSample: Sample?
    /// How far ahead the server's clock was estimated to be when `currentSample` was used.
    private(set) var offset = Duration.zero
    private(set) var unansweredCount = 0
    private(set) var leases: [Lease] = []

    init(server: NodeID?, settings: ClockSync) {
      self.server = server
      self.settings = settings
    }

    var isServer: Bool { server == nil }

    mutating func start(_ io: inout Effects<Self>) {
      if !isServer { io.setTimer(.poll, after: min(settings.pollInterval, .seconds(1))) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .poll: poll(&io)
      case .respond(let client, let t1, let t2):
        io.send(.response(t1: t1, t2: t2, t3: io.clock), to: client)
      case .lease: expireLeases(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let t1):
        if settings.turnaround > .zero {
          io.setTimer(.respond(sender, t1: t1, t2: io.clock), after: settings.turnaround)
        } else {
          io.send(.response(t1: t1, t2: io.clock, t3: io.clock), to: sender)
        }
      case .response(let t1, let t2, let t3):
        // RFC 5905, section 8: a response that doesn't match the latest request is bogus. A duplicate that
        // arrived after a step would mix readings of the old clock and the new one, and give a false offset.
        guard requestTime == t1 else { return }
        requestTime = nil
        unansweredCount = 0
        addSample(Sample(t1, t2, t3, io.clock), &io)
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      let length = request.length
      let now = leaseTime(io)
      leases.append(Lease(call: call, length: length, end: now + length))
      scheduleLeaseCheck(&io)
    }

    // MARK: The clock

    private mutating func poll(_ io: inout Effects<Self>) {
      guard let server else { return }
      if requestTime != nil {
        io.report(ClockSyncDecision.missAnswer(from: server))
      }
      requestTime = io.clock
      unansweredCount += 1
      io.send(.request(t1: io.clock), to: server)
      io.setTimer(.poll, after: settings.pollInterval)
    }

    private mutating func addSample(_ sample: Sample, _ io: inout Effects<Self>) {
      lastSample = sample
      // A negative delay means that a clock was stepped during the exchange.
      guard sample.delay >= .zero else {
        io.report(ClockSyncDecision.discardSample)
        return
      }
      let wallClockLead = io.clock - io.monotonic
      let entry = FilterEntry(sample: sample, wallClockLead: wallClockLead)
      clockFilter = clockFilter.suffix(settings.filterSize - 1) + [entry]
      // RFC 5905, section 10: use the filter's lowest-delay sample, regardless of its age, but only once. The
      // filter drops its oldest samples first, so a new best sample is always newer than the last one used.
      guard let best = clockFilter.reversed().min(by: { $0.sample.delay < $1.sample.delay }),
        best.sample != currentSample
      else {
        io.report(ClockSyncDecision.skipSample(among: clockFilter.count))
        return
      }
      currentSample = best.sample
      // Subtract any correction that slewing has already made since the best sample arrived, or the clock
      // would overshoot.
      offset = best.sample.offset - (wallClockLead - best.wallClockLead)
      if abs(offset.inMicroseconds) > settings.stepThreshold.inMicroseconds {
        // RFC 5905: a step clears the filter, because its offsets were measured against the old clock.
        clockFilter = []
        io.adjustClock(by: offset)
        io.report(ClockSyncDecision.step(by: offset))
        if !leases.isEmpty {
          io.report(ClockSyncDecision.stepDuringLease(by: offset, timedBy: settings.leaseClock))
        }
      } else {
        io.slewClock(by: offset, ppm: settings.slewRate)
        io.report(ClockSyncDecision.slew(by: offset))
      }
    }

    // MARK: Leases

    /// Returns the current time on the clock that leases use.
    ///
    /// On the wall clock, a step forward ends a lease early, and a step backward makes it last too long.
    private func leaseTime(_ io: Effects<Self>) -> Instant {
      settings.leaseClock == .wall ? io.clock : io.monotonic
    }

    /// When the next lease expires, on the clock that leases use.
    var nextLeaseEnd: Instant? { leases.map(\.end).min() }

    /// The maximum time between checks for expired leases.
    private static var leaseCheckInterval: Duration { .milliseconds(500) }

    private mutating func expireLeases(_ io: inout Effects<Self>) {
      let now = leaseTime(io)
      for lease in leases where now >= lease.end {
        io.reply(.time(lease.length), to: lease.call)
      }
      leases.removeAll { now >= $0.end }
      scheduleLeaseCheck(&io)
    }

    private func scheduleLeaseCheck(_ io: inout Effects<Self>) {
      guard let end = nextLeaseEnd else { return }
      // Wait at least 1 ms, because a very short remaining time could round down to zero.
      io.setTimer(.lease, after: max(.milliseconds(1), min(end - leaseTime(io), Self.leaseCheckInterval)))
    }
  }

  /// The four timestamps of one exchange with the server.
  struct Sample: Equatable, Sendable {
    let t1: Instant
    let t2: Instant
    let t3: Instant
    let t4: Instant

    init(_ t1: Instant, _ t2: Instant, _ t3: Instant, _ t4: Instant) {
      self.t1 = t1
      self.t2 = t2
      self.t3 = t3
      self.t4 = t4
    }

    /// How far the server's clock is ahead of the client's, assuming symmetric delays.
    var offset: Duration { ((t2 - t1) + (t3 - t4)) / 2 }  // RFC 5905, section 8: theta
    var delay: Duration { (t4 - t1) - (t3 - t2) }  // RFC 5905, section 8: delta
  }
}
