import Engine

extension Microservices {
  /// One instance of a service.
  ///
  /// Each web server gets four visitors per second. For each page, it requests the content from the first
  /// `db` instance and recommendations from the first `recs` instance. If an instance doesn't respond within
  /// `timeout`, the server tries the next one. With `retry off`, the server gives up instead, so the backup
  /// instances go unused.
  ///
  /// If no `recs` instance responds, the page degrades to a list of popular items. With `fallback off` the
  /// page fails instead. That's the classic mistake, because every added dependency then lowers the site's
  /// availability. With `design monolith`, each web server does everything itself and makes no calls.
  struct Instance: Node {
    typealias Request = Never

    enum Message: NamedKinds, CallTagged {
      /// Both carry the number of the visit that they belong to.
      case request(Int), response(Int)

      var callTag: CallTag? {
        switch self {
        case .request(let number): .call(number)
        case .response(let number): .answer(number)
        }
      }
    }

    enum Timer: Hashable, NamedKinds {
      case visit
      /// A service hasn't responded in time for the visit with this number.
      case timeout(Service, Int)
    }

    /// The state of one part of a page.
    fileprivate enum PartState: Sendable {
      /// Waiting for a response from the instance with this index.
      case requested(Int, at: Instant = .zero)
      case received, missing

      var isPending: Bool { if case .requested = self { true } else { false } }
      var isReceived: Bool { if case .received = self { true } else { false } }
    }

    /// A page that a web server is still building.
    fileprivate struct Page: Sendable {
      let number: Int
      let start: Instant
      var content = PartState.requested(0)
      var recommendations = PartState.requested(0)
      var sources: [NodeID] = []
      var callees: [NodeID] = []

      subscript(service: Service) -> PartState {
        get { service == .db ? content : recommendations }
        set { if service == .db { content = newValue } else { recommendations = newValue } }
      }
    }

    /// Nil if the node is idle.
    let service: Service?
    let dbInstances: [NodeID]
    let recsInstances: [NodeID]
    var settings: Microservices
    private(set) var visits = Visits()
    private var pendingPages: [Page] = []
    private(set) var handledCount = 0
    private var finishedWait = LongestWait()
    /// The visits that failed while this server was running.
    private(set) var errorCount = 0
    /// How many of those it was too slow to start.
    private(set) var skippedCount = 0
    /// On a web server, the last page that it finished, unless it has crashed or missed visitors since.
    private(set) var lastPage: FinishedPage?
    /// On a web server, the instances that have timed out and haven't responded since.
    private(set) var unresponsive: [NodeID] = []

    init(
      service: Service?, dbInstances: [NodeID], recsInstances: [NodeID], settings: Microservices
    ) {
      self.service = service
      self.dbInstances = dbInstances
      self.recsInstances = recsInstances
      self.settings = settings
    }

    mutating func start(_ io: inout Effects<Self>) {
      if service == .web { scheduleNextVisit(&io) }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .request(let number):
        handledCount += 1
        io.send(.response(number), to: sender)
      case .response(let number):
        let service = dbInstances.contains(sender) ? Service.db : .recs
        // A late response is still useful as long as the page hasn't been sent.
        guard let index = pendingPages.firstIndex(where: { $0.number == number }) else { return }
        io.cancel(.timeout(service, number))
        // Once an instance answers, the spares behind it are no longer called.
        let instances = service == .db ? dbInstances : recsInstances
        if unresponsive.contains(sender) {
          io.report(MicroservicesDecision.hearAgain(sender, isSpare: sender != instances.first))
        }
        unresponsive.removeAll { instances.contains($0) && $0 >= sender }
        if !pendingPages[index][service].isReceived { pendingPages[index].sources.append(sender) }
        pendingPages[index][service] = .received
        finishPageIfReady(at: index, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .visit:
        let interval = Microservices.visitInterval.inMicroseconds
        // A drifting clock can fire the timer a few microseconds early, so allow 1 ms of slack.
        startVisit(Int((io.monotonic.microseconds + 1_000) / interval), &io)
        scheduleNextVisit(&io)
      case .timeout(let service, let number): handleTimeout(service, for: number, &io)
      }
    }

    // MARK: The web server

    /// Schedules the next visit. Visitors arrive at fixed times, whether or not the server is up.
    private func scheduleNextVisit(_ io: inout Effects<Self>) {
      let interval = Microservices.visitInterval.inMicroseconds
      io.setTimer(.visit, after: .microseconds(interval - io.monotonic.microseconds % interval))
    }

    private mutating func startVisit(_ number: Int, _ io: inout Effects<Self>) {
      let missedCount = max(0, number - visits.outcomes.count - 1)
      if missedCount > 0 { lastPage = nil }
      if io.slowdown > 1 {
        errorCount += missedCount
        skippedCount += missedCount
      }
      guard visits.start(number) else { return }
      io.beginSample(number, "a visitor's page")
      if settings.design == .monolith {
        completeVisit(with: FinishedPage(number: number, outcome: .full), &io)
        return
      }
      pendingPages.append(Page(number: number, start: io.monotonic))
      for service in [Service.db, .recs] { call(service, instanceIndex: 0, for: number, &io) }
    }

    /// Requests part of a page from one instance, or gives up on that part if there are no more instances.
    private mutating func call(
      _ service: Service, instanceIndex: Int, for number: Int, _ io: inout Effects<Self>
    ) {
      guard let index = pendingPages.firstIndex(where: { $0.number == number }) else { return }
      let instances = service == .db ? dbInstances : recsInstances
      guard instances.indices.contains(instanceIndex) else {
        pendingPages[index][service] = .missing
        finishPageIfReady(at: index, &io)
        return
      }
      pendingPages[index][service] = .requested(instanceIndex, at: io.monotonic)
      pendingPages[index].callees.append(instances[instanceIndex])
      io.send(.request(number), to: instances[instanceIndex])
      io.setTimer(.timeout(service, number), after: settings.timeout)
    }

    private mutating func handleTimeout(_ service: Service, for number: Int, _ io: inout Effects<Self>) {
      guard let index = pendingPages.firstIndex(where: { $0.number == number }),
        case .requested(let instanceIndex, let start) = pendingPages[index][service]
      else { return }
      let instances = service == .db ? dbInstances : recsInstances
      let instance = instances[instanceIndex]
      if !unresponsive.contains(instance) {
        unresponsive.append(instance)
        let waited = min(io.monotonic - start, settings.timeout)
        io.report(
          MicroservicesDecision.timeOut(instance, among: instances, after: waited, retries: settings.retry))
      }
      if settings.retry {
        call(service, instanceIndex: instanceIndex + 1, for: number, &io)
        return
      }
      pendingPages[index][service] = .missing
      finishPageIfReady(at: index, &io)
    }

    /// Completes the visit once each part of its page has either arrived or been given up on.
    private mutating func finishPageIfReady(at index: Int, _ io: inout Effects<Self>) {
      let page = pendingPages[index]
      guard !page.content.isPending, !page.recommendations.isPending else { return }
      pendingPages.remove(at: index)
      finishedWait.record(from: page.start, to: io.monotonic)
      let outcome: Outcome =
        switch (page.content.isReceived, page.recommendations.isReceived) {
        case (true, true): .full
        case (true, false) where settings.fallback: .degraded
        default: .failed
        }
      let finishedPage = FinishedPage(
        number: page.number, outcome: outcome, missingService: page.content.isReceived ? .recs : .db,
        sources: page.sources, callees: page.callees)
      completeVisit(with: finishedPage, &io)
    }

    /// Records a visit's outcome, and adds a note to the trace if the outcome differs from the previous
    /// visit's.
    private mutating func completeVisit(with page: FinishedPage, _ io: inout Effects<Self>) {
      let previousOutcome = visits.lastOutcome
      visits.complete(page.number, with: page.outcome)
      io.endSample(page.number, page.outcome.sampleOutcome)
      lastPage = page
      if page.outcome == .failed { errorCount += 1 }
      guard page.outcome != previousOutcome, previousOutcome != nil || page.outcome != .full else { return }
      let serviceName = page.missingService == .db ? "db" : "recs"
      switch page.outcome {
      case .full: io.note("serves full pages again")
      case .degraded: io.note("falls back to the popular list: no recs instance responded")
      case .failed: io.note("fails to serve pages: no \(serviceName) instance responded")
      }
    }

    // MARK: Statistics

    var pendingCount: Int { pendingPages.count }

    func longestWait(at now: Instant) -> Duration {
      max(finishedWait.length(at: now), now - (pendingPages.first?.start ?? now))
    }

    /// The outcomes as they would be after a crash, which fails every page in progress.
    var visitsAfterCrash: Visits {
      var visits = visits
      for page in pendingPages { visits.complete(page.number, with: .failed) }
      return visits
    }

    mutating func inheritStatistics(from previous: Instance) {
      visits = previous.visitsAfterCrash
    }
  }

  /// The outcomes of the visits to one web server.
  struct Visits: Sendable {
    /// Visit `n` is at index `n - 1`. Its outcome is nil while the page is still being built.
    private(set) var outcomes: [Outcome?] = []
    private var counts: [Outcome: Int] = [:]
    private(set) var lastOutcome: Outcome?

    func count(of outcome: Outcome) -> Int { counts[outcome, default: 0] }

    /// Starts visit `number`, and records any earlier visits that never started as failed. Returns false if
    /// this visit has already started.
    mutating func start(_ number: Int) -> Bool {
      guard number > outcomes.count else { return false }
      recordMissed(through: number - 1)
      outcomes.append(nil)
      return true
    }

    mutating func complete(_ number: Int, with outcome: Outcome) {
      outcomes[number - 1] = outcome
      counts[outcome, default: 0] += 1
      lastOutcome = outcome
    }

    /// Records a failure for each visit through `number` that never started because the server was down or
    /// frozen.
    mutating func recordMissed(through number: Int) {
      while outcomes.count < number {
        outcomes.append(nil)
        complete(outcomes.count, with: .failed)
      }
    }
  }

  /// What a visitor got, and why.
  struct FinishedPage: Sendable {
    let number: Int
    let outcome: Outcome
    /// The service that's to blame, unless the page is full.
    var missingService = Service.recs
    /// The instances whose responses went into the page.
    var sources: [NodeID] = []
    /// The instances that were called for it.
    var callees: [NodeID] = []
  }
}

extension Microservices.Outcome {
  fileprivate var sampleOutcome: SampleOutcome {
    switch self {
    case .full: .served
    case .degraded: .degraded("The visitor got the popular list instead of recommendations.")
    case .failed: .failed("The visitor got an error.")
    }
  }
}
