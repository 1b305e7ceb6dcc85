/// Messages that wait on their way: held by a command, or at the sending end of a clogged link.
extension Core {
  /// Makes a message wait at the sending end of its clogged link. Its queue entry becomes obsolete.
  mutating func holdAtClog(_ index: Int) {
    flights[index].state = .clogged
    flights[index].hasLeft = false
    flights[index].due -= now.microseconds
    flights[index].order = 0
    holds.append(Hold(message: flights[index].message, since: now.microseconds, before: 0))
  }

  mutating func hold(_ index: Int) {
    let isClogged = flights[index].state == .clogged
    let isReady = flights[index].state == .ready
    flights[index].state = .held
    flights[index].isHandedOver = false
    if isClogged { return }
    if !isReady { flights[index].due -= now.microseconds }
    flights[index].order = 0
    let message = flights[index].message
    if let hold = holds.firstIndex(where: { $0.message == message }) {
      holds[hold].since = now.microseconds
    } else {
      holds.append(Hold(message: message, since: now.microseconds, before: 0))
    }
  }

  /// Sends a held or clogged message on its way again, with the delay that it had left. It arrives at
  /// `earliest` or later. If it has not left its sender and its link is clogged, it waits there.
  mutating func proceed(_ index: Int, notBefore earliest: Int64 = 0) {
    let flight = flights[index]
    if !flight.hasLeft, network.link(from: Int(flight.from), to: Int(flight.to)).isClogged {
      flights[index].state = .clogged
      return
    }
    let due = max(earliest, now.microseconds + flight.due)
    flights[index].state = .flying
    flights[index].hasLeft = true
    flights[index].due = due
    flights[index].order = schedule(.arrive, index: index, at: due)
    guard let hold = holds.firstIndex(where: { $0.message == flight.message }) else { return }
    holds[hold].before += now.microseconds - holds[hold].since
  }

  mutating func clog(_ set: LinkSet, for time: Duration) {
    let until = now.microseconds + time.inMicroseconds
    network.clog(
      network.pairs(of: set).map { pair in
        Clog(pair: pair, until: until, order: schedule(.unclog, index: pair, at: until))
      })
  }

  /// Ends the clog of a directed pair. The messages that waited there arrive in the order of their sending.
  mutating func unclog(_ pair: Int) {
    network.unclog(pair)
    let ends = network.ends(of: pair)
    var waiting: [Int] = []
    var moving: Set<UInt32> = []
    for index in flights.indices where flights[index].state != .free {
      let flight = flights[index]
      moving.insert(flight.message)
      if flight.state == .clogged, Int(flight.from) == ends.from, Int(flight.to) == ends.to {
        waiting.append(index)
      }
    }
    // A hold is only needed while its message is under way.
    holds.removeAll { !moving.contains($0.message) }
    var last: Int64 = 0
    for index in waiting.sorted(by: { flights[$0].message < flights[$1].message }) {
      proceed(index, notBefore: last)
      last = flights[index].due
    }
  }

  /// Ends every partition, cut and clog, and gives all links their values of the scenario again.
  mutating func heal() {
    let clogged = network.clogs.map(\.pair)
    network.heal()
    for pair in clogged { unclog(pair) }
  }
}
