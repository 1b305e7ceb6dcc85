import Checkers
import Console
import Engine
import Platform

/// What a history is checked against: a data model and the consistency that it should provide.
enum HistorySpecification {
  /// A linearizable object.
  case object(ModelName)
  /// Registers with a consistency model that's weaker than linearizability.
  case registers(Consistency)
  case transactions(Transactions.Kind, IsolationLevel)

  /// The values that `--model` accepts, each with a description for the help.
  static var models: [(name: String, summary: String)] {
    ModelName.allCases.map { ($0.rawValue, $0.summary) } + [
      (Transactions.Kind.listAppend.rawValue, "transactions that append to lists and read them"),
      (Transactions.Kind.register.rawValue, "transactions that write and read registers"),
    ]
  }

  static var registerConsistencies: [String] { Consistency.allCases.map(\.rawValue) }
  static var isolationLevels: [String] { IsolationLevel.allCases.map(\.rawValue) }

  /// Creates a specification from the options of `history check`.
  ///
  /// - Throws: A usage error if a name is unknown or the consistency doesn't apply to the model.
  init(model: String, consistency: String?) throws {
    func invalidChoice(_ option: String, _ value: String, among choices: [String], advice: String? = nil)
      -> any Error
    {
      ExitStatus.usage.error(
        "\(option) \(quotedForMessage(value)): expected one of \(choices.joined(separator: ", "))"
          + (advice ?? didYouMean(value, among: choices)))
    }
    func requireConsistency(among choices: [String]) throws {
      guard let consistency, !choices.contains(consistency) else { return }
      throw invalidChoice("--model \(model) --consistency", consistency, among: choices)
    }
    if let kind = Transactions.Kind(rawValue: model) {
      let level = consistency.flatMap { IsolationLevel(named: $0) }
      if let consistency, level == nil {
        throw invalidChoice(
          "--model \(model) --consistency", consistency, among: Self.isolationLevels,
          advice: IsolationLevel.advice(forUnknown: consistency))
      }
      self = .transactions(kind, level ?? .strictSerializable)
    } else if let name = ModelName(rawValue: model) {
      try requireConsistency(among: ["linearizable"] + (name == .register ? Self.registerConsistencies : []))
      self = consistency.flatMap(Consistency.init).map(Self.registers) ?? .object(name)
    } else {
      throw invalidChoice("--model", model, among: Self.models.map(\.name))
    }
  }

  var isTransactional: Bool {
    if case .transactions = self { true } else { false }
  }

  /// The model of a linearizable object, or nil for anything else.
  var objectModel: ModelName? {
    if case .object(let name) = self { name } else { nil }
  }

  var model: String {
    switch self {
    case .object(let name): name.rawValue
    case .registers: ModelName.register.rawValue
    case .transactions(let kind, _): kind.rawValue
    }
  }

  var consistency: String {
    switch self {
    case .object: "linearizable"
    case .registers(let consistency): consistency.rawValue
    case .transactions(_, let level): level.rawValue
    }
  }

  /// Whether a key can have a value before the first write.
  var allowsInitialValue: Bool {
    switch self {
    case .object(let name): name.isRegister
    case .registers: true
    case .transactions(let kind, _): kind == .register
    }
  }

  /// Checks a history against this specification. For linearizability, keys are checked in parallel.
  ///
  /// - Parameters:
  ///   - initial: Each key's value before the first write, or nil for the model's default.
  ///   - explaining: Pass false if only the verdict matters, which can be much faster.
  /// - Throws: A `Diagnostic` with the line of the first operation that the model doesn't support.
  func report(
    on history: History, initial: Value?, explaining: Bool = true, within bounds: Bounds
  ) throws(Diagnostic) -> Report {
    let initial: Value = initial ?? .none
    func diagnostic(_ line: Int?, _ message: String) -> Diagnostic {
      Diagnostic(line: line ?? 1, column: 1, message)
    }
    switch self {
    case .object(let name):
      do {
        return try Linearizability.check(
          history, model: name, explaining: explaining, within: bounds,
          initial: { _ in initial }, runBatch: concurrentMap)
      } catch { throw diagnostic(error.call.line, error.description) }
    case .registers(let consistency):
      do {
        return try consistency.check(history, initial: { _ in initial }, within: bounds)
      } catch {
        switch error {
        case .unsupportedOperation(_, let call): throw diagnostic(history.calls[call].line, error.description)
        }
      }
    case .transactions(let kind, let level):
      do {
        return try Transactions.check(history, as: kind, isolation: level, initial: initial, within: bounds)
      } catch {
        // The diagnostic already shows the line, so leave it out of the message.
        var errorWithoutLine = error
        errorWithoutLine.line = nil
        throw diagnostic(error.line, errorWithoutLine.description)
      }
    }
  }
}
