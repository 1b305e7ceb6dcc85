import Checkers
import Engine

/// When each element of one set was added, seen and missed. `SetFull` defines the terms.
struct ElementTimelines {
  enum Fate {
    case stable, stale, lost, neverRead
    var isStable: Bool { self == .stable || self == .stale }
  }
  /// An operation as an index of `History.calls`, with the position of its invocation or completion.
  struct Moment {
    let call: Int
    let position: Int
  }
  struct Element {
    let value: Value
    /// The position at which its first `add` began.
    let attempted: Int
    /// The first completion that shows that the element exists.
    var known: Moment?
    /// The invocations of the last read that has the element, and of the last one that lacks it.
    var lastPresent: Moment?
    var lastAbsent: Moment?

    var fate: Fate {
      let absent = lastAbsent?.position ?? -1
      let wasMissed = known.map { $0.position < absent } ?? false
      if let lastPresent, lastPresent.position > absent { return wasMissed ? .stale : .stable }
      return wasMissed ? .lost : .neverRead
    }
    mutating func learn(_ moment: Moment) {
      if moment.position < known?.position ?? .max { known = moment }
    }
  }
  /// A read that is wrong about an element. If the read lacks it, `known` is the operation that shows that
  /// it exists.
  struct Evidence {
    let element: Value
    let read: Int
    var known: Int?
  }

  private let history: History
  private var numbers = Interner<Value>()
  private var reads: [(call: Int, values: [Value])] = []
  /// The elements in the order in which they were first added.
  private(set) var elements: [Element] = []
  private(set) var duplicated: [Evidence] = []
  private(set) var unexpected: [Evidence] = []

  init(_ history: History) { self.history = history }

  /// Adds an operation. Operations must come in the order of their invocations.
  mutating func include(_ index: Int) throws(ModelError) {
    let call = history.calls[index]
    switch (call.function, call.outcome, call.output) {
    case ("add", _, _):
      if call.hasUnknownArgument { return }
      let number = numbers.number(of: call.input)
      if number == elements.count { elements.append(Element(value: call.input, attempted: call.invoked)) }
      if call.outcome == .ok { elements[number].learn(Moment(call: index, position: call.returned ?? .max)) }
    case ("read", .ok, .none): reads.append((index, []))
    case ("read", .ok, .list(let values)): reads.append((index, values))
    case ("read", .ok, _): throw .malformed(call, expected: "read -> [values]")
    case ("read", _, _): break
    default: throw .malformed(call, expected: "add or read, the operations of set-full")
    }
  }

  /// Compares each read with each element. Returns false if the time ran out first.
  mutating func followReads(until isTimeOver: () -> Bool) -> Bool {
    var repeats = Interner<Value>()
    var strangers = Interner<Value>()
    for (index, values) in reads {
      if isTimeOver() { return false }
      var isPresent = Array(repeating: false, count: elements.count)
      for value in values {
        guard let number = numbers.find(value) else {
          if strangers.insert(value) { unexpected.append(Evidence(element: value, read: index)) }
          continue
        }
        if isPresent[number], repeats.insert(value) {
          duplicated.append(Evidence(element: value, read: index))
        }
        isPresent[number] = true
      }
      let invoked = Moment(call: index, position: history.calls[index].invoked)
      let returned = Moment(call: index, position: history.calls[index].returned ?? .max)
      for number in elements.indices {
        guard elements[number].attempted <= returned.position else { break }
        if isPresent[number] {
          elements[number].lastPresent = invoked
          elements[number].learn(returned)
        } else {
          elements[number].lastAbsent = invoked
        }
      }
    }
    return true
  }

  /// The last read that lacks it, for each element with this fate.
  func evidence(of fate: Fate) -> [Evidence] {
    elements.filter { $0.fate == fate }.compactMap { element in
      element.lastAbsent.map { Evidence(element: element.value, read: $0.call, known: element.known?.call) }
    }
  }
}
