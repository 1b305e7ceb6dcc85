extension MVCC {
  /// A table and the transactions that run on it. Each transaction is correct when it runs alone.
  enum Application: String, CaseIterable, Sendable {
    /// Read skew: an audit adds up two accounts during a transfer.
    case audit
    /// A lost update: two deposits each read the balance and write a new one.
    case deposits
    /// Write skew: two doctors each check that the other is on call, and leave.
    case onCall = "on_call"
    /// A deadlock: two transfers lock the same accounts in opposite orders.
    case transfers
    /// The read-only anomaly from Ports and Grittner. A receipt's value is its batch.
    case receipts

    /// The names of the rows, including any that a transaction inserts.
    var keys: [String] { rows.map(\.key) + (self == .receipts ? ["receipt"] : []) }

    var rows: [MVCCDatabase.Row] {
      let values: KeyValuePairs<String, Int> =
        switch self {
        case .audit, .transfers: ["checking": 500, "savings": 500]
        case .deposits: ["balance": 100]
        case .onCall: ["alice": 1, "bob": 1]
        case .receipts: ["batch": 1]
        }
      return values.map { MVCCDatabase.Row(key: $0.key, value: $0.value) }
    }

    var programs: [Program] {
      switch self {
      case .audit:
        [
          .transfer(100, from: "checking", to: "savings"),
          Program("audit", .read("checking", into: "a"), .read("savings", into: "b")),
        ]
      case .deposits: [.deposit(10), .deposit(20)]
      case .onCall: [.leave("alice"), .leave("bob")]
      case .transfers:
        [.transfer(100, from: "checking", to: "savings"), .transfer(50, from: "savings", to: "checking")]
      case .receipts:
        [
          Program(
            "sale", .read("batch", into: "b"),
            Line("add receipt to b") { .insert(MVCCDatabase.Row(key: "receipt", value: $0)) }),
          Program("close", .add(1, to: "batch")),
          Program(
            "report", .read("batch", into: "b"),
            Line("count batch b-1", isCount: true) { batch in
              .select { $0.key == "receipt" && $0.value == batch - 1 }
            }),
        ]
      }
    }

    /// Returns a row's value in the application's own terms.
    func text(of value: Int) -> String { self != .onCall ? "\(value)" : value == 1 ? "on call" : "off" }
  }

  /// One statement of a program.
  struct Line: Sendable {
    let text: String
    /// Whether a read returns the number of rows instead of a row's value.
    let isCount: Bool
    /// Returns the statement, given the number that the program's first statement read.
    let statement: @Sendable (Int) -> MVCCDatabase.Statement

    init(
      _ text: String, isCount: Bool = false, statement: @escaping @Sendable (Int) -> MVCCDatabase.Statement
    ) {
      self.text = text
      self.isCount = isCount
      self.statement = statement
    }

    fileprivate static func read(_ key: String, into variable: String) -> Line {
      Line("\(variable) = \(key)") { _ in .select { $0.key == key } }
    }

    fileprivate static func add(_ amount: Int, to key: String) -> Line {
      Line("\(key) \(amount < 0 ? "-=" : "+=") \(abs(amount))") { _ in
        .update(where: { $0.key == key }, set: { $0 + amount })
      }
    }

    /// Returns the number that this line read, or nil if it isn't a read that succeeded.
    func number(in outcome: MVCCDatabase.Outcome) -> Int? {
      guard case .rows(let rows) = outcome else { return nil }
      return isCount ? rows.count : rows.first?.value
    }
  }

  /// The statements of one transaction, which end with a commit.
  struct Program: Sendable {
    let title: String
    let lines: [Line]

    fileprivate init(_ title: String, _ lines: Line...) {
      self.title = title
      self.lines = lines + [Line("commit") { _ in .commit }]
    }

    fileprivate static func transfer(_ amount: Int, from source: String, to target: String) -> Program {
      Program("transfer", .add(-amount, to: source), .add(amount, to: target))
    }

    fileprivate static func deposit(_ amount: Int) -> Program {
      let write = Line("balance = b + \(amount)") { balance in
        .update(where: { $0.key == "balance" }, set: { _ in balance + amount })
      }
      return Program("deposit", .read("balance", into: "b"), write)
    }

    fileprivate static func leave(_ doctor: String) -> Program {
      Program(
        "\(doctor) leaves", Line("n = count on call", isCount: true) { _ in .select { $0.value == 1 } },
        Line("if n > 1: \(doctor) = off") { count in
          .update(where: { count > 1 && $0.key == doctor }, set: { _ in 0 })
        })
    }
  }
}
