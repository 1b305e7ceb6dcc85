/// The Lamport and vector clocks of all endpoints. The engine maintains these clocks, and nodes can't read
/// them.
///
/// A clock ticks when its endpoint starts, sends or receives a message, handles a timer, serves a request or
/// times out. It doesn't tick for crashes, lost messages, cuts or notes, and it keeps its value across
/// restarts. Each message carries the timestamp of its send event.
///
/// Sources: Lamport 1978 (Lamport clocks); Fidge 1988 and Mattern 1989 (vector clocks).
struct LogicalClocks: Sendable {
  /// The maximum number of endpoints in a run that tracks vector clocks. In a larger run, updating the
  /// vectors would dominate the running time.
  static let vectorLimit = 32
  /// The number of endpoints (nodes and clients).
  private let count: Int
  private(set) var lamport: UniqueBuffer<UInt32>
  /// Each endpoint's vector clock, as the rows of a `count` × `count` matrix.
  private var vectors: UniqueBuffer<UInt32>
  /// The vector timestamps of the messages in flight, with a row for each slot in `Core.inFlight`.
  private var messageVectors = UniqueBuffer<UInt32>(capacity: 64)
  private let hasVectors: Bool

  init(count: Int) {
    self.count = count
    hasVectors = count <= Self.vectorLimit
    lamport = UniqueBuffer(repeating: 0, count: count)
    vectors = UniqueBuffer(repeating: 0, count: hasVectors ? count * count : 0)
  }

  /// Returns an endpoint's vector clock, or an empty array if the run exceeds `vectorLimit`.
  func vector(of index: Int) -> [Int] {
    hasVectors ? (index * count..<(index + 1) * count).map { Int(vectors[$0]) } : []
  }

  mutating func setExclusive(_ isExclusive: Bool) {
    lamport.setExclusive(isExclusive)
    vectors.setExclusive(isExclusive)
    messageVectors.setExclusive(isExclusive)
  }

  @inline(__always)
  mutating func tick(_ index: Int) {
    lamport[index] &+= 1
    if hasVectors { vectors[index &* count &+ index] &+= 1 }
  }

  /// Attaches the sender's vector timestamp to the message in a slot. Call `tick` first.
  @inline(__always)
  mutating func stamp(slot: Int, from sender: Int) {
    if hasVectors { attach(slot, vectorOf: sender) }
  }

  @inline(__always)
  private mutating func attach(_ slot: Int, vectorOf sender: Int) {
    ensureCapacity(for: slot)
    let clockStart = sender &* count
    let messageStart = slot &* count
    messageVectors.overwrite(from: messageStart, with: vectors, from: clockStart, count: count)
  }

  mutating func copyStamp(from slot: Int, to copySlot: Int) {
    guard hasVectors else { return }
    ensureCapacity(for: copySlot)
    for entry in 0..<count { messageVectors[copySlot * count + entry] = messageVectors[slot * count + entry] }
  }

  @inline(__always)
  private mutating func ensureCapacity(for slot: Int) {
    if messageVectors.count < (slot &+ 1) &* count { grow(to: (slot + 1) * count) }
  }

  private mutating func grow(to size: Int) {
    while messageVectors.count < size { messageVectors.append(0) }
  }

  /// Merges a message's timestamps into the receiver's clocks, and ticks them.
  @inline(__always)
  mutating func receive(_ receiver: Int, slot: Int, lamport timestamp: UInt32) {
    lamport[receiver] = max(lamport[receiver], timestamp) &+ 1
    if hasVectors { merge(slot, into: receiver) }
  }

  @inline(__always)
  private mutating func merge(_ slot: Int, into receiver: Int) {
    let clockStart = receiver &* count
    let messageStart = slot &* count
    vectors.formMaximum(from: clockStart, with: messageVectors, from: messageStart, count: count)
    vectors[clockStart &+ receiver] &+= 1
  }
}
