#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A date and time in the user's time zone.
///
/// This uses the C library, which works even when the environment names a locale that doesn't exist.
package struct LocalTime {
  private let fields: tm
  /// The local date as a number of days since January 1, 1970. It's 0 for any earlier date.
  package let dayNumber: Int

  package init(_ date: Date) {
    var seconds = time_t(date.timeIntervalSince1970)
    var fields = tm()
    localtime_r(&seconds, &fields)
    self.fields = fields
    dayNumber = max(0, (seconds + fields.tm_gmtoff) / 86_400)
  }

  /// Creates the time at midnight on the day with this `dayNumber`.
  package init(dayNumber: Int) {
    var seconds = time_t(dayNumber * 86_400)
    var fields = tm()
    gmtime_r(&seconds, &fields)
    self.fields = fields
    self.dayNumber = dayNumber
  }

  /// The date, such as `2026-11-23`.
  package var dateText: String {
    "\(fields.tm_year + 1900)-\(Self.twoDigits(fields.tm_mon + 1))-\(Self.twoDigits(fields.tm_mday))"
  }

  /// The hour, from `00` to `23`.
  package var hour: String { Self.twoDigits(fields.tm_hour) }
  /// The minute, as two digits.
  package var minute: String { Self.twoDigits(fields.tm_min) }
  /// The second, as two digits.
  package var second: String { Self.twoDigits(fields.tm_sec) }

  private static func twoDigits(_ number: Int32) -> String { number < 10 ? "0\(number)" : "\(number)" }
}
