/// Printing commands and their parts.
extension CommandText {
  /// Returns the command as one line of text that `parse` accepts.
  public func print(_ command: Command) -> String {
    let arguments = arguments(of: command)
    return arguments.isEmpty ? command.name : "\(command.name) \(arguments)"
  }

  /// Returns everything that follows the command's name.
  func arguments(of command: Command) -> String {
    switch command {
    case .fault(let fault): arguments(of: fault)
    case .call(let id, let words): ([print(id)] + words.map(print)).joined(separator: " ")
    case .set(let parameter, let value): "\(parameter) \(print(value))"
    }
  }

  public func print(_ name: MessageName) -> String {
    let copy = name.copy.map { " copy \($0)" } ?? ""
    return "\(print(name.from))>\(print(name.to)) \(name.kindAndNumber)\(copy)"
  }

  public func print(_ id: NodeID) -> String {
    endpointNames.indices.contains(id.index) ? endpointNames[id.index] : "node\(id.index)"
  }

  public func print(_ links: LinkSet) -> String {
    switch links {
    case .one(let from, let to): "\(print(from))>\(print(to))"
    case .both(let a, let b): "\(print(a))-\(print(b))"
    case .all: "all"
    }
  }

  /// Returns a request word, in quotes if it was originally quoted or wouldn't parse without them.
  public func print(_ word: Word) -> String {
    word.isQuoted || !Self.canOmitQuotes(around: word.text) ? quotedText(word.text) : word.text
  }

  fileprivate static func canOmitQuotes(around text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy(isAllowedUnquoted)
  }

  /// Returns whether a byte is valid in an unquoted word: printable ASCII except space, `"`, `#` and `|`.
  private static func isAllowedUnquoted(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "!")...UInt8(ascii: "~")).contains(byte) && byte != UInt8(ascii: "\"")
      && byte != UInt8(ascii: "#") && byte != UInt8(ascii: "|")
  }

  /// Returns a value in a form that `set` parses back to the same type. A floating-point number keeps its
  /// decimal point, and a string is quoted unless it's a plain name.
  public func print(_ value: Value) -> String {
    switch value {
    case .text(let text):
      isName(text, dashes: true) && text != "on" && text != "off" ? text : quotedText(text)
    case .number(let number): decimalText(number)
    default: value.description
    }
  }

  private func arguments(of fault: Fault) -> String {
    switch fault {
    case .crash(let id, let kind): print(id) + (kind == .plain ? "" : " \(kind.rawValue)")
    case .restart(let id), .thaw(let id): print(id)
    case .freeze(let id, let duration): print(id) + (duration.map { " for \($0.text)" } ?? "")
    case .slow(let id, let times): "\(print(id)) \(times)"
    case .fire(let id, let timer, let number): "\(print(id)) \(numberedTimer(timer, number))"
    case .partition(let sides): sides.map { $0.map(print).joined(separator: " ") }.joined(separator: " | ")
    case .isolate(let ids): ids.map(print).joined(separator: " ")
    case .cut(let links, let kind), .restore(let links, let kind): print(links) + kindText(kind)
    case .clog(let links, let duration): "\(print(links)) for \(duration.text)"
    case .heal: ""
    case .link(let links, let change): print(links) + print(change)
    case .drop(let message), .duplicate(let message), .hold(let message), .release(let message),
      .deliver(let message), .corrupt(let message):
      print(message)
    case .clock(let id, let jump, let drift): print(id) + clockText(jump, drift)
    }
  }

  private func kindText(_ kind: String?) -> String { kind.map { " kind \($0)" } ?? "" }

  private func clockText(_ jump: Duration?, _ driftPPM: Int?) -> String {
    var text = ""
    if let jump { text += jump < .zero ? " -\((.zero - jump).text)" : " +\(jump.text)" }
    if let driftPPM { text += " drift \(driftPPM)ppm" }
    return text
  }

  private func print(_ change: LinkChange) -> String {
    let delay = change.delay.map { " " + delayText($0) } ?? ""
    let loss = change.lossPPM.map { " loss \(percentText(ppm: $0))" } ?? ""
    let duplication = change.duplicatePPM.map { " dup \(percentText(ppm: $0))" } ?? ""
    let reordering = change.reorderPPM.map { " reorder \(percentText(ppm: $0))" } ?? ""
    return delay + loss + duplication + reordering
  }
}

extension Command {
  /// The command with quotes around each word that needs them in a typed line.
  ///
  /// A recording can have a bare `'book'`, whose quotes are part of the value. It stays bare there, since the
  /// run's digest covers its text.
  public var quotedForTyping: Command {
    guard case .call(let id, let words) = self else { return self }
    let quoted = words.map { word in
      let needsQuotes =
        word.text.utf8.first == UInt8(ascii: "'") || !CommandText.canOmitQuotes(around: word.text)
      return Word(word.text, quoted: word.isQuoted || needsQuotes)
    }
    return .call(id, quoted)
  }
}

/// Formats a delay in the syntax of the `link` command, such as `20ms jitter 5ms`.
public func delayText(_ delay: Delay) -> String {
  func time(_ microseconds: Int64) -> String { Duration.microseconds(microseconds).text }
  return switch delay {
  case .constant(let value): time(value)
  case .jitter(let base, let spread): "\(time(base)) jitter \(time(spread))"
  case .uniform(let low, let high): "uniform \(time(low)) \(time(high))"
  case .exponential(let mean): "exponential \(time(mean))"
  case .logNormal(let median, let sigma): "lognormal \(time(median)) sigma \(decimalText(ppm: sigma))"
  case .pareto(let minimum, let alpha): "pareto \(time(minimum)) alpha \(decimalText(ppm: alpha))"
  }
}

/// Formats a number of millionths as an exact decimal, such as `0.5`, `2` or `0.000001`.
public func decimalText(ppm: Int) -> String { fixedPointText(ppm, scale: 1_000_000) }

/// Formats a number with a decimal point and no exponent, such as `0.5`, `2.0` or `0.000001`. The result
/// parses back to the same value.
func decimalText(_ number: Double) -> String {
  let text = number.description
  guard let eIndex = text.firstIndex(of: "e"), let exponent = Int(text[text.index(after: eIndex)...]) else {
    return text
  }
  let sign = text.hasPrefix("-") ? "-" : ""
  let mantissa = text[..<eIndex].drop { $0 == "-" }
  let digits = mantissa.filter { $0 != "." }
  let integerDigitCount = mantissa.prefix { $0 != "." }.count
  let point = integerDigitCount + exponent
  if point <= 0 { return "\(sign)0.\(String(repeating: "0", count: -point))\(digits)" }
  let integerPart = digits.prefix(point) + String(repeating: "0", count: max(0, point - digits.count))
  let fractionPart = digits.dropFirst(point)
  return "\(sign)\(integerPart).\(fractionPart.isEmpty ? "0" : String(fractionPart))"
}

/// Names a timer as `fire` does: `timeout` for the oldest with that name, and `timeout#2` for the next.
func numberedTimer(_ name: String, _ number: Int) -> String { number == 1 ? name : "\(name)#\(number)" }
