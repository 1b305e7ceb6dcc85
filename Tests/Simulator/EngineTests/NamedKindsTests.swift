import Engine
import Testing

@Suite struct NamedKindsTests {
  private enum Plain: NamedKinds { case first, second, third }

  private enum Mixed: NamedKinds {
    case empty
    case number(Int)
    case nothing(Void)
    case text(String, flag: Bool)
  }

  private indirect enum Tree: NamedKinds {
    case leaf
    case branch(Tree, Tree)
  }

  private enum Generic<Payload: Sendable>: NamedKinds {
    case empty
    case one(Payload)
    case many([Payload])
  }

  private enum Single: NamedKinds { case only }
  private enum SingleWithPayload: NamedKinds { case only(String) }
  private enum Uninhabited: NamedKinds {}

  private enum Renamed: String, CaseIterable, NamedKinds {
    case next
    case giveUp = "give_up"
  }

  private struct NotAnEnum: NamedKinds {}

  private func name<Kinds: NamedKinds>(of value: Kinds) -> String { Kinds.kinds[value.kind] }

  @Test func `cases with payloads come first`() {
    #expect(Plain.kinds == ["first", "second", "third"])
    #expect(Tree.kinds == ["branch", "leaf"])
    #expect(Generic<Int>.kinds == ["one", "many", "empty"])
    #expect(Uninhabited.kinds == [])
  }

  @Test func `kind names match Mirror for every enum layout`() {
    let values: [any NamedKinds] = [
      Plain.first, Plain.second, Plain.third,
      Mixed.empty, Mixed.number(1), Mixed.nothing(()), Mixed.text("a", flag: true),
      Tree.leaf, Tree.branch(.leaf, .leaf),
      Generic<String>.empty, Generic.one("a"), Generic.one(()), Generic.many([1]),
      Single.only, SingleWithPayload.only("a"),
    ]
    for value in values {
      #expect(name(of: value) == Mirror(reflecting: value).children.first?.label ?? "\(value)")
    }
  }

  @Test func `raw values override case names`() {
    #expect(name(of: Renamed.next) == "next")
    #expect(name(of: Renamed.giveUp) == "give_up")
  }

  @Test func `a type that isn't an enum traps`() async {
    await #expect(processExitsWith: .failure) { _ = NotAnEnum.kinds }
  }
}
