/// The Lamport and vector clocks of all nodes and clients. The engine keeps them for every system. Nodes
/// cannot read them.
///
/// The clocks count these events: the start of a node, a received message, a fired timer, a served request, a
/// client's timeout, and each sent message. A message carries the stamp of its send event. Crashes, lost
/// messages, cuts and notes do not count. The clocks keep their values when a node restarts.
///
/// Sources: Lamport 1978 (Lamport clocks, rules IR1 and IR2); Fidge 1988 and Mattern 1989 (vector clocks).
struct LogicalClocks: Sendable {
  /// The maximum number of endpoints for which vector clocks are kept. With more, they would cost more than
  /// the rest of the run.
  static let vectorLimit = 32
  private let count: Int
  private(set) var lamport: UniqueBuffer<UInt32>
  private var vectors: UniqueBuffer<UInt32>
  /// The vector stamps of the messages under way. The stamp in the slot `flight` begins at `flight * count`.
  private var carried = UniqueBuffer<UInt32>(capacity: 64)
  private let hasVectors: Bool

  init(count: Int) {
    self.count = count
    hasVectors = count <= Self.vectorLimit
    lamport = UniqueBuffer(repeating: 0, count: count)
    vectors = UniqueBuffer(repeating: 0, count: hasVectors ? count * count : 0)
  }
  func vector(of index: Int) -> [Int] {
    hasVectors ? (index * count..<(index + 1) * count).map { Int(vectors[$0]) } : []
  }
  mutating func setExclusive(_ isExclusive: Bool) {
    lamport.setExclusive(isExclusive)
    vectors.setExclusive(isExclusive)
    carried.setExclusive(isExclusive)
  }
  @inline(__always)
  mutating func tick(_ index: Int) {
    lamport[index] &+= 1
    if hasVectors { vectors[index &* count &+ index] &+= 1 }
  }
  /// Stores the vector stamp of a message that the endpoint `index` sends. `tick` must come first.
  @inline(__always)
  mutating func stamp(flight: Int, from index: Int) {
    if hasVectors { carry(flight, vectorOf: index) }
  }
  @inline(__always)
  private mutating func carry(_ flight: Int, vectorOf index: Int) {
    makeRoom(for: flight)
    let own = index &* count
    let its = flight &* count
    carried.overwrite(from: its, with: vectors, from: own, count: count)
  }
  mutating func copyStamp(from flight: Int, to copy: Int) {
    guard hasVectors else { return }
    makeRoom(for: copy)
    for entry in 0..<count { carried[copy * count + entry] = carried[flight * count + entry] }
  }
  @inline(__always)
  private mutating func makeRoom(for flight: Int) {
    if carried.count < (flight &+ 1) &* count { grow(to: (flight + 1) * count) }
  }
  private mutating func grow(to size: Int) {
    while carried.count < size { carried.append(0) }
  }
  @inline(__always)
  mutating func receive(_ index: Int, flight: Int, lamport stamp: UInt32) {
    lamport[index] = max(lamport[index], stamp) &+ 1  // IR2: later than both
    if hasVectors { merge(flight, into: index) }
  }
  @inline(__always)
  private mutating func merge(_ flight: Int, into index: Int) {
    let own = index &* count
    let its = flight &* count
    vectors.raise(from: own, to: carried, from: its, count: count)
    vectors[own &+ index] &+= 1
  }
}
