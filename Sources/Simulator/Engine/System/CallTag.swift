/// Says which call a message makes or answers, on behalf of a request that began with `Effects.beginSample`.
public struct CallTag: Equatable, Sendable {
  /// Tells one caller's calls apart. An answer has the same ID as its call.
  public let id: Int

  /// What all the calls that serve one request have in common. An answer has none.
  let traceID: Int?

  /// For an answer that turns its call down or reports an error, the reason, such as `the queue is full`.
  package let failure: String?

  public var isAnswer: Bool { traceID == nil }

  /// - Parameter traceID: The request that it serves. The default is the call's own ID.
  public static func call(_ id: Int, traceID: Int? = nil) -> CallTag {
    CallTag(id: id, traceID: traceID ?? id, failure: nil)
  }

  public static func answer(_ id: Int, failure: String? = nil) -> CallTag {
    CallTag(id: id, traceID: nil, failure: failure)
  }
}

/// A message of a system that generates its own traffic, so that one request can be told from the others.
public protocol CallTagged {
  /// Whether there's so much traffic that a diagram should show one request, instead of the latest messages.
  /// The default is false.
  static var isUnderLoad: Bool { get }

  /// Which requests begin a sample. The default is all of them.
  static var sampling: RequestSampling { get }

  /// Nil for a message that isn't part of a request, such as a health check.
  var callTag: CallTag? { get }
}

extension CallTagged {
  public static var isUnderLoad: Bool { false }
  public static var sampling: RequestSampling { .everyRequest }
}

/// How much of a system's own traffic its samples cover, which decides what may be measured from them.
public enum RequestSampling: Equatable, Sendable {
  case everyRequest
  /// A retry is a sample of its own.
  case everyAttempt
  /// Only those that a phrase describes, such as `cache misses`.
  case only(String)
}

/// One of the calls that were made for a sampled request.
package struct TaggedCall: Sendable {
  /// The record that sent it.
  package let send: Int
  /// The record that sent its answer, if there's been one.
  package var answer: Int?
}

extension Simulation {
  /// See `MessageSource.calls(for:upTo:)`.
  package func calls(for request: SampledRequest, upTo limit: Int) -> [TaggedCall] {
    let store = messageStore
    let lastRecord = request.end?.record ?? .max
    var calls: [TaggedCall] = []
    var unanswered: [(index: Int, id: Int, header: SentMessage)] = []
    var callees: Set<UInt16> = []
    for index in request.record..<max(request.record, min(limit, traceCount)) {
      if index > lastRecord, unanswered.isEmpty { break }
      let record = core.trace.records[index]
      guard record.kind == .send, case .message(let message) = store.receivedContent(Int(record.content)),
        let tag = (message as? any CallTagged)?.callTag
      else { continue }
      let header = core.trace.messages[Int(record.content)]
      if tag.isAnswer {
        // If a call was sent again, the answer is taken to be for its latest copy.
        let match = unanswered.lastIndex {
          $0.id == tag.id && $0.header.from == header.to && $0.header.to == header.from
        }
        if let match { calls[unanswered.remove(at: match).index].answer = index }
        continue
      }
      let isFromOrigin = Int(header.from) == request.node.index && index <= lastRecord
      guard tag.traceID == request.traceID, isFromOrigin || callees.contains(header.from) else { continue }
      callees.insert(header.to)
      unanswered.append((calls.count, tag.id, header))
      calls.append(TaggedCall(send: index))
    }
    return calls
  }
}
