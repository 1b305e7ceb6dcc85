import Engine

/// A learner's answer to an ordering exercise. It claims either that a run's reads and writes took effect in
/// a particular order, or that one operation makes every order invalid.
///
/// In text, operations are identified by letters, assigned in invocation order. The cases hold indices into
/// `OrderChecker.operations`.
package enum OrderClaim: Hashable, Sendable {
  /// The operations took effect in this order.
  case order([Int])

  /// No valid order exists, but one would without this operation.
  case impossible(Int)

  /// Returns the label for a 0-based operation index: `a` through `z`, then `aa`, and so on.
  package static func letter(_ index: Int) -> String {
    let last = String(Character(Unicode.Scalar(UInt8(ascii: "a") + UInt8(index % 26))))
    return index < 26 ? last : letter(index / 26 - 1) + last
  }

  /// Parses a letter label or a 1-based number into a 0-based operation index. Returns nil if it's neither.
  private static func parseIndex(_ text: String) -> Int? {
    if let number = Int(text) { return (1...maxOperations).contains(number) ? number - 1 : nil }
    let letters = UInt8(ascii: "a")...UInt8(ascii: "z")
    guard (1...3).contains(text.utf8.count), text.utf8.allSatisfy(letters.contains) else { return nil }
    return text.utf8.reduce(0) { $0 * 26 + Int($1 - letters.lowerBound) + 1 } - 1
  }

  private static let maxOperations = 10_000

  /// Parses a claim: an order such as `b a c`, or a blamed operation such as `impossible c`.
  ///
  /// - Throws: `Diagnostic` if a token isn't a valid label or an operation is listed twice.
  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    func readIndex(_ reader: inout TokenReader) throws(Diagnostic) -> Int {
      let expected = "the letter of an operation, such as b"
      reader.offer(.operation)
      let token = try reader.unquotedToken(expected)
      guard let index = Self.parseIndex(token.text) else { throw reader.unexpected(expected, at: token) }
      return index
    }
    if reader.take(word: "impossible") {
      self = .impossible(try readIndex(&reader))
      return
    }
    var order: [Int] = []
    while let token = reader.peek {
      let index = try readIndex(&reader)
      guard !order.contains(index) else {
        throw reader.diagnostic(
          "\(Self.letter(index)) is listed twice, but can only take effect once", at: token)
      }
      order.append(index)
    }
    reader.offer(.operation)
    self = .order(order)
  }

  /// The claim in the syntax that `init(_:)` parses. An empty order gives an empty string.
  package var text: String {
    switch self {
    case .order(let order): order.map(Self.letter).joined(separator: " ")
    case .impossible(let index): "impossible \(Self.letter(index))"
    }
  }
}

extension Operation {
  /// Whether the operation reads or writes a key, and so belongs in a linearization.
  package var canBeOrdered: Bool { effect != .none && key != nil }
}

/// Checks a learner's claim about the order of a run's reads and writes.
///
/// An order is valid if it explains every response and respects real time: if A completed before B was
/// invoked, A must come first. Operations without a response are optional.
///
/// Source: Herlihy & Wing, TOPLAS 1990, section 2.
package struct OrderChecker {
  /// The run's reads and writes, in invocation order.
  package let operations: [Operation]

  private let calls: [Call]
  private let world: any HistorySource

  package init(_ world: any HistorySource) {
    self.world = world
    let history = world.history.map { world.interpreted($0) }
    // If a program has served some other kind of request, the reads and writes don't tell the whole story.
    let isComplete = !world.schema.isExternal || history.allSatisfy(\.canBeOrdered)
    operations = isComplete ? history.filter(\.canBeOrdered) : []
    calls = operations.map { Call($0) }
  }

  /// The reason a claim is wrong. The integers are indices into `operations`.
  package enum Flaw: Equatable, Sendable {
    /// No operation has this index.
    case noSuchOperation(Int)

    /// The order includes an operation that the system refused, so it never took effect.
    case refused(Int)

    /// The order omits an operation that succeeded.
    case missing(Int)

    /// `first` completed before `second` was invoked, but the order has `second` before `first`.
    case reversed(first: Int, second: Int)

    /// At this point in the order the read would have seen `value`, but it returned something else.
    case mismatchedRead(Int, value: Value)

    /// The claim is that no valid order exists, but one does.
    case orderExists

    /// No valid order exists even without the blamed operation.
    case stillImpossible(without: Int)

    /// The search hit its step limit.
    case undecided
  }

  /// The result of executing a proposed order step by step.
  package struct Replay: Equatable, Sendable {
    /// For each operation in the proposed order, the value of its key afterward.
    package fileprivate(set) var values: [Value] = []

    /// The first flaw, or nil if the order is valid so far.
    package fileprivate(set) var flaw: Flaw?

    /// The 0-based index in the proposed order where `flaw` occurs.
    package fileprivate(set) var flawedStep: Int?

    /// Records a flaw, unless an earlier step already has one.
    fileprivate mutating func record(_ flaw: Flaw, at step: Int) {
      guard self.flaw == nil else { return }
      self.flaw = flaw
      flawedStep = step
    }
  }

  /// Executes an order step by step. The order may be incomplete.
  package func replay(_ order: [Int]) -> Replay {
    let model = Register(world.schema.keepsOnlyLastWrite ? .etcdRegister : .log)
    var states: [String: Value] = [:]
    var result = Replay()
    for (step, index) in order.enumerated() {
      guard let key = calls.indices.contains(index) ? operations[index].key : nil else {
        result.record(.noSuchOperation(index), at: step)
        return result
      }
      let initial = Register(model.name, initial: world.initialValue(of: key)).initial
      let state = states[key] ?? initial
      var newState: Value? = state
      if let action = try? model.action(of: calls[index]) { newState = model.step(state, action) }
      states[key] = newState ?? state
      result.values.append(newState ?? state)
      guard result.flaw == nil else { continue }
      let laterCalls = order[(step + 1)...].filter(calls.indices.contains) + missingOperations(in: order)
      if operations[index].status == .refused {
        result.record(.refused(index), at: step)
      } else if let first = laterCalls.first(where: { calls[$0].precedes(calls[index]) }) {
        result.record(.reversed(first: first, second: index), at: step)
      } else if newState == nil {
        result.record(.mismatchedRead(index, value: state), at: step)
      }
    }
    return result
  }

  /// Returns the successful operations that `order` omits.
  package func missingOperations(in order: [Int]) -> [Int] {
    operations.indices.filter { operations[$0].isAcknowledged && !order.contains($0) }
  }

  /// Returns the reason the claim is wrong, or nil if it's correct.
  package func flaw(of claim: OrderClaim) -> Flaw? {
    switch claim {
    case .order(let order):
      if let index = missingOperations(in: order).first { return .missing(index) }
      return replay(order).flaw
    case .impossible(let index):
      guard operations.indices.contains(index) else { return .noSuchOperation(index) }
      switch verdict(on: operations) {
      case .ok: return .orderExists
      case .unknown: return .undecided
      case .notOk: break
      }
      var otherOperations = operations
      otherOperations.remove(at: index)
      switch verdict(on: otherOperations) {
      case .ok: return nil
      case .notOk: return .stillImpossible(without: index)
      case .unknown: return .undecided
      }
    }
  }

  private func verdict(on operations: [Operation]) -> Verdict {
    let (_, report) = Linearizability.check(operations, of: world, within: Bounds(steps: 200_000))
    return report.verdict
  }
}
