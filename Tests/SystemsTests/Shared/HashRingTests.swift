import Engine
import Foundation
import Sampling
import Testing

@testable import Systems

/// The ring by itself. `DynamoTests` and `HashPlacementTests` show what systems make of it.
@Suite struct HashRingTests {
  /// ketama, the ring of many memcached clients, with the eight servers of its own test. A server has four
  /// places for each MD5 digest of its address and a number; its memory says how many.
  /// Source: github.com/RJ/ketama, ketama.c and ketama.servers; the homes are those that its ketama_test
  /// prints for the keys "0" to "11".
  @Test func `it finds the same homes as ketama where it has the same places`() {
    let memory = [600, 300, 200, 350, 1000, 800, 950, 100]
    let whole = Float(memory.reduce(0, +))
    let tokens = memory.enumerated().flatMap { index, size in
      let digests = Int(Double(Float(size) / whole) * 40 * 8)
      return (0..<digests).flatMap { number in
        MD5.words(of: "10.0.1.\(index + 1):11211-\(number)").map {
          HashRing.Token(place: UInt64($0), node: NodeID(index))
        }
      }
    }
    #expect(tokens.count == 1_264)
    let ring = HashRing(tokens: tokens)
    let homes = (0..<12).map { key in
      ring.node(at: UInt64(MD5.words(of: "\(key)")[0])).map { $0.index + 1 }
    }
    #expect(homes == [1, 5, 6, 6, 7, 1, 7, 3, 2, 4, 5, 1])
  }

  /// With one place each, the largest of five parts is H(5) = 2.28 times the mean on average. The others are
  /// means of 400 rings whose places were drawn at random by another program.
  @Test(.long, arguments: [(places: 1, expected: 2.28), (32, 1.22), (100, 1.12)])
  func `the more places a server has, the nearer is the fullest one to the mean`(
    _ places: Int, _ expected: Double
  ) {
    let samples = 1_000
    let rings = 120
    let most = (0..<rings).map { number in
      let nodes = (0..<5).map { NodeID(number * 5 + $0) }
      let ring = HashRing(nodes: nodes, virtualNodes: places)
      var counts = Array(repeating: 0, count: 5)
      for sample in 0..<samples {
        let place = UInt64.max / UInt64(samples) * UInt64(sample)
        if let home = ring.node(at: place) { counts[home.index - number * 5] += 1 }
      }
      return counts.max() ?? 0
    }
    let ratio = Double(5 * most.reduce(0, +)) / Double(samples * rings)
    #expect(abs(ratio - expected) < 0.06 * expected, "\(ratio)")
  }

  @Test func `behind the last place, the ring begins again`() {
    let ring = HashRing(tokens: [.init(place: 20, node: NodeID(1)), .init(place: 10, node: NodeID(0))])
    #expect([0, 10, 11, 20, 21, .max].map(ring.node) == [0, 0, 1, 1, 0, 0].map(NodeID.init))
    #expect(HashRing(tokens: []).node(at: 5) == nil)
    #expect(HashRing(tokens: []).nodes(after: "key") == [])
  }
}

/// RFC 1321, for texts of less than 56 bytes.
private enum MD5 {
  private static let shifts: [[UInt32]] = [
    [7, 12, 17, 22], [5, 9, 14, 20], [4, 11, 16, 23], [6, 10, 15, 21],
  ]
  /// The digest as four words, whose lowest bytes come first.
  static func words(of text: String) -> [UInt32] {
    var bytes = Array(text.utf8) + [0x80]
    bytes += Array(repeating: 0, count: 56 - bytes.count)
    var block = stride(from: 0, to: 56, by: 4).map { place in
      var word: UInt32 = 0
      for byte in bytes[place..<place + 4].reversed() { word = word << 8 | UInt32(byte) }
      return word
    }
    block += [UInt32(text.utf8.count * 8), 0]
    let start: [UInt32] = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476]
    var a = start[0]
    var b = start[1]
    var c = start[2]
    var d = start[3]
    for step in 0..<64 {
      let (mix, place): (UInt32, Int) =
        switch step / 16 {
        case 0: (b & c | ~b & d, step)
        case 1: (d & b | ~d & c, (5 * step + 1) % 16)
        case 2: (b ^ c ^ d, (3 * step + 5) % 16)
        default: (c ^ (b | ~d), 7 * step % 16)
        }
      let constant = UInt32(abs(sin(Double(step + 1))) * 4_294_967_296)
      let sum = a &+ mix &+ constant &+ block[place]
      let shift = shifts[step / 16][step % 4]
      a = d
      d = c
      c = b
      b = b &+ (sum << shift | sum >> (32 - shift))
    }
    return zip(start, [a, b, c, d]).map { $0 &+ $1 }
  }
}
