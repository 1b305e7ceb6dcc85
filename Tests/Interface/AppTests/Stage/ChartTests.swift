import Testing

@testable import Panels
@testable import Stage

/// The scale that the stage's charts share.
@Suite struct ChartTests {
  @Test func `an axis ends at 1, 2 or 5 times a power of ten`() {
    #expect([1, 2, 3, 7, 10, 11, 42, 501].map(Chart.ceiling) == [1, 2, 5, 10, 10, 20, 50, 1000])
  }
}
