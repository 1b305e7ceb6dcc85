import HistoryAnalysis
import Checkers
import Console
import Engine

/// What a history is checked against: the model of the system, and the consistency that it promises.
enum HistoryQuestion {
  case object(ModelName, whole: Bool)
  case registers(Consistency)
  case transactions(Transactions.Kind, IsolationLevel)
  case setFull(SetFull)
  case bank(Bank)

  static var models: [(name: String, sentence: String)] {
    ModelName.allCases.map { ($0.rawValue, $0.sentence) } + [
      (Transactions.Kind.listAppend.rawValue, "transactions that append to lists and read them"),
      (Transactions.Kind.register.rawValue, "transactions that write and read registers"),
      ("set-full", "Jepsen's test of a set that only grows: no acknowledged element may be lost"),
      ("bank", "Jepsen's test of transfers between accounts: every read adds up to --total"),
    ]
  }
  static var consistencies: [String] { Consistency.allCases.map(\.rawValue) }
  static var levels: [String] { IsolationLevel.allCases.map(\.rawValue) }

  /// Reads the options that choose and configure the checker.
  ///
  /// - Throws: the error for wrong usage, after its message is printed.
  init(model: String, consistency: String?, whole: Bool, bank: BankOptions) throws {
    func refuse(_ option: String, _ word: String, among known: [String]) -> any Error {
      ExitStatus.usage.error(
        "\(option) \(quotedForMessage(word)): expected one of \(known.joined(separator: ", "))"
          + didYouMean(word, among: known))
    }
    func requireConsistency(among known: [String]) throws {
      guard let consistency, !known.contains(consistency) else { return }
      throw refuse("--model \(model) --consistency", consistency, among: known)
    }
    if let kind = Transactions.Kind(rawValue: model) {
      try requireConsistency(among: Self.levels)
      guard !whole else {
        throw ExitStatus.usage.error("--whole: transactions are always checked as a whole")
      }
      self = .transactions(kind, consistency.flatMap(IsolationLevel.init) ?? .strictSerializable)
    } else if let name = ModelName(rawValue: model) {
      try requireConsistency(among: ["linearizable"] + (name == .register ? Self.consistencies : []))
      self = consistency.flatMap(Consistency.init).map(Self.registers) ?? .object(name, whole: whole)
    } else if model == "set-full" {
      try requireConsistency(among: ["eventual", "linearizable"])
      self = .setFull(SetFull(isLinearizable: consistency == "linearizable"))
    } else if model == "bank" {
      try requireConsistency(among: [Self.bankConsistency])
      self = .bank(try bank.checker())
    } else {
      throw refuse("--model", model, among: Self.models.map(\.name))
    }
    guard bank.isEmpty || model == "bank" else {
      throw ExitStatus.usage.error("--total, --accounts and --negative-balances need --model bank")
    }
    if case .object = self { return }
    guard !whole else {
      throw ExitStatus.usage.error("--whole applies only to the search for a linearizable order")
    }
  }

  /// The one invariant that `bank` checks. It's weaker than any isolation level that guarantees it.
  private static let bankConsistency = "constant-total"

  var isTransactional: Bool { if case .transactions = self { true } else { false } }
  var model: String {
    switch self {
    case .object(let name, _): name.rawValue
    case .registers: ModelName.register.rawValue
    case .transactions(let kind, _): kind.rawValue
    case .setFull: "set-full"
    case .bank: "bank"
    }
  }
  var consistency: String {
    switch self {
    case .object: "linearizable"
    case .registers(let consistency): consistency.rawValue
    case .transactions(_, let level): level.rawValue
    case .setFull(let checker): checker.isLinearizable ? "linearizable" : "eventual"
    case .bank: Self.bankConsistency
    }
  }

  /// Whether a key can have this value before the first write.
  func canBegin(with value: Value) -> Bool {
    switch self {
    case .object(let name, _): name.canBegin(with: value)
    case .registers: true
    case .transactions(let kind, _): kind == .register
    case .setFull, .bank: false
    }
  }

  /// Runs the check that this question asks for. Keys are searched side by side on all cores.
  ///
  /// - Parameters:
  ///   - initial: the value of each key before the first write; nil for the usual one of the model.
  ///   - explaining: false if only the verdict matters, which can be much faster.
  /// - Throws: a `Diagnostic` with the line of the first operation that the model does not support.
  func report(
    on history: History, initial: Value?, explaining: Bool = true, within bounds: Bounds
  ) throws(Diagnostic) -> Report {
    let initial: Value = initial ?? .none
    func problem(_ line: Int?, _ message: String) -> Diagnostic {
      Diagnostic(line: line ?? 1, column: 1, message)
    }
    switch self {
    case .object(let name, let whole):
      do {
        return try Linearizability.check(
          history, model: name, partitioned: !whole, explaining: explaining, within: bounds,
          initial: { _ in initial }, runParts: onAllCores)
      } catch { throw problem(error.call.line, error.description) }
    case .setFull(let checker):
      do { return try checker.check(history, within: bounds) } catch {
        throw problem(error.call.line, error.description)
      }
    case .bank(let checker):
      do { return try checker.check(history) } catch { throw problem(error.call.line, error.description) }
    case .registers(let consistency):
      do { return try consistency.check(history, initial: { _ in initial }, within: bounds) } catch {
        switch error {
        case .notARegister(_, let call): throw problem(history.calls[call].line, error.description)
        }
      }
    case .transactions(let kind, let level):
      do {
        return try Transactions.check(history, as: kind, proscribing: level, initial: initial, within: bounds)
      } catch {
        var bare = error
        bare.line = nil
        throw problem(error.line, bare.description)
      }
    }
  }
}
