import Engine
import Sessions

/// The requests of one run in a hunt, and the moments at which a fault is worth aiming.
///
/// Free play's traffic often can't expose a break, because it never reads, or only one client writes.
struct Probe: Sendable {
  var seed: UInt64 = 1
  var requests: [Timed<Command>] = []
  /// When the requests to aim at are made, oldest first. With no request, the aim is whatever happens then.
  var targets: [Instant]
  /// The earliest time at which every fault is repaired.
  var repairTime: Instant
  /// The reads that follow the repair.
  var closingReads: [Command] = []
  /// The reads that come right after each acknowledgment, before the update has had time to spread.
  var promptReads: [Command] = []
  /// Whether the run ends where it would be repaired.
  var isBrief: Bool = false
  /// Whether it does without the system's `quietSettings`.
  var keepsTraffic: Bool = false

  var brief: Probe {
    var probe: Probe = self
    probe.isBrief = true
    return probe
  }

  /// Returns a run for each of the strikes at what its first target depends on.
  func runs(in scope: HuntScope, kinds: [FaultKind], _ strikes: (Aim) -> [Strike]) -> [HuntRun] {
    var run = ProbeRun(self, scope: scope)
    let aim = Aim(support: run.approach(targets[0], scope: scope), scope: scope, kinds: kinds)
    return strikes(aim).map { HuntRun(probe: self, start: run, strike: $0) }
  }
}

/// Writes the probes for a system, from the requests that it declares.
struct ProbeWriter: Sendable {
  /// Reading from more clients than this shows nothing new.
  private static let maxReaders: Int = 3

  let scope: HuntScope

  /// The requests that change something, with one of each kind.
  var updates: [RequestForm] {
    let forms = scope.forms.filter { $0.effect != .read && !$0.isOperators }
    return forms.filter { form in forms.first { $0.usage == form.usage }?.words == form.words }
  }

  /// One client writes twice, everyone reads, a rival writes, and everyone reads again.
  ///
  /// - Parameter sender: The index of the first client among those that can send the update.
  func rivalry(_ update: RequestForm?, sender: Int = 0) -> Probe {
    var probe = Probe(targets: [scope.time(100), scope.time(250)], repairTime: scope.time(450))
    guard let update else { return probe }
    probe.requests = [
      request(update.command(from: sender, serial: 1), at: 60),
      request(update.command(from: sender, serial: 2), at: 100),
      request(update.command(from: sender + 1, serial: 3), at: 250),
    ]
    addReads(to: &probe, of: update, sender: sender)
    return probe
  }

  /// Two clients make their first requests so close together that the messages cross.
  func race(_ first: RequestForm, _ second: RequestForm) -> Probe {
    let start = scope.time(100)
    let lag = max(.milliseconds(1), scope.linkDelay / 2)
    var probe = Probe(targets: [start, scope.time(250)], repairTime: scope.time(450))
    probe.requests = [
      Timed(Position(start), first.command(from: 0, serial: 1)),
      Timed(Position(start + lag), second.command(from: 1, serial: 2, about: first)),
      request(first.command(from: 1, serial: 3), at: 250),
    ]
    addReads(to: &probe, of: first, sender: 0)
    return probe
  }

  /// One client undoes its own update, just after another has made the same one, or one with another value.
  func undoing(_ update: RequestForm, with undo: RequestForm, rivalSerial: Int, after lag: Duration) -> Probe
  {
    var probe: Probe = rivalry(nil)
    probe.requests = [
      request(update.command(from: 0, serial: 1), at: 20),
      request(update.command(from: 1, serial: rivalSerial), at: 100),
      Timed(Position(scope.time(100) + lag), undo.command(from: 0, serial: 1, about: update)),
    ]
    addReads(to: &probe, of: update, sender: 0)
    return probe
  }

  /// One client reads before its update, which warms any cache, twice after it, and just after the repair.
  ///
  /// - Parameter target: When to strike, in hundredths of a beat. The update is at 100, between reads at 80
  ///   and 110.
  func revisit(_ update: RequestForm, aimingAt target: Int) -> Probe {
    var probe: Probe = Probe(targets: [scope.time(target)], repairTime: scope.time(150))
    probe.closingReads = reads(of: update, sender: 0)
    let reads = probe.closingReads.prefix(1).flatMap { read in
      [80, 110, 130, 152].map { request(read, at: $0) }
    }
    probe.requests = sortedByPosition(reads + [request(update.command(from: 0, serial: 1), at: 100)])
    return probe
  }

  /// A rival keeps writing while the system's timers run out, and everyone reads as soon as that succeeds.
  func takeover(_ update: RequestForm) -> Probe {
    let start: Instant = scope.time(100)
    let reads: [Command] = readsEverywhere(of: update)
    let delays: [Duration] = [75, 125, 200, 350].map {
      .milliseconds(scope.timeout.inMicroseconds * $0 / 100_000)
    }
    var probe: Probe = Probe(targets: [start], repairTime: start + delays[3] + scope.beat)
    probe.requests =
      [Timed(Position(start), update.command(from: 0, serial: 1))]
      + delays.enumerated().map { Timed(Position(start + $1), update.command(from: 1, serial: 2 + $0)) }
    probe.promptReads = reads
    probe.closingReads = self.reads(of: update, sender: 0)
    return probe
  }

  /// Everyone reads an update that the caller adds: at once, while the system adapts, and after the repair.
  ///
  /// Another write could hide the loss of this one, so a rival only follows an update that can't be read.
  func audit(of update: RequestForm, at time: Instant) -> Probe {
    let reads: [Command] = readsEverywhere(of: update)
    let later: [Command] =
      reads.isEmpty && update.effect == .none ? [update.command(from: 1, serial: 2)] : reads
    var probe: Probe = Probe(targets: [time], repairTime: time + scope.adaptationTime)
    probe.requests = later.map { Timed(Position(time + scope.adaptationTime * 3 / 5), $0) }
    probe.promptReads = reads
    probe.closingReads = reads
    return probe
  }

  /// An update is made at a server, so that no trip back to a client gives it time to spread.
  var shortcut: Probe? {
    guard let update = updates.first, let server = scope.directWriters.first else { return nil }
    var probe: Probe = audit(of: update, at: scope.time(100))
    probe.requests.insert(request(update.command(at: server, serial: 1), at: 100), at: 0)
    return probe
  }

  /// Another kind of update follows the first, with the same value, so that it can undo or repeat it.
  func sequel(to first: RequestForm, _ second: RequestForm) -> Probe {
    var probe: Probe = Probe(targets: [scope.time(100)], repairTime: scope.time(450))
    probe.requests = [
      request(first.command(from: 0, serial: 1), at: 100),
      request(second.command(from: 1, serial: 1, about: first), at: 250),
      request(first.command(from: 0, serial: 1), at: 400),
    ]
    probe.closingReads = reads(of: first, sender: 0)
    return probe
  }

  /// An update comes once the caches are warm, and a fault lasts until they expire.
  func longOutage(after update: RequestForm) -> Probe {
    var probe: Probe = rivalry(update)
    probe.requests.append(request(update.command(from: 0, serial: 4), at: 800))
    probe.targets = [scope.time(800)]
    probe.repairTime = scope.time(2_000)
    return probe
  }

  /// An operator makes one request after each kind of update to a key, and then tidies up with another.
  func housekeeping(_ chore: RequestForm, then last: RequestForm) -> Probe {
    var probe: Probe = Probe(targets: [], repairTime: scope.time(300))
    guard let first = updates.first else { return probe }
    let forms: [RequestForm] =
      ([first] + updates.filter(\.hasKey)).prefix(4).flatMap { [$0, chore] } + [last]
    probe.requests = forms.enumerated().map {
      request($1.command(from: 0, serial: $0, about: first), at: 60 + 25 * $0)
    }
    probe.closingReads = reads(of: first, sender: 0)
    return probe
  }

  /// An operator makes a request, and later there's a write at every server.
  func maintenance(_ form: RequestForm, sender: Int = 0) -> Probe {
    var probe: Probe = Probe(targets: [scope.time(100)], repairTime: scope.time(300))
    probe.requests = [request(form.command(from: sender, serial: 0, about: updates.first), at: 100)]
    guard let update = updates.first else { return probe }
    let writers: [NodeID] = scope.directWriters.isEmpty ? update.senders : scope.directWriters
    probe.requests.insert(request(update.command(from: 0, serial: 1), at: 60), at: 0)
    probe.requests += writers.enumerated().map {
      request(update.command(at: $1, serial: 2 + $0), at: 200 + 10 * $0)
    }
    probe.closingReads = reads(of: update, sender: 0)
    return probe
  }

  /// Only the reads that follow the repair, for a run that makes its own updates.
  func aftermath(of update: RequestForm, seed: UInt64) -> Probe {
    Probe(seed: seed, targets: [], repairTime: .zero, closingReads: reads(of: update, sender: 0))
  }

  /// Nobody makes a request, and the aim is at what the nodes do as they start, such as an election.
  func startup(seed: UInt64) -> Probe { Probe(seed: seed, targets: [.zero], repairTime: scope.time(100)) }

  /// Random requests of every kind, some of them in bursts.
  func mixture(using random: inout Random) -> Probe {
    var probe = rivalry(nil)
    let forms = scope.forms.filter { !$0.isOperators }
    guard !forms.isEmpty else { return probe }
    var time = scope.time(60)
    while time < scope.time(400), probe.requests.count < 24 {
      let command = random.element(of: forms).command(
        from: random.integer(below: 12), serial: probe.requests.count + 1,
        about: random.flipCoin() ? updates.first : nil)
      probe.requests.append(Timed(Position(time), command))
      let longest = random.integer(below: 3) == 0 ? scope.linkDelay * 2 : scope.beat / 2
      time = time + .milliseconds(1 + random.below(max(1, longest.inMicroseconds / 1_000)))
    }
    probe.targets = probe.requests.map(\.position.instant)
    probe.closingReads = updates.first.map { reads(of: $0, sender: 0) } ?? []
    return probe
  }

  /// Free play's own traffic, or nil if it has no requests.
  var traffic: Probe? {
    let gap = min(scope.traffic.interval, scope.beat / 2)
    return traffic(every: gap, count: min(24, Int((scope.time(400) - scope.time(60)) / gap)))
  }

  func traffic(every gap: Duration, count: Int) -> Probe? {
    let workload = scope.traffic
    guard !workload.requests.isEmpty else { return nil }
    var probe = rivalry(nil)
    probe.requests = (0..<count).map { Timed(Position(scope.time(60) + gap * $0), workload.request($0)) }
    probe.targets = probe.requests.map(\.position.instant)
    probe.repairTime = max(probe.repairTime, scope.time(110) + gap * (count - 1))
    return probe
  }

  private func addReads(to probe: inout Probe, of update: RequestForm, sender: Int) {
    probe.closingReads = reads(of: update, sender: sender)
    for start in [130, 320] {
      probe.requests += probe.closingReads.enumerated().map { request($1, at: start + 20 * $0) }
    }
    probe.requests = sortedByPosition(probe.requests)
  }

  /// Returns a read of an update's key from each client, starting with the one that wrote.
  private func reads(of update: RequestForm, sender: Int) -> [Command] {
    guard let read = scope.forms.first(where: { $0.effect == .read }) else { return [] }
    let writer = update.senders[sender % update.senders.count]
    let first = read.senders.firstIndex(of: writer) ?? 0
    return read.senders.indices.prefix(Self.maxReaders).map {
      read.command(from: first + $0, serial: 0, about: update)
    }
  }

  /// Returns a read of an update's key from each client, and at each server that answers one.
  private func readsEverywhere(of update: RequestForm) -> [Command] {
    guard let read = scope.forms.first(where: { $0.effect == .read }) else { return [] }
    return reads(of: update, sender: 0)
      + scope.directReaders.map { read.command(at: $0, serial: 0, about: update) }
  }

  private func request(_ command: Command, at hundredths: Int) -> Timed<Command> {
    Timed(Position(scope.time(hundredths)), command)
  }
}
