import Engine

/// Formats a value compactly. Lists have no brackets, and durations use the most readable unit.
package func abbreviated(_ value: Value) -> String {
  switch value {
  case .list(let items): items.isEmpty ? "-" : items.map(abbreviated).joined(separator: " ")
  case .table(let rows): rows.isEmpty ? "-" : rows.map { abbreviated(.list($0)) }.joined(separator: ", ")
  case .time(let time): abbreviated(time)
  case .clock(let entries): "[" + entries.map(String.init).joined(separator: " ") + "]"
  default: value.description
  }
}

/// Formats a duration with at most three significant digits, rounded toward zero: `4.8 ms`, `61 ms`, `2.1 s`.
/// This is the standard format for durations in the UI.
package func abbreviated(_ time: Duration) -> String {
  let microseconds = time.inMicroseconds.magnitude
  guard microseconds < 1_000_000 else { return secondsText(time) }
  let sign = time < .zero ? "-" : ""
  if microseconds >= 10_000 || microseconds == 0 || microseconds >= 1_000 && microseconds / 100 % 10 == 0 {
    return "\(sign)\(microseconds / 1_000) ms"
  }
  if microseconds >= 1_000 { return "\(sign)\(microseconds / 1_000).\(microseconds / 100 % 10) ms" }
  var thousandths = String(microseconds + 1_000).dropFirst()
  while thousandths.hasSuffix("0") { thousandths.removeLast() }
  return "\(sign)0.\(thousandths) ms"
}

/// Formats a duration in seconds with one decimal place, such as `0.9 s`. It switches to whole seconds at
/// 100 s, to minutes at 10 minutes, and to hours at 2 hours.
package func secondsText(_ time: Duration) -> String {
  let tenths = time.inMicroseconds.magnitude / 100_000
  let sign = time.inMicroseconds <= -100_000 ? "-" : ""
  return switch tenths {
  case ..<1_000: "\(sign)\(tenths / 10).\(tenths % 10) s"
  case ..<6_000: "\(sign)\(tenths / 10) s"
  case ..<72_000: "\(sign)\(tenths / 600) min"
  default: "\(sign)\(tenths / 36_000).\(tenths / 3_600 % 10) h"
  }
}

/// Formats a duration like `abbreviated`, but with millisecond precision between 1 s and 100 s, so that two
/// similar durations don't look equal.
package func preciseText(_ time: Duration) -> String {
  let milliseconds = time.inMicroseconds / 1_000
  guard milliseconds >= 1_000, milliseconds < 100_000, milliseconds % 100 > 0 else {
    return abbreviated(time)
  }
  return "\(milliseconds / 1_000).\(String(milliseconds % 1_000 + 1_000).dropFirst()) s"
}

/// Formats an instant in seconds with millisecond precision, such as `4.182`.
package func timestampText(_ instant: Instant) -> String {
  let milliseconds = instant.microseconds / 1000
  let fraction = String(abs(milliseconds % 1000) + 1000).dropFirst()
  return "\(milliseconds < 0 ? "-" : "")\(abs(milliseconds / 1000)).\(fraction)"
}

/// Formats an instant like a stopwatch: `00:04.182`, or `1:00:04.182` after the first hour.
package func stopwatchText(_ instant: Instant) -> String {
  let milliseconds = max(0, instant.microseconds / 1000)
  func twoDigits(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
  let fraction = String(milliseconds % 1000 + 1000).dropFirst()
  let hours = milliseconds / 3_600_000
  return (hours > 0 ? "\(hours):" : "")
    + "\(twoDigits(milliseconds / 60_000 % 60)):\(twoDigits(milliseconds / 1000 % 60)).\(fraction)"
}

extension Delay {
  /// A short form for labels, such as `200 ms`, `20±5 ms`, `10-30 ms` or `exp 10 ms`.
  package var abbreviated: String {
    switch self {
    case .constant(let delay): "\(millisecondsText(delay)) ms"
    case .jitter(let base, let spread):
      spread == 0
        ? "\(millisecondsText(base)) ms" : "\(millisecondsText(base))±\(millisecondsText(spread)) ms"
    case .uniform(let low, let high): "\(millisecondsText(low))-\(millisecondsText(high)) ms"
    case .exponential(let mean): "exp \(millisecondsText(mean)) ms"
    case .logNormal(let median, _): "logn \(millisecondsText(median)) ms"
    case .pareto(let minimum, _): "pareto \(millisecondsText(minimum)) ms"
    }
  }

  /// A long form that includes all of the distribution's parameters, such as `pareto 1 ms alpha 2.5`.
  package var fullText: String {
    switch self {
    case .exponential(let mean): "exponential \(millisecondsText(mean)) ms"
    case .logNormal(let median, let sigma):
      "lognormal \(millisecondsText(median)) ms sigma \(decimalText(ppm: sigma))"
    case .pareto(_, let alpha): "\(abbreviated) alpha \(decimalText(ppm: alpha))"
    default: abbreviated
    }
  }

  private func millisecondsText(_ microseconds: Int64) -> String {
    microseconds % 1000 == 0
      ? String(microseconds / 1000) : "\(microseconds / 1000).\(microseconds % 1000 / 100)"
  }
}
