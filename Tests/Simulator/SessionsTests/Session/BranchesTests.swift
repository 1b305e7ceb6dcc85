import Engine
import Testing

@testable import Sessions

@Suite struct BranchesTests {
  let crash = Command.fault(.crash(NodeID(0), .plain))
  let heal = Command.fault(.heal)
  let restart = Command.fault(.restart(NodeID(0)))

  @Test func `a command in the past replaces the future, and one undo restores it`() {
    var branches = Branches()
    branches.submit(crash, at: at(4_000))
    branches.submit(restart, at: at(6_000))
    branches.extend(to: at(9_000))
    let before = branches
    #expect(branches.wouldFork(at: at(5_000)))
    branches.submit(heal, at: at(5_000))
    #expect(branches.commands.map(\.content) == [crash, heal])
    #expect(branches.end == at(5_000))
    branches.extend(to: at(7_000))
    let after = branches
    #expect(branches.undo() == at(5_000))
    #expect(branches.commands == before.commands && branches.end == at(9_000))
    #expect(branches.redo() == at(5_000))
    #expect(branches == after)
    #expect(branches.redo() == nil)
  }

  @Test func `undo goes all the way back to the start, and redo to the end`() {
    var branches = Branches()
    let commands = [crash, restart, heal]
    for (index, command) in commands.enumerated() { branches.submit(command, at: at(Int64(index) * 1_000)) }
    let fullHistory = branches
    #expect(
      [branches.undo(), branches.undo(), branches.undo(), branches.undo()] == [
        at(2_000), at(1_000), at(0), nil,
      ])
    #expect(branches.commands == [] && branches.end == .start && !branches.canUndo)
    while branches.redo() != nil {}
    #expect(branches == fullHistory)
    _ = branches.undo()
    branches.submit(crash, at: at(8_000))
    #expect(!branches.canRedo)
  }

  @Test func `a command at the same instant goes last unless it has a lower event count`() {
    #expect(!at(4_000).precedes(at(4_000)))
    #expect(!at(4_000, 2).precedes(at(4_000)))
    #expect(!at(4_000).precedes(at(4_000, 2)))
    #expect(at(4_000, 1).precedes(at(4_000, 2)))
    #expect(!at(4_000, 2).precedes(at(4_000, 2)))
    #expect(at(3_999).precedes(at(4_000, 0)))
    var branches = Branches()
    branches.submit(crash, at: at(4_000))
    branches.submit(restart, at: at(4_000, 3))
    #expect(branches.commands.count == 2)
    branches.submit(heal, at: at(4_000, 2))
    #expect(branches.commands.map(\.content) == [crash, heal])
  }

  @Test func `replaying the past doesn't move the end`() {
    var branches = Branches()
    branches.extend(to: at(9_000))
    branches.extend(to: at(4_000))
    #expect(branches.end == at(9_000) && !branches.canUndo)
    branches.extend(to: at(9_000, 1))
    #expect(branches.end == at(9_000))
  }

  @Test func `undo returns to its move, even if the run was never said to have come that far`() {
    var branches = Branches()
    branches.submit(crash, at: at(4_000))
    #expect(branches.undo() == at(4_000) && branches.end == at(4_000))
  }

  @Test func `random commands can be undone and redone one by one`() {
    var random = Random(seed: 3, stream: "branches")
    for _ in 0..<50 {
      var branches = Branches()
      var states = [branches]
      for _ in 0..<20 {
        let position = at(random.below(10))
        // Undo returns to where the move was made.
        if branches.end.precedes(position) { states[states.count - 1].extend(to: position) }
        branches.submit(crash, at: position)
        states.append(branches)
      }
      #expect(
        zip(branches.commands, branches.commands.dropFirst()).allSatisfy {
          !$1.position.precedes($0.position)
        })
      for expected in states.dropLast().reversed() {
        #expect(branches.undo() != nil)
        #expect(branches.commands == expected.commands && branches.end == expected.end)
      }
      for expected in states.dropFirst() {
        #expect(branches.redo() != nil)
        #expect(branches.commands == expected.commands && branches.end == expected.end)
      }
    }
  }
}
