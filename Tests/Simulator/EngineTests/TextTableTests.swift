import Testing
import TextLayout

@Suite struct TextTableTests {
  @Test func `columns line up in any script, and empty ones are left out`() {
    let table = TextTable([["東京", "", "up"], ["Rio", "", "down"], ["x"]])
    #expect(table.lines == ["東京  up", "Rio   down", "x"])
  }

  @Test func `a column grows past its minimum width to fit its cells`() {
    let table = TextTable([["a", "1"], ["b", "1000"]], columns: [.left(2), .right(2)], gap: 1)
    #expect(table.lines == ["a     1", "b  1000"])
  }
}
