import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Conditions request only the table columns they read, which must not change the values they see.
@Suite struct ColumnsTests {
  @Test(.long, arguments: Catalog.netsplit.names)
  func `a column requested alone has the same values as in the full table`(_ system: String) throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: system))
    var world = chaos.entry.makeWorld(Setup(seed: 1, roster: chaos.roster))
    // Stop partway through the faults, so that the nodes are in different states.
    for command in chaos.play(try chaos.plan(1), seed: 1).commands.prefix(30) {
      world.run(until: command.position.instant)
      world.replay(command.content, by: .script)
    }
    for table in world.schema.tables where table.name != "events" {
      let fullRows = try #require(world.rows(of: table.name))
      for index in table.fields.indices {
        var column = ColumnSet.none
        column.insert(index)
        let values = world.rows(of: table.name, columns: column)?.map { $0[index] }
        #expect(values == fullRows.map { $0[index] }, "\(table.name).\(table.fields[index].name)")
      }
    }
    // The `nodes` table and the node views are built separately, so check that they agree.
    for (row, node) in zip(world.rows(of: "nodes") ?? [], world.nodes) {
      let builtInValues: [Value] = [
        .text(node.name), .bool(node.condition != .down), .bool(node.condition == .frozen),
        .bool(node.condition == .down), .time(node.clock - .zero), .time(node.clockError), .int(node.lamport),
        .clock(node.vector),
      ]
      #expect(row == builtInValues + (node.inspection?.fields.map(\.value) ?? []))
    }
  }

  @Test func `requesting any column past the 64th requests all of those columns`() {
    var columns = ColumnSet.none
    columns.insert(70)
    #expect(
      columns.contains(70) && columns.contains(200) && !columns.contains(6) && ColumnSet.all.contains(70))
  }
}
