import Engine
import Sessions

/// A check of the history finds nothing wrong with requests that it never saw, and that mustn't pass for
/// a verdict.
extension CheckedCondition {
  /// Returns why a run gives the checks that this relies on nothing to go by, or nil if it does.
  package func reasonItIsUnchecked(in world: any World) -> String? {
    let judgesWrites = consults(.lostAcked, orColumn: "survives", in: world.schema)
    if skipsReads(of: world) || world.hasOnlyOtherRequests && (judgesWrites || judgesReads(in: world.schema))
    {
      return "these requests aren't plain reads and writes of a key"
    }
    if judgesWrites,
      !world.history.contains(where: { $0.effect == .write && $0.key != nil && $0.isAcknowledged })
    {
      return "no write of a key was acknowledged"
    }
    guard judgesReads(in: world.schema) else { return nil }
    if let reason = world.reasonReadsAreUnchecked { return reason }
    let readKeys = world.history.filter { $0.effect == .read && $0.isAcknowledged }.map(\.key)
    return linearizedKeys.first { !readKeys.contains($0) }.map { "no read of \"\($0)\" succeeded" }
  }

  /// Returns whether it judges a run's reads by a check that leaves some of them out.
  func skipsReads(of world: any World) -> Bool { judgesReads(in: world.schema) && world.hasReadsWithoutKeys }

  private func judgesReads(in schema: Schema) -> Bool {
    !linearizedKeys.isEmpty || consults(.staleReads, orColumn: "stale", in: schema)
  }

  private func consults(_ guarantee: HistoryGuarantee, orColumn column: String, in schema: Schema) -> Bool {
    if tables.contains(guarantee.rawValue) { return true }
    return tables.contains("ops") && schema.tables.contains { $0.name == "ops" && reads(column, of: $0) }
  }
}
