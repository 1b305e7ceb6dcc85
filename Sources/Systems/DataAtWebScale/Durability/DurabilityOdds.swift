import Engine

extension Durability {
  /// How likely it is that a photo is lost. No simulation of a few photos could measure it, so it is computed
  /// with a Markov chain.
  ///
  /// A state of the chain says how many copies are missing in each building. Each disk breaks with the same
  /// rate, each missing copy is made anew with the same rate, and a fire takes all copies of a building. The
  /// photo is lost when fewer than `min_fragments` copies are left. In the chain, the time of a repair is
  /// random. In a run it is always the same. That makes no difference as long as a repair is much shorter
  /// than the life of a disk.
  struct Odds: Sendable {
    /// The probability that a photo is lost within a year.
    private(set) var yearlyLoss = 1.0

    /// Rounded to tenths. A loss of 1 in 1,000 is 3 nines, because 99.9 % stay.
    var nines: Double { max(0, (-10 * Numerics.ln(yearlyLoss) / Numerics.ln(10)).rounded() / 10) }
    /// After how many years ten million photos have lost one, with two significant digits.
    var yearsPerLoss: Int {
      let years = 1e-7 / yearlyLoss
      var unit = 1.0
      while years / unit >= 100 { unit *= 10 }
      return years < 1e17 ? Int((years / unit).rounded() * unit) : Int(1e17)
    }

    init() {}
    /// - Parameter most: how many buildings there are.
    init(of settings: Durability, buildings most: Int) {
      let spare = settings.copies - settings.needed
      let buildings = min(settings.buildings, most)
      guard spare >= 0, buildings > 0 else { return }
      let rooms = (0..<buildings).map { (settings.copies - $0 + buildings - 1) / buildings }
      let chain = Self.chain(settings, rooms: rooms, spare: spare)
      let rate = 1 / chain.timeToEnd
      // For a small rate, the difference from 1 would have no digits left.
      yearlyLoss = rate < 1e-6 ? rate : 1 - Numerics.exp(-rate)
    }

    /// - Parameters:
    ///   - rooms: how many copies lie in each building.
    ///   - spare: how many copies may be missing.
    private static func chain(_ settings: Durability, rooms: [Int], spare: Int) -> Chain {
      var states: [[Int]] = [[]]
      for room in rooms { states = states.flatMap { state in (0...room).map { state + [$0] } } }
      states.removeAll { $0.reduce(0, +) > spare }
      let failure = Double(settings.afr) / 100
      let repair = 365.25 * 86_400e6 / Double(settings.repair.inMicroseconds)
      let fire = settings.fire == 0 ? 0 : 1 / Double(settings.fire)
      var chain = Chain(states: states.count)
      for (from, state) in states.enumerated() {
        for (building, missing) in state.enumerated() {
          let room = rooms[building]
          for (next, rate) in [
            (missing + 1, Double(room - missing) * failure), (missing - 1, Double(missing) * repair),
            (room, missing < room ? fire : 0),
          ] where rate > 0 {
            var target = state
            target[building] = next
            chain.add(rate, from: from, to: states.firstIndex(of: target))
          }
        }
      }
      return chain
    }
  }

  /// A Markov chain in continuous time, which begins in its first state and ends some day.
  private struct Chain {
    private var rates: [[Double]]
    private var ends: [Double]

    init(states: Int) {
      ends = Array(repeating: 0, count: states)
      rates = Array(repeating: ends, count: states)
    }
    /// - Parameter target: nil for the end.
    mutating func add(_ rate: Double, from state: Int, to target: Int?) {
      if let target { rates[state][target] += rate } else { ends[state] += rate }
    }
    /// The mean time until the end. The states are eliminated one by one, the last one first. No number is
    /// subtracted from another, so the result is exact even if the end is very unlikely (Grassmann, Taksar &
    /// Heyman, Operations Research 33(5), 1985).
    var timeToEnd: Double {
      var (rates, ends, times) = (rates, ends, ends.map { _ in 1.0 })
      for last in ends.indices.dropFirst().reversed() {
        let all = rates[last][..<last].reduce(ends[last], +)
        for state in 0..<last where rates[state][last] > 0 {
          let share = rates[state][last] / all
          for other in 0..<last where other != state { rates[state][other] += share * rates[last][other] }
          ends[state] += share * ends[last]
          times[state] += share * times[last]
        }
      }
      return times[0] / ends[0]
    }
  }
}
