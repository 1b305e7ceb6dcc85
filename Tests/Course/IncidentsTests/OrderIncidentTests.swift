import Engine
import Incidents
import Testing

@Suite struct OrderIncidentTests {
  /// Returns a shift at the moment of its page.
  private func paged(_ id: String) throws -> Shift {
    var shift = Shift(try incidents.incident(id: id, seed: 1))
    while shift.now < shift.incident.triggerTime { shift.advance() }
    #expect(shift.world.global("complaints") == .int(0), "\(command(id))")
    for _ in 0..<90 where shift.phase == .quiet { shift.advance() }
    return shift
  }

  private func play(_ action: String, in shift: inout Shift, seconds: Int) throws {
    try shift.perform(action)
    for _ in 0..<seconds { shift.advance() }
  }

  @Test func `resubmitting restores stranded orders, and charges nobody again`() throws {
    var shift = try paged("stranded-writes")
    for _ in 0..<10 { shift.advance() }
    let doubleCharges = shift.world.global("double_charges")
    #expect(shift.world.global("missing_orders") != .int(0))
    try play("reconcile logs", in: &shift, seconds: 26)
    #expect(shift.world.global("missing_orders") == .int(0), "\(command("stranded-writes"))")
    #expect(shift.world.global("double_charges") == doubleCharges)
  }

  @Test func `a refund pays back the duplicates and nothing else`() throws {
    var shift = try paged("double-charges")
    try play("idempotency keys on", in: &shift, seconds: 11)
    #expect(shift.world.global("overcharges") != .int(0))
    try play("refund duplicates", in: &shift, seconds: 16)
    #expect(shift.world.global("overcharges") == .int(0), "\(command("double-charges"))")
    let refunds = shift.world.rows(of: "purchases")?.reduce(0) { sum, row in
      if case .int(let count) = row[6] { sum + count } else { sum }
    }
    #expect(refunds.map(Value.int) == shift.world.global("double_charges"))
  }

  @Test func `dead-lettering valid orders doesn't make them count as on time`() throws {
    var shift = try paged("slow-provider")
    try play("dead letters on", in: &shift, seconds: 40)
    #expect(shift.world.global("healthy_dead") != .int(0))
    #expect(shift.world.global("orders_on_time") == .percent(ppm: 0), "\(command("slow-provider"))")
  }
}
