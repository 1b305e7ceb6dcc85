/// A random number generator: xoshiro256++, seeded by SplitMix64 from a run's seed and a stream's name.
///
/// Source: Blackman & Vigna, "Scrambled Linear Pseudorandom Number Generators" (ACM TOMS 2021).
public struct Random: RandomSource, Equatable, Sendable {
  private var a: UInt64
  private var b: UInt64
  private var c: UInt64
  private var d: UInt64

  public init(state: (UInt64, UInt64, UInt64, UInt64)) { (a, b, c, d) = state }

  /// Creates the stream with this name. Each name has its own stream, so a draw in one place never changes
  /// the numbers of another.
  public init(seed: UInt64, stream name: String) {
    var mixer = SplitMix64(seed: seed, stream: name)
    self.init(state: (mixer.next(), mixer.next(), mixer.next(), mixer.next()))
  }

  public mutating func next() -> UInt64 {
    let sum = a &+ d
    let result = (sum << 23 | sum >> 41) &+ a
    let shifted = b << 17
    c ^= a
    d ^= b
    b ^= c
    a ^= d
    c ^= shifted
    d = d << 45 | d >> 19
    return result
  }
}

/// A small random number generator. It seeds the streams, and draws the few numbers that a message needs.
///
/// Source: Steele, Lea & Flood, "Fast Splittable Pseudorandom Number Generators" (OOPSLA 2014).
public struct SplitMix64: RandomSource, Equatable, Sendable {
  static var step: UInt64 { 0x9e37_79b9_7f4a_7c15 }
  private var state: UInt64
  public init(state: UInt64) { self.state = state }
  /// Creates the stream with this name for the seed of a run.
  init(seed: UInt64, stream name: String) {
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    var mixer = SplitMix64(state: seed)
    self.init(state: mixer.next() ^ hash)
  }
  public mutating func next() -> UInt64 {
    state &+= Self.step
    return Self.mix(state)
  }
  /// Mixes the bits of a word. Each bit of the input affects all of the output, and no two words give the
  /// same output.
  static func mix(_ word: UInt64) -> UInt64 {
    var mixed = word
    mixed = (mixed ^ (mixed >> 30)) &* 0xbf58_476d_1ce4_e5b9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94d0_49bb_1331_11eb
    return mixed ^ (mixed >> 31)
  }
}

/// A source of random bits. The sampling functions are our own, because those of the standard library may
/// change between releases.
public protocol RandomSource {
  mutating func next() -> UInt64
}

extension RandomSource {
  /// A random integer from 0 up to, but not including, `bound`. It is computed by multiplication, so its bias
  /// is below bound / 2^64.
  public mutating func below(_ bound: Int64) -> Int64 {
    Int64(bitPattern: next().multipliedFullWidth(by: UInt64(bitPattern: bound)).high)
  }
  /// A random number of microseconds from `low` to `high`, including both.
  public mutating func microseconds(_ low: Int64, through high: Int64) -> Int64 {
    low + below(high - low + 1)
  }
  public mutating func duration(_ range: ClosedRange<Duration>) -> Duration {
    .microseconds(microseconds(range.lowerBound.inMicroseconds, through: range.upperBound.inMicroseconds))
  }
  /// Returns true with a probability of `ppm` in a million.
  public mutating func chance(ppm: Int) -> Bool { below(1_000_000) < Int64(ppm) }
}
