import Testing

@testable import Engine

@Suite struct UniqueBufferTests {
  @Test(arguments: [false, true]) func `writes never change an earlier copy`(inBatch: Bool) {
    var buffer = UniqueBuffer(["a", "b"])
    let snapshot = buffer
    if inBatch { buffer.setExclusive(true) }
    buffer[0] = "c"
    buffer.append("d")
    if inBatch { buffer.setExclusive(false) }
    #expect(Array(buffer) == ["c", "b", "d"])
    #expect(Array(snapshot) == ["a", "b"])
  }

  @Test func `borrowed elements are restored to their original indices`() {
    var buffer = UniqueBuffer([[1], [2], [3]])
    var borrowedElements: [[Int]] = []
    buffer.withElements(at: { $0 != 1 }, { borrowedElements = $0 })
    #expect(borrowedElements == [[1], [3]])
    #expect(Array(buffer) == [[1], [2], [3]])
  }

  @Test func `a copy that outlives a batch traps`() async {
    await #expect(processExitsWith: .failure) {
      var buffer = UniqueBuffer([1])
      buffer.setExclusive(true)
      let snapshot = buffer
      buffer.setExclusive(false)
      print(snapshot[0])
    }
  }

  @Test func `an index out of range traps`() async {
    await #expect(processExitsWith: .failure) { print(UniqueBuffer([1])[1]) }
    await #expect(processExitsWith: .failure) { print(UniqueBuffer([1])[-1]) }
  }
}
