import Engine

/// What somebody says of the clients' reads and writes: in which order they took effect, or which of them has
/// no room in any order. It names the operations by letters, in the order in which they were asked for.
package enum GivenOrder: Hashable, Sendable {
  /// Indices of `OrderJudge.operations`.
  case order([Int])
  case impossible(Int)

  /// The letter of an operation: `a` to `z`, then `aa`.
  package static func letter(_ index: Int) -> String {
    let last = String(Character(Unicode.Scalar(UInt8(97 + index % 26))))
    return index < 26 ? last : letter(index / 26 - 1) + last
  }
  /// The operation of a letter, or of a number that counts from 1.
  private static func index(_ text: String) -> Int? {
    if let number = Int(text) { return (1...mostOperations).contains(number) ? number - 1 : nil }
    guard (1...3).contains(text.utf8.count), text.utf8.allSatisfy({ (97...122).contains($0) }) else {
      return nil
    }
    return text.utf8.reduce(0) { $0 * 26 + Int($1) - 96 } - 1
  }
  private static let mostOperations = 10_000

  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    func next(_ reader: inout TokenReader) throws(Diagnostic) -> Int {
      let expected = "the letter of an operation, such as b"
      reader.offer(.operation)
      let token = try reader.bare(expected)
      guard let index = Self.index(token.text) else { throw reader.unexpected(expected, at: token) }
      return index
    }
    if reader.take(word: "impossible") {
      self = .impossible(try next(&reader))
      return
    }
    var order: [Int] = []
    while let token = reader.peek {
      let index = try next(&reader)
      guard !order.contains(index) else {
        throw reader.problem(
          "\(Self.letter(index)) is listed twice, but can only take effect "
            + "once", at: token)
      }
      order.append(index)
    }
    reader.offer(.operation)
    self = .order(order)
  }
  /// The letters with blanks between them; empty for an order without any operation.
  package var text: String {
    switch self {
    case .order(let order): order.map(Self.letter).joined(separator: " ")
    case .impossible(let index): "impossible \(Self.letter(index))"
    }
  }
}

extension Operation {
  /// Whether it is a read or a write of a key, so that an order of the operations can explain it.
  package var canBeOrdered: Bool { effect != .none && key != nil }
}

/// Judges an order that somebody gives to the reads and writes of a run.
///
/// The order is right if it explains every answer, and if no operation stands before one that had ended when
/// it was asked for. An operation without an answer may have taken effect or not.
/// Source: Herlihy & Wing, TOPLAS 1990, section 2.
package struct OrderJudge {
  /// The reads and writes in the order in which they were asked for.
  package let operations: [Operation]
  private let calls: [Call]
  private let world: any World

  package init(_ world: any World) {
    self.world = world
    operations = world.history.filter(\.canBeOrdered)
    calls = operations.map { Call($0) }
  }

  /// Why an order or a claim is wrong. The numbers are indices of `operations`.
  package enum Flaw: Equatable, Sendable {
    /// There are not so many operations.
    case unknown(Int)
    /// It was refused, so it never took effect.
    case refused(Int)
    /// It was answered, so it took effect, and it is not in the order.
    case missing(Int)
    /// `first` had ended before `second` was asked for, and stands after it.
    case reversed(first: Int, second: Int)
    /// The read would have seen `value` there, and was told something else.
    case unread(Int, value: Value)
    /// There is an order of all operations.
    case possible
    /// The others have no order either.
    case stillImpossible(without: Int)
    /// A search was too long.
    case undecided
  }

  /// An order with the value of the operation's key after each step, and its first flaw.
  package struct Steps: Equatable, Sendable {
    package fileprivate(set) var values: [Value] = []
    /// The flaw, and the step at which it shows.
    package fileprivate(set) var flaw: Flaw?
    package fileprivate(set) var flawedStep: Int?
  }

  /// Follows an order step by step. It need not be complete.
  package func steps(of order: [Int]) -> Steps {
    let model = Register(world.schema.keepsOnlyLastWrite ? .register : .log)
    var states: [String: Value] = [:]
    var steps = Steps()
    for (step, index) in order.enumerated() {
      guard let key = calls.indices.contains(index) ? operations[index].key : nil else {
        return flawed(steps, .unknown(index), step)
      }
      let initial = Register(model.name, initial: world.initial(of: key)).initial
      let state = states[key] ?? initial
      var next: Value? = state
      if let action = try? model.action(of: calls[index]) { next = model.step(state, action) }
      states[key] = next ?? state
      steps.values.append(next ?? state)
      guard steps.flaw == nil else { continue }
      let later = order[(step + 1)...].filter(calls.indices.contains) + missing(in: order)
      if calls[index].outcome == .fail {
        steps = flawed(steps, .refused(index), step)
      } else if let first = later.first(where: { calls[$0].precedes(calls[index]) }) {
        steps = flawed(steps, .reversed(first: first, second: index), step)
      } else if next == nil {
        steps = flawed(steps, .unread(index, value: state), step)
      }
    }
    return steps
  }
  private func flawed(_ steps: Steps, _ flaw: Flaw, _ step: Int) -> Steps {
    var steps = steps
    steps.flaw = steps.flaw ?? flaw
    steps.flawedStep = steps.flawedStep ?? step
    return steps
  }

  /// The answered operations that an order lacks.
  package func missing(in order: [Int]) -> [Int] {
    calls.indices.filter { calls[$0].outcome == .ok && !order.contains($0) }
  }

  /// Why the claim is wrong; nil if it is right.
  package func flaw(of given: GivenOrder) -> Flaw? {
    switch given {
    case .order(let order): return missing(in: order).first.map(Flaw.missing) ?? steps(of: order).flaw
    case .impossible(let index):
      guard operations.indices.contains(index) else { return .unknown(index) }
      switch verdict(on: operations) {
      case .ok: return .possible
      case .unknown: return .undecided
      case .notOk: break
      }
      var others = operations
      others.remove(at: index)
      switch verdict(on: others) {
      case .ok: return nil
      case .notOk: return .stillImpossible(without: index)
      case .unknown: return .undecided
      }
    }
  }
  private func verdict(on operations: [Operation]) -> Verdict {
    Linearizability.check(operations, of: world, within: Bounds(steps: 200_000)).1.verdict
  }
}
