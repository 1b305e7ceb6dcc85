/// A 64-bit hash of a sequence of numbers and strings. Unlike `Hasher`, it's stable across processes and
/// builds.
package struct Digest: Sendable {
  package private(set) var value: UInt64 = 0xcbf2_9ce4_8422_2325

  init() {}

  /// Hashes lines of text.
  package init(lines: [String]) {
    for line in lines { fold(line) }
  }

  mutating func fold(_ word: UInt64) {
    value = (value ^ word) &* 0x9e37_79b9_7f4a_7c15
    value ^= value >> 29
  }

  mutating func fold(_ text: String) {
    var word: UInt64 = 0
    var count: UInt64 = 0
    for byte in text.utf8 {
      word = word << 8 | UInt64(byte)
      count += 1
      if count % 8 == 0 { fold(word) }
    }
    fold(word ^ count << 56)
  }
}

/// What the digest of a run covers. Notes and the text of error messages are never included.
public enum DigestScope: Sendable {
  /// The trace and every node's fields, for comparing two runs of the same program.
  case everything
  /// The commands, the time and place of each event, and the clients' results. It leaves out what only
  /// describes a run (fields, violations, and the wording of messages and timers), so files can keep it.
  case events
  /// The same, along with the violations and every node's fields at the end. Describing each message would
  /// take as long as the run did.
  case eventsAndState
  /// What `everything` meant for one system in release 1.0, whose files have such digests: these fields, in
  /// this order, and violations of only its first few invariants.
  case release1(fields: [String], invariantCount: Int)

  fileprivate func covers(invariant index: Int) -> Bool {
    switch self {
    case .everything, .eventsAndState: true
    case .events: false
    case .release1(_, let invariantCount): index < invariantCount
    }
  }

  fileprivate func covers(contentOf kind: TraceRecord.Kind) -> Bool {
    switch self {
    case .everything, .release1: true
    case .events, .eventsAndState: kind == .command || kind == .violation
    }
  }

  fileprivate func fields(among all: [Field]) -> [Field] {
    switch self {
    case .everything, .eventsAndState: all
    case .events: []
    case .release1(let names, _): names.compactMap { name in all.first { $0.name == name } }
    }
  }
}

extension Core {
  /// Returns a hash of the run so far. Identical runs have identical digests.
  ///
  /// - Parameters:
  ///   - scope: What to include.
  ///   - inspections: The visible state of each endpoint, which is nil for clients.
  ///   - payloads: Returns the content of a message, as text.
  ///   - stride: Every `stride`th record is hashed in full. The others contribute only their time.
  /// - Complexity: O(*n*), where *n* is the length of the trace.
  func digest(
    of scope: DigestScope, _ inspections: [Inspection?], _ payloads: (UInt32) -> String, stride: Int
  )
    -> UInt64
  {
    var digest = Digest()
    var recordsToSkip = 0
    for record in trace.records where record.kind != .note {
      if record.kind == .violation, !scope.covers(invariant: trace.violations[Int(record.content)].invariant)
      {
        continue
      }
      digest.fold(UInt64(bitPattern: record.time))
      // Changing the value in a move may change no event's time, so sampling must not skip one.
      if case .events = scope, record.kind == .command, record.detail == Origin.learner.rawValue {
        recordsToSkip = 0
      }
      guard recordsToSkip == 0 else {
        recordsToSkip -= 1
        continue
      }
      recordsToSkip = stride - 1
      let (node, peer) = endpoints(of: record)
      let message = message(of: record)
      let from = UInt64(UInt32(bitPattern: Int32(node)))
      let to = UInt64(UInt32(bitPattern: Int32(peer)))
      digest.fold(from << 32 | to)
      let number = UInt64(message?.number ?? 0) << 32
      let copy = UInt64(message?.copy ?? 0) << 16
      digest.fold(number | copy | UInt64(record.kind.digestCode) << 8 | UInt64(record.detail))
      digest.fold(UInt64(record.counter))
      if scope.covers(contentOf: record.kind) {
        fold(contentOf: record, payloads, into: &digest)
      } else if record.kind == .outcome {
        fold(resultOf: operations[Int(record.content)], into: &digest)
      }
    }
    for (index, inspection) in inspections.enumerated() {
      digest.fold(condition(of: index).rawValue)
      for field in scope.fields(among: inspection?.fields ?? []) {
        digest.fold(field.name)
        digest.fold(field.value.description)
      }
    }
    // Clock changes caused by commands were already hashed as commands.
    for change in trace.clockChanges where change.isCorrection {
      digest.fold(UInt64(bitPattern: change.instant.microseconds))
      digest.fold(UInt64(change.node.index))
      digest.fold(UInt64(bitPattern: change.clock.error(at: now).inMicroseconds))
    }
    digest.fold(UInt64(bitPattern: now.microseconds))
    return digest.value
  }

  private func message(of record: TraceRecord) -> SentMessage? {
    switch record.kind {
    case .send, .receive, .lost: trace.messages[Int(record.content)]
    default: nil
    }
  }

  private func fold(resultOf operation: Operation, into digest: inout Digest) {
    if operation.isAcknowledged {
      digest.fold(1)
    } else {
      digest.fold(operation.status == .refused ? 2 : 0)
    }
    // Only a read returns data. Other responses are messages, which may be reworded.
    if operation.isAcknowledged, operation.effect == .read {
      digest.fold(operation.output?.description ?? "")
    }
  }

  private func fold(contentOf record: TraceRecord, _ payloads: (UInt32) -> String, into digest: inout Digest)
  {
    let content = Int(record.content)
    switch record.kind {
    case .command: digest.fold(CommandText(roster: setup.roster).print(trace.commands[content]))
    case .send: digest.fold(payloads(record.content))
    case .corruption:
      digest.fold(CommandText(roster: setup.roster).print(name(of: trace.messages[content])))
      digest.fold(payloads(record.content))
    case .timer: digest.fold(schema.timers[content % schema.timers.count])
    case .violation: digest.fold(UInt64(trace.violations[content].invariant))
    case .receive, .lost, .boot, .serve, .outcome, .refusal, .retry, .note: break
    }
  }
}

extension TraceRecord.Kind {
  /// A stable code for each kind, so that adding or reordering cases doesn't change existing digests.
  fileprivate var digestCode: UInt8 {
    switch self {
    case .command: 1
    case .refusal: 2
    case .boot: 3
    case .send: 4
    case .receive: 5
    case .serve: 6
    case .lost: 7
    case .timer: 8
    case .note: 9
    case .violation: 10
    case .outcome: 11
    case .corruption: 12
    case .retry: 13
    }
  }
}
