/// The time units and their lengths in microseconds, shortest first. We write only the first name of each.
private let timeUnits: [(names: [String], microseconds: UInt64)] = [
  (["us", "µs", "μs", "usec", "usecs", "microsecond", "microseconds"], 1),
  (["ms", "msec", "msecs", "millis", "millisecond", "milliseconds"], 1_000),
  (["s", "sec", "secs", "second", "seconds"], 1_000_000),
  (["m", "min", "mins", "minute", "minutes"], 60_000_000),
  (["h", "hr", "hrs", "hour", "hours"], 3_600_000_000),
  (["d", "day", "days"], 86_400_000_000),
]

/// Returns the name that we write for a unit of time, such as `s` for `Seconds`, or nil if it isn't one.
public func timeUnit(spelled word: String) -> String? {
  timeUnits.first { $0.names.contains(where: word.spells) }?.names[0]
}

/// Returns the microseconds in a time such as `250ms`, `.5s`, `2seconds`, `1m30s` or `01:30.000`, or nil if
/// it has no known unit.
func microseconds(inTyped text: Substring) throws(QuantityError) -> UInt64? {
  if text.first != ".", !text.utf8.contains(UInt8(ascii: ":")),
    let length = try microseconds(inCanonical: text)
  {
    return length
  }
  var rest = text.first == "." ? "0" + text : text
  if rest.last == "," || rest.last == ":" { rest.removeLast() }
  let fields = rest.split(separator: ":", omittingEmptySubsequences: false)
  if fields.count > 1 {
    guard fields.count <= 3,
      fields.dropFirst().allSatisfy({ $0.prefix { $0 != "." }.count == 2 && $0 < "6" }),
      fields.dropLast().allSatisfy({ !$0.contains(".") }), fields.joined().allSatisfy({ !$0.isLetter })
    else { throw .malformed }
    rest = zip(fields, ["h", "m", "s"].suffix(fields.count)).map { String($0) + $1 }.joined()[...]
  }
  var total: UInt64 = 0
  var previousUnit = UInt64.max
  repeat {
    let number = try NumberLiteral(rest)
    let name = String(number.unit.prefix(while: \.isLetter))
    guard let unit = timeUnits.first(where: { $0.names.contains(where: name.spells) })?.microseconds,
      unit < previousUnit
    else { return nil }
    total += try number.scaled(by: unit, limit: UInt64(Duration.maxParsable.inMicroseconds) - total)
    previousUnit = unit
    rest = number.unit.dropFirst(name.count)
  } while rest.first?.isNumber == true
  return rest.isEmpty ? total : nil
}

/// Returns the microseconds in a time as we write it, such as `250ms`, or nil if it's written another way.
func microseconds(inCanonical text: Substring) throws(QuantityError) -> UInt64? {
  let number = try NumberLiteral(text)
  guard let unit = timeUnits.first(where: { $0.names[0] == number.unit }) else { return nil }
  return try number.scaled(by: unit.microseconds, limit: UInt64(Duration.maxParsable.inMicroseconds))
}
