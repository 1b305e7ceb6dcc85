import Engine

extension Shop {
  /// One bucket's move to another shard, as the controller keeps it on disk.
  ///
  /// Every call is idempotent, so the controller repeats it until it succeeds, even across a crash.
  struct Move: Sendable {
    enum Step: String, CaseIterable, Sendable {
      /// Copies the bucket as it was when the backfill began.
      case backfill
      /// Copies the changes that the old shard has logged since the last copy.
      case catchUp = "catch_up"
      case freeze
      /// The first half of the cutover, in which the old shard gives the bucket up. If it came second, the
      /// old shard could still serve reads after the new one had taken a write.
      case release
      case acquire
    }

    static let backfillBatchCount = 10

    let bucket: Int
    let source: Int
    /// Nil if the operator has only frozen the bucket so far.
    var destination: Int?
    /// What's left of the operator's latest request.
    private(set) var steps: [Step] = []
    private(set) var isFrozen = false
    /// Whether the new shard has everything up to the freeze.
    private(set) var isDrained = false
    private(set) var copiedBatchCount = 0
    private var cursor: Export.Cursor?
    /// What has been read from the old shard, and not yet stored on the new one.
    private var batch: Export.Batch?

    init(bucket: Int, source: Int) {
      self.bucket = bucket
      self.source = source
    }

    var isBackfilled: Bool { copiedBatchCount == Self.backfillBatchCount }
    var copiedPercent: Int { copiedBatchCount * 100 / Self.backfillBatchCount }

    /// Whether a backfill has finished one batch and not yet started the next.
    var isBetweenBatches: Bool { steps.first == .backfill && batch == nil }

    mutating func begin(_ steps: [Step]) {
      self.steps = steps
      guard steps.first == .backfill else { return }
      cursor = nil
      copiedBatchCount = 0
      isDrained = false
    }

    /// Returns the next call to make, or nil if there are no steps left.
    func nextCall(under map: ShardMap) -> Body? {
      guard let step = steps.first else { return nil }
      let destination = destination ?? source
      switch step {
      case .backfill, .catchUp:
        if let batch {
          let percent = min(100, (copiedBatchCount + 1) * 100 / Self.backfillBatchCount)
          return .commit(
            .handover(.load(bucket: bucket, batch.changes, percent: percent), shard: destination))
        }
        let batchCount = step == .backfill ? Self.backfillBatchCount - copiedBatchCount : nil
        return .select(.export(Export(shard: source, bucket: bucket, cursor: cursor, batchCount: batchCount)))
      case .freeze:
        return .commit(.handover(.freeze(bucket: bucket, epoch: map.epoch(of: bucket)), shard: source))
      case .release, .acquire:
        let newMap = map.moving(bucket, to: destination)
        return .commit(.handover(.install(newMap), shard: step == .release ? source : destination))
      }
    }

    /// Records that the last call succeeded, and returns the step that this completes, if any.
    mutating func advance(with answer: Answer) -> Step? {
      if case .batch(let received) = answer {
        batch = received
        return nil
      }
      if let stored = batch {
        batch = nil
        cursor = stored.cursor
        isDrained = stored.isFinal
      }
      if steps.first == .catchUp, isFrozen, !isDrained {
        // The copy that answered hadn't heard of the freeze, so a failover may have lost it.
        steps.insert(.freeze, at: 0)
        return nil
      }
      if steps.first == .freeze { isFrozen = true }
      if steps.first == .backfill {
        copiedBatchCount += 1
        guard isBackfilled else { return nil }
      }
      return steps.isEmpty ? nil : steps.removeFirst()
    }
  }

  /// What an operator asks of the controller: a whole move, or one step of it.
  struct MoveRequest: Equatable, Sendable, CustomStringConvertible {
    enum Kind: String, Sendable {
      case move, backfill
      case catchUp = "catch_up"
      case freeze = "freeze_writes"
      case cutover
    }

    let kind: Kind
    /// A shard key in the bucket, such as a product's rank.
    let key: Int
    /// The name of one of the new shard's replicas, or nil for a freeze.
    let destination: String?

    static let usages = [
      Usage("move", ["BUCKET", "DB"], "has the controller move a bucket, given by number or by a product"),
      Usage("backfill", ["BUCKET", "DB"], "starts a move by hand: copies a snapshot of the bucket"),
      Usage("catch_up", ["BUCKET", "DB"], "copies the bucket's changes since the last copy"),
      Usage("freeze_writes", ["BUCKET"], "makes the bucket read-only until its cutover"),
      Usage("cutover", ["BUCKET", "DB"], "gives the bucket to its new shard"),
    ]

    init?(words: [Word]) {
      guard let kind = words.first.flatMap({ Kind(rawValue: $0.text) }),
        words.count == (kind == .freeze ? 2 : 3),
        let key = Product(name: words[1].text)?.rank ?? Int(words[1].text), key >= 0
      else { return nil }
      self.kind = kind
      self.key = key
      destination = kind == .freeze ? nil : words[2].text
    }

    var description: String {
      let product = Product(rank: key)
      let bucket = product.isNamed ? product.description : "\(key)"
      return [kind.rawValue, bucket, destination].compactMap { $0 }.joined(separator: " ")
    }

    func steps(_ sharding: Sharding) -> [Move.Step] {
      switch kind {
      case .move where sharding.catchesUp: [.backfill, .catchUp, .freeze, .catchUp, .release, .acquire]
      case .move: [.backfill, .freeze, .release, .acquire]
      case .backfill: [.backfill]
      case .catchUp: [.catchUp]
      case .freeze: [.freeze]
      case .cutover: [.release, .acquire]
      }
    }
  }
}
