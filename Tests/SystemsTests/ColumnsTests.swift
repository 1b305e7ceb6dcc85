import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Conditions ask only for the columns that they read.
@Suite struct ColumnsTests {
  @Test(.long, arguments: Catalog.netsplit.names)
  func `a column alone has the values that it has in the whole table`(_ system: String) throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: system))
    var world = chaos.entry.make(Setup(seed: 1, roster: chaos.roster))
    // The run stops in the middle of its faults, so that nodes differ.
    for command in chaos.play(try chaos.plan(1), seed: 1).commands.prefix(30) {
      world.run(until: command.position.instant)
      world.replay(command.content, by: .script)
    }
    for table in world.schema.tables where table.name != "events" {
      let whole = try #require(world.rows(of: table.name))
      for index in table.fields.indices {
        var column = Columns.none
        column.insert(index)
        let alone = world.rows(of: table.name, columns: column)?.map { $0[index] }
        #expect(alone == whole.map { $0[index] }, "\(table.name).\(table.fields[index].name)")
      }
    }
    // The table of nodes is made in another way than what the screen shows of a node.
    for (row, node) in zip(world.rows(of: "nodes") ?? [], world.nodes) {
      let own: [Value] = [
        .text(node.name), .bool(node.condition != .down), .bool(node.condition == .frozen),
        .bool(node.condition == .down), .time(node.clock - .zero), .time(node.clockError), .int(node.lamport),
        .clock(node.vector),
      ]
      #expect(row == own + (node.inspection?.fields.map(\.value) ?? []))
    }
  }

  @Test func `columns behind the 64th are all read if one of them is`() {
    var columns = Columns.none
    columns.insert(70)
    #expect(columns.contains(70) && columns.contains(200) && !columns.contains(6) && Columns.all.contains(70))
  }
}
