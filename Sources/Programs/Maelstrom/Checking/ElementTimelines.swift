import Checkers
import Engine
import OrderedCollections

/// Tracks when each element of a grow-only set was added, and which reads did and didn't include it.
///
/// An element becomes *known* when its `add` is acknowledged or a read returns it.
///
/// Source: `jepsen.checker/set-full`.
struct ElementTimelines {
  /// An operation's invocation or completion: its index in `History.calls`, and the event's position.
  struct Moment {
    let call: Int
    let position: Int
  }

  /// The timeline of a single element.
  struct Element {
    let value: Value
    /// The position at which the element's first `add` was invoked.
    let firstAttempt: Int
    /// The earliest completion that proves the element exists.
    var knownSince: Moment?
    /// The invocation of the last read that included the element.
    var lastPresent: Moment?
    /// The invocation of the last read that omitted it.
    var lastAbsent: Moment?

    /// Whether some read includes the element, and so does every read invoked later.
    var isStable: Bool { (lastPresent?.position ?? -1) > (lastAbsent?.position ?? -1) }

    /// Whether a read omitted the element after it had become known.
    var wasMissed: Bool { (knownSince?.position ?? .max) < (lastAbsent?.position ?? -1) }

    mutating func markKnown(at moment: Moment) {
      if moment.position < (knownSince?.position ?? .max) { knownSince = moment }
    }
  }

  /// A read that wrongly includes or repeats an element.
  struct Evidence {
    let element: Value
    let read: Int
  }

  private let history: History
  private var elementIndices = OrderedSet<Value>()
  private var reads: [(call: Int, values: [Value])] = []
  /// The elements, in the order their first `add` was invoked.
  private(set) var elements: [Element] = []
  /// Elements that appeared more than once in a single read.
  private(set) var duplicates: [Evidence] = []
  /// Elements that were read before anyone had tried to add them.
  private(set) var unexpectedElements: [Evidence] = []

  /// Builds the timelines for a whole history, which is taken to be about one set.
  init(ofAllCallsIn history: History) throws(ModelError) {
    self.history = history
    for index in history.calls.indices { try record(callAt: index) }
    processReads()
  }

  /// Records the call at this index. Calls must be recorded in invocation order.
  private mutating func record(callAt index: Int) throws(ModelError) {
    let call = history.calls[index]
    switch (call.function, call.outcome, call.output) {
    case ("add", _, _):
      let elementIndex = elementIndices.append(call.input).index
      if elementIndex == elements.count {
        elements.append(Element(value: call.input, firstAttempt: call.invoked))
      }
      if call.outcome == .ok {
        elements[elementIndex].markKnown(at: Moment(call: index, position: call.returned ?? .max))
      }
    case ("read", .ok, .none): reads.append((index, []))
    case ("read", .ok, .list(let values)): reads.append((index, values))
    case ("read", .ok, _): throw .malformed(call, expected: "read -> [values]")
    case ("read", _, _): break
    default: throw .malformed(call, expected: "add or read")
    }
  }

  /// Updates every element's timeline from the recorded reads.
  private mutating func processReads() {
    var reportedDuplicates = OrderedSet<Value>()
    var reportedUnexpected = OrderedSet<Value>()
    for (index, values) in reads {
      var isPresent = Array(repeating: false, count: elements.count)
      for value in values {
        guard let elementIndex = elementIndices.firstIndex(of: value),
          elements[elementIndex].firstAttempt <= history.calls[index].returned ?? .max
        else {
          if reportedUnexpected.append(value).inserted {
            unexpectedElements.append(Evidence(element: value, read: index))
          }
          continue
        }
        if isPresent[elementIndex], reportedDuplicates.append(value).inserted {
          duplicates.append(Evidence(element: value, read: index))
        }
        isPresent[elementIndex] = true
      }
      let invocation = Moment(call: index, position: history.calls[index].invoked)
      let completion = Moment(call: index, position: history.calls[index].returned ?? .max)
      for elementIndex in elements.indices {
        guard elements[elementIndex].firstAttempt <= completion.position else { break }
        if isPresent[elementIndex] {
          elements[elementIndex].lastPresent = invocation
          elements[elementIndex].markKnown(at: completion)
        } else {
          elements[elementIndex].lastAbsent = invocation
        }
      }
    }
  }
}
