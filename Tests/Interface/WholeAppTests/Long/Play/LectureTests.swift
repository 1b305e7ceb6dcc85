import Engine
import Figures
import Testing

@testable import App

/// The demonstrations that every course gives, with no typed command and no experiment. To reproduce one, run
/// `netsplit play SYSTEM --seed 1` and press its keys.
@Suite struct LectureTests {
  @Test func `a later Paxos proposer adopts the chosen value`() throws {
    var lecture = try Lecture("paxos")
    lecture.wait(.milliseconds(900))
    lecture.show("w enter 0")
    #expect(lecture.world.operationCount == 0)
    lecture.show("w e", for: .milliseconds(160))
    #expect(lecture.show("c w enter") == .text("zoe"))
  }

  @Test func `dueling proposers preempt each other`() throws {
    var lecture = try Lecture("paxos")
    lecture.show("w enter", for: .milliseconds(75))
    lecture.show("n w enter", for: .milliseconds(150))
    #expect(Set(lecture.world.history.map(\.client)).count == 2)
    #expect(lecture.world.operation(0).status == .pending)
  }

  @Test func `a partition in Dynamo leaves hints and siblings, and a deleted item returns`() throws {
    var lecture = try Lecture("dynamo")
    lecture.show("i enter")
    lecture.show("p 1 2 6 enter e enter")
    #expect(lecture.show("r") == .list([]))
    lecture.show("n i enter")
    #expect(lecture.values(of: "hints").contains { $0 != .list([]) })
    lecture.show("h")
    #expect(lecture.values(of: "siblings").contains { $0 != .none })
    #expect(lecture.show("r") == .list([.text("mug"), .text("pen")]))
  }

  @Test func `a server that you add to the ring stays, and can be removed`() throws {
    var lecture = try Lecture("consistent-hashing")
    lecture.show("j enter", for: .seconds(5))
    #expect(lecture.values(of: "weight")[4] == .int(1))
    lecture.show("l m")
    #expect(lecture.values(of: "weight")[4] == .int(0))
  }

  @Test func `another client reads your write from a quorum`() throws {
    var lecture = try Lecture("quorum-kv")
    lecture.wait(.milliseconds(460))
    lecture.show("2 c w enter")
    #expect(lecture.show("n r") == .text("95"))
  }

  @Test(arguments: 1...5)
  func `the Raft server that you time out becomes the leader`(number: Int) throws {
    var lecture = try Lecture("raft")
    lecture.show("\(number) t", for: .milliseconds(140))
    #expect(Experiment.resolve("leader", in: lecture.world) == "n\(number)")
  }

  @Test func `a branch that can't pay aborts a two-phase commit`() throws {
    var lecture = try Lecture("two-phase-commit")
    lecture.show("t enter")
    lecture.show("t e")
    #expect(lecture.world.history.map(\.isAcknowledged) == [true, false])
    #expect(lecture.show("n b") == .int(500))
  }

  @Test func `an add wins over a concurrent remove in an OR-set`() throws {
    var lecture = try Lecture("crdt")
    lecture.show("a right right esc i enter")
    lecture.show("e enter n i a")
    #expect(lecture.show("r") == .list([.text("milk")]))
  }
}
