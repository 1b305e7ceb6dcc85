import Engine

/// A chart's y axis, which includes zero, and has its ticks at round numbers.
struct ChartScale {
  private static let maxSteps: Double = 6
  /// The room above the highest value, for its label, as a share of that value.
  private static let headroom: Double = 0.1

  let ticks: [Double]
  let bottom: Double
  private let top: Double
  private let range: ClosedRange<Double>

  /// - Parameter isWhole: Whether a tick between two integers would make no sense.
  init(covering values: [Double], from bottom: Double, to top: Double, isWhole: Bool) {
    let low: Double = min(0, values.min() ?? 0)
    let peak: Double = max(0, values.max() ?? 0)
    let high: Double = peak == low ? 1 : peak + (peak - low) * Self.headroom
    let powers: some Sequence<Double> = sequence(first: isWhole ? 1 : 0.001) { $0 * 10 }
    let steps: some Sequence<Double> = powers.lazy.flatMap { [$0, $0 * 2, $0 * 5] }
    let step: Double = steps.first { high - low <= $0 * (Self.maxSteps + 1) } ?? 1
    let first: Double = (low / step).rounded(.down)
    ticks = stride(from: first, through: (high / step).rounded(.down), by: 1).map { $0 * step }
    range = first * step...high
    self.bottom = bottom
    self.top = top
  }

  func y(_ value: Double) -> Double {
    bottom + (top - bottom) * (value - range.lowerBound) / (range.upperBound - range.lowerBound)
  }

  static func text(of tick: Double) -> String {
    tick >= 1_000 ? groupedText(Int(tick)) : fixedPointText(Int((tick * 1_000).rounded()), scale: 1_000)
  }
}
