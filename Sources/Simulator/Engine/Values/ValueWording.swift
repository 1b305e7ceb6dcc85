// Times for people to read. They're all rounded toward zero, like a clock, so none of them shows a moment or
// a deadline that hasn't been reached. `Duration.text` is the exact form, for commands and recordings.

/// Formats a duration with at most three significant digits: `0.04 ms`, `4.8 ms`, `61 ms`, `2.1 s`. This is
/// the standard format for durations.
public func abbreviated(_ time: Duration) -> String { RoundedDuration(time).description }

/// Formats a duration in seconds with one decimal place, such as `0.9 s`, for counters that keep running. It
/// switches to whole seconds at 100 s, to minutes at 10 minutes, and to hours at 2 hours.
public func secondsText(_ time: Duration) -> String { RoundedDuration(coarse: time).description }

/// Formats a duration like `abbreviated`, but with millisecond precision between 1 s and 100 s, so that two
/// similar durations don't look equal.
public func preciseText(_ time: Duration) -> String {
  let milliseconds = time.inMicroseconds / 1_000
  guard milliseconds >= 1_000, milliseconds < 100_000, milliseconds % 100 > 0 else {
    return abbreviated(time)
  }
  return fixedPointText(milliseconds, places: 3) + " s"
}

/// Formats a duration that somebody chose, with all of its digits: `150 ms`, `1.25 s`, `10 min`, `7 days`.
func unroundedText(_ time: Duration) -> String {
  let microseconds = time.inMicroseconds
  let minute: Int64 = 60_000_000
  if (1..<1_000_000).contains(microseconds) { return millisecondsText(microseconds) + " ms" }
  guard microseconds > 0, microseconds.isMultiple(of: minute) else {
    return fixedPointText(microseconds, scale: 1_000_000) + " s"
  }
  let minutes = Int(microseconds / minute)
  if minutes.isMultiple(of: 24 * 60) { return counted(minutes / (24 * 60), "day") }
  return minutes.isMultiple(of: 60) ? "\(minutes / 60) h" : "\(minutes) min"
}

/// Formats microseconds as an exact number of milliseconds, without the unit: `1014` or `1014.5`.
public func millisecondsText(_ microseconds: Int64) -> String { fixedPointText(microseconds, scale: 1_000) }

/// Formats an instant in seconds with millisecond precision, without the unit: `4.182`.
public func timestampText(_ instant: Instant) -> String {
  fixedPointText(instant.microseconds / 1_000, places: 3)
}

/// Formats an instant like a stopwatch: `00:04.182`, or `1:00:04.182` after the first hour.
public func stopwatchText(_ instant: Instant) -> String {
  let milliseconds = max(0, instant.microseconds / 1_000)
  let hours = milliseconds / 3_600_000
  let minutes = zeroPadded(milliseconds / 60_000 % 60, to: 2)
  let seconds = zeroPadded(milliseconds / 1_000 % 60, to: 2)
  return (hours > 0 ? "\(hours):" : "") + "\(minutes):\(seconds).\(zeroPadded(milliseconds % 1_000, to: 3))"
}

/// Formats a value compactly. Lists have no brackets, and durations use the most readable unit.
public func abbreviated(_ value: Value) -> String {
  switch value {
  case .list(let items): items.isEmpty ? "-" : separated(items.map(abbreviated))
  case .table(let rows):
    rows.isEmpty ? "-" : rows.map { $0.map(abbreviated).joined(separator: " ") }.joined(separator: ", ")
  case .time(let time): abbreviated(time)
  case .clock(let entries): "[" + entries.map(String.init).joined(separator: " ") + "]"
  default: value.description
  }
}

extension Delay {
  /// A short form for labels, such as `200 ms`, `20±5 ms`, `10-30 ms` or `exp 10 ms`.
  package var abbreviated: String {
    switch self {
    case .constant(let delay), .jitter(let delay, 0): "\(millisecondsText(delay)) ms"
    case .jitter(let base, let spread): "\(millisecondsText(base))±\(millisecondsText(spread)) ms"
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
}
