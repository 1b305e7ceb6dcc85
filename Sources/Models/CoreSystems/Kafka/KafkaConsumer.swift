import Engine

extension Kafka {
  /// A member of the consumer group. In each of its partitions, it processes one record at a time: it fetches
  /// the record, posts it to the bank (the example's downstream service) and commits its offset. The commit
  /// mode determines whether the commit happens before, after or atomically with the post.
  struct Consumer: Sendable {
    /// A request that the consumer makes for each record.
    enum Step: Sendable { case fetch, post, commit }

    /// The consumer's position in one partition.
    struct Cursor: Sendable {
      var offset: Int
      var step = Step.fetch
      var record: Record?
      /// Whether the `heartbeat` timer has fired since the step started.
      var hasSeenHeartbeat = false
    }

    /// Indexed by partition; nil for partitions that aren't assigned to this consumer.
    private(set) var cursors: [Cursor?] = Array(repeating: nil, count: partitionCount)

    var assignedPartitions: [Int] { cursors.indices.filter { cursors[$0] != nil } }

    /// Adopts the assignment in `cluster`, starting each new partition at the group's committed offset.
    mutating func rebalance(in cluster: ClusterMetadata, previousGeneration: Int, _ io: inout Effects<Server>)
    {
      let assignment = cluster.partitions(of: io.id)
      for partition in cursors.indices {
        if !assignment.contains(partition) {
          cursors[partition] = nil
        } else if cursors[partition] == nil || cluster.skipsGeneration(after: previousGeneration) {
          cursors[partition] = Cursor(offset: cluster.offsets[partition])
        }
        if cursors[partition]?.step == .fetch { sendRequest(for: partition, in: cluster, &io) }
      }
    }

    /// Starts processing a fetched record, if it's the one that the consumer is waiting for.
    mutating func process(
      _ record: Record, at offset: Int, of partition: Int, in cluster: ClusterMetadata, mode: CommitMode,
      _ io: inout Effects<Server>
    ) {
      guard let cursor = cursors[partition], cursor.step == .fetch, cursor.offset == offset else { return }
      // A partition's next owner resumes at the committed offset. If we commit the offset first, a crash can
      // skip the payment. If we post the payment first, a crash can repeat it.
      cursors[partition] = Cursor(offset: offset, step: mode == .before ? .commit : .post, record: record)
      sendRequest(for: partition, in: cluster, &io)
    }

    /// Moves on to the next step, once `step` has been confirmed or abandoned.
    mutating func complete(
      _ step: Step, of partition: Int, nextOffset: Int, in cluster: ClusterMetadata, mode: CommitMode,
      _ io: inout Effects<Server>
    ) {
      guard let cursor = cursors[partition], cursor.step == step else { return }
      // Ignore confirmations of other records, except with `commit together`. In that mode the bank stores
      // the offset, so the consumer resumes wherever the bank says.
      guard nextOffset == cursor.offset + 1 || mode == .together else { return }
      let nextStep: Step =
        switch (mode, step) {
        case (.before, .commit): .post
        case (.after, .post): .commit
        default: .fetch
        }
      let offset = nextStep == .fetch ? nextOffset : cursor.offset
      cursors[partition] = Cursor(offset: offset, step: nextStep, record: cursor.record)
      sendRequest(for: partition, in: cluster, &io)
    }

    /// Retries the current step if it has been waiting since the previous heartbeat. With `commit before`, a
    /// stalled post is abandoned instead.
    mutating func retryIfStalled(
      _ partition: Int, in cluster: ClusterMetadata, mode: CommitMode, _ io: inout Effects<Server>
    ) {
      guard let cursor = cursors[partition] else { return }
      cursors[partition]?.hasSeenHeartbeat = true
      guard cursor.hasSeenHeartbeat else { return }
      if mode == .before, cursor.step == .post {
        // Committing first means at-most-once delivery, so move on instead of posting again.
        io.report(KafkaDecision.abandonPost)
        complete(.post, of: partition, nextOffset: cursor.offset + 1, in: cluster, mode: mode, &io)
      } else {
        sendRequest(for: partition, in: cluster, &io)
      }
    }

    /// Sends the request for the partition's current step.
    private func sendRequest(for partition: Int, in cluster: ClusterMetadata, _ io: inout Effects<Server>) {
      guard let cursor = cursors[partition] else { return }
      switch (cursor.step, cursor.record) {
      case (.post, let record?):
        io.send(.post(LedgerEntry(record: record, partition: partition, index: cursor.offset)), to: bank)
      case (.commit, _):
        io.send(
          .commit(partition: partition, offset: cursor.offset + 1, generation: cluster.generation),
          to: controller)
      default:
        guard let leader = cluster.partitions[partition].leader else { return }
        io.send(
          .fetch(partition: partition, from: cursor.offset, after: 0, watermark: 0, epoch: 0, brokerEpoch: 0),
          to: leader)
      }
    }
  }
}
