import Engine

@testable import Systems

extension MVCC: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} doctor|doctors on call", equals: { $0.committedValues.count { $0 == 1 } }),
      Fact("{n} dollars in the account", equals: { $0.committedValues[0] }),
      // No order of transfers changes the total.
      Fact("{n} dollars in the two accounts", equals: { _ in 1_000 }),
      Fact("{n} dollars counted by the audit", equals: { $0.reads(by: "t2").reduce(0, +) }),
      Fact("{n} receipt|receipts missing from the report") { said, evidence in
        let report = evidence.reads(by: "t3")
        let isMissing =
          evidence.state(of: "t1") == "committed" && evidence.reads(by: "t1") == [1] && report == [2, 0]
        return said.counts[0] == (isMissing ? 1 : 0)
      },
      Fact("{n} aborted transaction|transactions") { said, evidence in
        // Each retry hides an earlier abort.
        let visible = evidence.rows("sessions").count { $0["state"] == .text("aborted") }
        return (visible...visible + evidence.world.history.count { $0.kind == "retry" }).contains(
          said.counts[0])
      },
      Fact("blocks {word}") { $1.state(of: $0.words[0]) == "waiting" },
      Fact("locked by {word}") { ["open", "waiting"].contains($1.state(of: $0.words[0])) },
      Fact("{word} was aborted by") { $1.state(of: $0.words[0]) == "aborted" },
      Fact("{word} and {word} were aborted by") { said, evidence in
        said.words.allSatisfy { evidence.state(of: $0) == "aborted" }
      },
      Fact("the disk is wiped") { $1.world.node(NodeID(0)).crash == .wipe },
      Fact("the disk still has the deposits table") {
        $1.diskField("table", of: NodeID(0))?.list.first?.description.contains("balance") == true
      },
      Fact("one at a time could never give this result") { $1.hasBrokenApplication },
    ]
  }

  static var scripts: [[String]] {
    func script(_ application: String, _ level: String, _ sessions: [Int]) -> [String] {
      ["set workload off", "set application \(application)", "set isolation \(level)"]
        + sessions.flatMap { ["op app next t\($0)", "wait 10ms"] } + ["crash db", "wait 10ms"]
    }
    let crashes = [
      script("transfers", "serializable", [1, 2]),
      script("deposits", "serializable", [1]) + ["set application receipts", "wait 10ms"],
    ]
    let anomalies = ["read_committed", "repeatable_read", "serializable"].flatMap { level in
      [
        script("audit", level, [2, 1, 1, 1, 2, 2]), script("deposits", level, [1, 2, 1, 2, 1, 2]),
        script("on_call", level, [1, 2, 1, 2, 1, 2]), script("transfers", level, [1, 2, 1, 2, 1]),
        script("receipts", level, [1, 2, 2, 3, 3, 3, 1, 1]),
      ]
    }
    return anomalies + crashes
  }
}

extension Evidence {
  fileprivate var committedValues: [Int] { rows("rows").compactMap { $0["value"]?.int } }

  private func session(_ name: String) -> [String: Value] {
    rows("sessions").first { $0["name"] == .text(name) } ?? [:]
  }

  fileprivate func state(of name: String) -> String { session(name)["state"]?.description ?? "" }
  fileprivate func reads(by name: String) -> [Int] { session(name)["reads"]?.list.compactMap(\.int) ?? [] }

  /// Whether every transaction has committed, with a result that the application's own rule forbids.
  fileprivate var hasBrokenApplication: Bool {
    guard rows("sessions").allSatisfy({ $0["state"] == .text("committed") }) else { return false }
    return switch global("application").description {
    case "audit": reads(by: "t2").reduce(0, +) != 1_000
    case "deposits": committedValues != [130]
    case "on_call": committedValues == [0, 0]
    case "receipts": reads(by: "t1") == [1] && reads(by: "t3") == [2, 0]
    default: false
    }
  }
}
