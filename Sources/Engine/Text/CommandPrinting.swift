extension Command {
  /// The first word of the command's line.
  public var name: String {
    switch self {
    case .fault(let fault): fault.name
    case .call: "op"
    case .set: "set"
    }
  }
}

extension Fault {
  fileprivate var name: String {
    switch self {
    case .crash: "crash"
    case .restart: "restart"
    case .freeze: "freeze"
    case .thaw: "thaw"
    case .slow: "slow"
    case .fire: "fire"
    case .partition: "partition"
    case .isolate: "isolate"
    case .cut: "cut"
    case .mend: "restore"
    case .clog: "clog"
    case .heal: "heal"
    case .link: "link"
    case .drop: "drop"
    case .duplicate: "duplicate"
    case .hold: "hold"
    case .release: "release"
    case .deliver: "deliver"
    case .corrupt: "corrupt"
    case .clock: "clock"
    }
  }
}

/// Writes commands, one line of text each.
extension CommandText {
  public func print(_ command: Command) -> String {
    let arguments = arguments(of: command)
    return arguments.isEmpty ? command.name : "\(command.name) \(arguments)"
  }

  /// The line without the name of the command.
  func arguments(of command: Command) -> String {
    switch command {
    case .fault(let fault): arguments(of: fault)
    case .call(let id, let words): ([print(id)] + words.map(print)).joined(separator: " ")
    case .set(let parameter, let value): "\(parameter) \(print(value))"
    }
  }

  public func print(_ name: MessageName) -> String {
    let copy = name.copy.map { " copy \($0)" } ?? ""
    return "\(print(name.from))>\(print(name.to)) \(name.numbered)\(copy)"
  }

  public func print(_ id: NodeID) -> String {
    names.indices.contains(id.index) ? names[id.index] : "node\(id.index)"
  }

  public func print(_ links: LinkSet) -> String {
    switch links {
    case .one(let from, let to): "\(print(from))>\(print(to))"
    case .both(let a, let b): "\(print(a))-\(print(b))"
    case .all: "all"
    }
  }

  /// A word of a request. It gets quotes if it had some, or if it cannot be read without them.
  public func print(_ word: Word) -> String {
    let isBare = !word.text.isEmpty && word.text.utf8.allSatisfy(CommandText.standsBare)
    return word.isQuoted || !isBare ? quotedText(word.text) : word.text
  }
  /// Whether a byte may be in a word without quotes: printable ASCII except `"`, `#` and `|`.
  private static func standsBare(_ byte: UInt8) -> Bool {
    (0x21...0x7E).contains(byte) && byte != 0x22 && byte != 0x23 && byte != 0x7C
  }

  /// A value in the form that `set` reads back. A number keeps its decimal point, and a text that is not a
  /// name gets quotes.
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
    case .freeze(let id, let length): print(id) + (length.map { " for \($0.text)" } ?? "")
    case .slow(let id, let times): "\(print(id)) \(times)"
    case .fire(let id, let timer): "\(print(id)) \(timer)"
    case .partition(let sides): sides.map { $0.map(print).joined(separator: " ") }.joined(separator: " | ")
    case .isolate(let ids): ids.map(print).joined(separator: " ")
    case .cut(let links, let kind), .mend(let links, let kind): print(links) + kindText(kind)
    case .clog(let links, let length): "\(print(links)) for \(length.text)"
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
    let size = jump.map { $0 < .zero ? " -\((.zero - $0).text)" : " +\($0.text)" } ?? ""
    return size + (driftPPM.map { " drift \($0)ppm" } ?? "")
  }

  private func print(_ change: LinkChange) -> String {
    let delay = change.delay.map { " " + delayText($0) } ?? ""
    let loss = change.lossPPM.map { " loss \(percentText(ppm: $0))" } ?? ""
    let copies = change.duplicatePPM.map { " dup \(percentText(ppm: $0))" } ?? ""
    let order = change.reorderPPM.map { " reorder \(percentText(ppm: $0))" } ?? ""
    return delay + loss + copies + order
  }
}

/// A delay as the command `link` writes it: `20ms jitter 5ms`.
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

/// Millionths as an exact decimal number: `0.5`, `2`, `0.000001`.
public func decimalText(ppm: Int) -> String {
  let (whole, rest) = ppm.quotientAndRemainder(dividingBy: 1_000_000)
  guard rest != 0 else { return String(whole) }
  var decimals = String(rest + 1_000_000).dropFirst()
  while decimals.hasSuffix("0") { decimals.removeLast() }
  return "\(whole).\(decimals)"
}

/// A number with a decimal point and without an exponent. Reading it gives the same number: `0.5`, `2.0`,
/// `0.000001`.
func decimalText(_ number: Double) -> String {
  let text = number.description
  guard let mark = text.firstIndex(of: "e"), let exponent = Int(text[text.index(after: mark)...]) else {
    return text
  }
  let sign = text.hasPrefix("-") ? "-" : ""
  let mantissa = text[..<mark].drop { $0 == "-" }
  let digits = mantissa.filter { $0 != "." }
  let point = (mantissa.firstIndex(of: ".").map { mantissa[..<$0].count } ?? mantissa.count) + exponent
  if point <= 0 { return "\(sign)0.\(String(repeating: "0", count: -point))\(digits)" }
  let whole = digits.prefix(point) + String(repeating: "0", count: max(0, point - digits.count))
  let rest = digits.dropFirst(point)
  return "\(sign)\(whole).\(rest.isEmpty ? "0" : String(rest))"
}
