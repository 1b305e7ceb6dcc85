import Engine
import Testing

@Suite struct PercentileTests {
  @Test(arguments: [(0, 1), (50, 5), (51, 6), (90, 9), (95, 10), (100, 10)])
  func `a percentile is the least sample that covers its share`(_ percent: Int, _ expected: Int) {
    let samples = [3, 10, 1, 8, 5, 2, 9, 4, 7, 6]
    #expect(samples.percentile(percent) == expected)
    let histogram = LatencyHistogram(samples.map { Duration.milliseconds($0) })
    #expect(histogram.percentile(percent) == Duration.milliseconds(expected))
  }

  @Test func `there's no percentile without samples`() {
    #expect([Int]().percentile(50) == nil)
  }
}
