import Engine
import Testing

@Suite struct BoxedTests {
  private struct Owner {
    @Boxed var numbers = [1, 2, 3]

    var address: Int { numbers.withUnsafeBufferPointer { Int(bitPattern: $0.baseAddress) } }
  }

  @Test func `copies change independently`() {
    var original = Owner()
    let untouched = original
    var replaced = original
    original.numbers.append(4)
    replaced.numbers = []
    #expect(original.numbers == [1, 2, 3, 4])
    #expect(untouched.numbers == [1, 2, 3])
    #expect(replaced.numbers.isEmpty)
  }

  @Test func `a value that isn't shared changes in place`() {
    var owner = Owner()
    // The first change may have to copy the literal.
    owner.numbers[0] = 8
    let address = owner.address
    owner.numbers[0] = 9
    #expect(owner.address == address)
  }
}
