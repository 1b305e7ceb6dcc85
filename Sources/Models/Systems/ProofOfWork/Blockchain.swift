import Engine

/// A list of blocks, each mined on top of the one before it. The first has height 1.
struct Blockchain: Sendable, CustomStringConvertible {
  /// Gives a coin to someone. Every coin starts out unspent, and a chain can spend it once.
  struct Payment: Equatable, Sendable, CustomStringConvertible {
    let coin: String
    let payee: String

    var description: String { "\(coin) to \(payee)" }
  }

  struct Block: Sendable {
    /// A random number. Like a real hash, it identifies the block along with all of its ancestors.
    let hash: UInt64
    let height: Int
    let miner: NodeID
    let payments: [Payment]
  }

  private(set) var blocks = PersistentArray<Block>()

  var height: Int { blocks.count }
  var description: String { "height \(height)" }

  /// Returns the height of the last block that both chains have, or 0 if there is none.
  func sharedHeight(_ other: Blockchain) -> Int {
    let shorter: Int = min(height, other.height)
    guard conflicts(with: other) else { return shorter }
    return (0..<shorter).partitioningIndex { blocks[$0].hash != other.blocks[$0].hash }
  }

  /// Returns whether neither chain is just the start of the other.
  func conflicts(with other: Blockchain) -> Bool {
    let last: Int = min(height, other.height) - 1
    return last >= 0 && blocks[last].hash != other.blocks[last].hash
  }

  func adding(_ payments: [Payment], minedBy miner: NodeID, hash: UInt64) -> Blockchain {
    var chain = self
    chain.blocks.append(Block(hash: hash, height: height + 1, miner: miner, payments: payments))
    return chain
  }

  func truncated(to height: Int) -> Blockchain {
    var chain = self
    chain.blocks.truncate(to: height)
    return chain
  }
}
