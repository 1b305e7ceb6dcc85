/// Parsing the arguments of fault commands.
extension CommandText {
  /// Parses the arguments of a fault command. A group expands to one fault per node
  /// or link.
  func faults(_ command: Command.Kind, _ reader: inout TokenReader) throws(Diagnostic) -> [Fault] {
    switch command {
    case .partition: return [try partition(&reader)]
    case .isolate: return [try isolation(&reader)]
    case .cut, .restore:
      let links = try links(&reader)
      var kind: String?
      if reader.take(word: "kind") {
        reader.offer(words: schema?.allMessageKinds ?? [])
        kind = try messageKind(&reader)
      }
      try reader.expectEnd(or: kind == nil ? ["kind"] : [])
      return links.map { command == .cut ? .cut($0, kind: kind) : .restore($0, kind: kind) }
    case .clog:
      let links = try links(&reader)
      try reader.expect(word: "for")
      let duration = try reader.time("a time such as 3s")
      try reader.expectEnd()
      return links.map { .clog($0, for: duration) }
    case .link:
      let links = try links(&reader)
      let change = try linkChange(&reader)
      return links.map { .link($0, change) }
    case .heal:
      try reader.expectEnd()
      return [.heal]
    case .drop, .duplicate, .hold, .release, .deliver, .corrupt:
      return try messageFaults(command, &reader)
    default:
      return try nodeFaults(command, &reader)
    }
  }

  private func messageFaults(_ command: Command.Kind, _ reader: inout TokenReader) throws(Diagnostic)
    -> [Fault]
  {
    let start = reader.peek
    let messages = try messages(&reader)
    if command == .corrupt, let schema, !schema.modelsCorruption, let message = messages.first {
      throw diagnostic(.corruptionUnsupported(message, system: schema.description.name), at: start, reader)
    }
    try reader.expectEnd(or: messages.first?.copy == nil ? ["copy"] : [])
    return messages.map { message in
      switch command {
      case .drop: .drop(message)
      case .duplicate: .duplicate(message)
      case .hold: .hold(message)
      case .release: .release(message)
      case .corrupt: .corrupt(message)
      default: .deliver(message)
      }
    }
  }

  private func nodeFaults(_ command: Command.Kind, _ reader: inout TokenReader) throws(Diagnostic) -> [Fault]
  {
    let nodes = try nodes(&reader)
    switch command {
    case .crash:
      let kinds = CrashKind.allCases.filter { $0 != .plain }.map(\.rawValue)
      let token = reader.peek
      reader.offer(words: kinds.filter { $0 != CrashKind.torn.rawValue || schema?.modelsTornWrites != false })
      let word = reader.isAtEnd ? nil : reader.take(anyOf: kinds)
      let kind = word.flatMap(CrashKind.init) ?? .plain
      if kind == .torn, let schema, !schema.modelsTornWrites, let node = nodes.first {
        throw diagnostic(.tornWritesUnsupported(node, system: schema.description.name), at: token, reader)
      }
      try reader.expectEnd(or: kind == .plain ? kinds : [])
      return nodes.map { .crash($0, kind) }
    case .restart:
      try reader.expectEnd()
      return nodes.map { .restart($0) }
    case .thaw:
      try reader.expectEnd()
      return nodes.map { .thaw($0) }
    case .freeze:
      let duration = reader.take(word: "for") ? try reader.time("a time such as 3s") : nil
      try reader.expectEnd(or: duration == nil ? ["for"] : [])
      return nodes.map { .freeze($0, for: duration) }
    case .slow:
      reader.offer(words: ["10", "1"])
      let times = try reader.integer("how many times slower,", in: 1...10_000)
      try reader.expectEnd()
      return nodes.map { .slow($0, times: times) }
    case .fire:
      let isNumbered = reader.peek?.text.contains("#") == true
      reader.splitAtNumberSign()
      let timer = try timer(&reader)
      let number = isNumbered ? try reader.integer("the number of the timer", in: 1...65_536) : 1
      try reader.expectEnd()
      return nodes.map { .fire($0, timer: timer, number: number) }
    default:
      let (jump, drift) = try clockChange(&reader)
      return nodes.map { .clock($0, jump: jump, driftPPM: drift) }
    }
  }

  /// Reports a fault that the system doesn't support as a parse error, so it's caught before the command
  /// runs.
  private func diagnostic(_ error: CommandError, at token: Token?, _ reader: TokenReader) -> Diagnostic {
    reader.diagnostic(error.message(in: roster), at: token)
  }

  private func timer(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    let timers = schema?.timers ?? []
    let expected = timers.isEmpty ? "a timer" : "a timer (\(truncatedList(timers)))"
    reader.offer(words: timers)
    let token = try reader.name(expected, suggesting: timers)
    guard schema == nil || timers.contains(token.text) else {
      throw reader.unexpected(
        timers.isEmpty ? "no timer: the system has none" : expected, at: token, suggesting: timers)
    }
    return token.text
  }

  /// Parses a clock change, such as `+400ms`, `-2s drift 50ppm` or `drift -50ppm`.
  private func clockChange(
    _ reader: inout TokenReader
  ) throws(Diagnostic) -> (jump: Duration?, driftPPM: Int?) {
    var jump: Duration?
    reader.offer(words: ["+400ms", "-400ms"])
    reader.joinUnit()
    if let token = reader.peek, token.kind == .unquoted, reader.peek(anyOf: ["drift"]) == nil {
      let expected = "a signed jump such as +400ms, or drift"
      guard let sign = token.text.first, sign == "+" || sign == "-" else {
        throw reader.unexpected(expected, suggesting: ["drift"])
      }
      _ = reader.take()
      let magnitude = try reader.time(token.text.dropFirst(), of: token, expected)
      jump = sign == "-" ? .zero - magnitude : magnitude
    }
    guard reader.take(word: "drift") else {
      if jump == nil { throw reader.unexpected("a signed jump such as +400ms, or drift") }
      try reader.expectEnd(or: ["drift"])
      return (jump, nil)
    }
    let expected = "a rate from -900000ppm to 900000ppm such as 50ppm"
    reader.offer(words: ["50ppm", "-50ppm"])
    reader.joinUnit()
    let token = try reader.unquotedToken(expected)
    let isNegative = token.text.first == "-"
    let digits = isNegative || token.text.first == "+" ? token.text.dropFirst() : token.text[...]
    guard reader.spelling(of: String(digits.suffix(3)), among: ["ppm"]) != nil else {
      throw reader.unexpected(expected, at: token)
    }
    let rate = try reader.integer(digits.dropLast(3), of: token, expected, in: 0...900_000)
    try reader.expectEnd()
    return (jump, isNegative ? -rate : rate)
  }

  /// Parses one or more link settings, such as `200ms jitter 5ms loss 1% dup 1% reorder 5%` or
  /// `uniform 5ms 15ms`.
  private func linkChange(_ reader: inout TokenReader) throws(Diagnostic) -> LinkChange {
    var change = LinkChange()
    let rateNames = ["loss", "dup", "reorder"]
    reader.offer(words: ["uniform"] + CommandText.unboundedDistributions)
    if !reader.isAtEnd, reader.peek(anyOf: rateNames) == nil { change.delay = try delay(&reader) }
    var unusedRateNames = rateNames
    while let name = reader.take(anyOf: unusedRateNames) {
      unusedRateNames.removeAll { $0 == name }
      let ppm = try reader.percent()
      switch name {
      case "loss": change.lossPPM = ppm
      case "dup": change.duplicatePPM = ppm
      default: change.reorderPPM = ppm
      }
    }
    guard change != LinkChange() else {
      throw reader.unexpected("a delay such as 20ms, or loss, dup or reorder")
    }
    try reader.expectEnd(or: unusedRateNames)
    return change
  }

  private func delay(_ reader: inout TokenReader) throws(Diagnostic) -> Delay {
    if let name = reader.take(anyOf: CommandText.unboundedDistributions) {
      return try unboundedDelay(name, &reader)
    }
    if reader.take(word: "uniform") {
      let low = try reader.time("the smallest delay such as 5ms").inMicroseconds
      let token = reader.peek
      let high = try reader.time("the largest delay such as 15ms").inMicroseconds
      guard low <= high else {
        let found = quotedForMessage(token?.text ?? "")
        throw reader.diagnostic("expected the larger delay second, found \(found)", at: token)
      }
      return .uniform(low, high)
    }
    let names = ["uniform"] + CommandText.unboundedDistributions + ["loss", "dup"]
    let expected = "a delay such as 20ms, or \(names.joined(separator: ", ")) or reorder"
    if let token = reader.peek, token.kind == .unquoted, isName(token.text) {
      throw reader.unexpected(expected, suggesting: names + ["reorder"])
    }
    let base = try reader.time(expected).inMicroseconds
    guard reader.take(word: "jitter") else { return .constant(base) }
    return .jitter(base: base, spread: try reader.time("a jitter such as 5ms").inMicroseconds)
  }

  /// The names of the delay distributions that have no upper bound.
  static let unboundedDistributions = ["exponential", "lognormal", "pareto"]

  /// The keywords that can follow a link in a command.
  public static let linkWords =
    ["kind", "for", "jitter", "uniform"] + unboundedDistributions + [
      "sigma", "alpha", "loss", "dup", "reorder",
    ]

  /// Parses the parameters of an unbounded distribution: `10ms` for `exponential`, `10ms sigma 0.5` for
  /// `lognormal`, or `1ms alpha 2.5` for `pareto`.
  private func unboundedDelay(_ name: String, _ reader: inout TokenReader) throws(Diagnostic) -> Delay {
    switch name {
    case "exponential": return .exponential(mean: try reader.time("the mean such as 10ms").inMicroseconds)
    case "lognormal":
      let median = try reader.time("the median such as 10ms").inMicroseconds
      try reader.expect(word: "sigma")
      return .logNormal(median: median, sigmaPPM: try reader.millionths("sigma", in: 0...10_000_000))
    default:
      let minimum = try reader.time("the smallest delay such as 1ms").inMicroseconds
      try reader.expect(word: "alpha")
      return .pareto(minimum: minimum, alphaPPM: try reader.millionths("alpha", in: 100_000...100_000_000))
    }
  }
}

// MARK: - Partitions

extension CommandText {
  /// The maximum number of names in a partition. A node on two sides counts twice.
  static let maxPartitionNames = 2_000

  /// Parses a partition, such as `n1 west | n2 n3 east`.
  ///
  /// The keyword `rest` expands to all unlisted nodes. An unlisted client joins its nearest node's side.
  private func partition(_ reader: inout TokenReader) throws(Diagnostic) -> Fault {
    var sides: [[NodeID]] = [[]]
    var rest: (side: Int, token: Token)?
    var nameCount = 0
    while let token = reader.peek {
      if reader.takePipe() {
        guard sides[sides.count - 1] != [] || rest?.side == sides.count - 1 else {
          throw reader.unexpected("a node on this side", at: token)
        }
        sides.append([])
      } else if !isExactName(token), reader.take(word: "rest") {
        if rest != nil { throw reader.diagnostic("\"rest\" appears twice", at: token) }
        rest = (sides.count - 1, token)
      } else {
        let members = try nodes(&reader)
        for id in members where !sides[sides.count - 1].contains(id) { sides[sides.count - 1].append(id) }
        nameCount += members.count
        guard nameCount <= CommandText.maxPartitionNames else {
          throw reader.diagnostic(
            "a partition can list up to \(CommandText.maxPartitionNames) names", at: token)
        }
      }
    }
    let listedIDs = Set(sides.joined())
    let unlistedNames = endpointNames.enumerated().filter { !listedIDs.contains(NodeID($0.offset)) }
    reader.offer(words: unlistedNames.map(\.element))
    reader.offer(words: ["|", "rest"])
    guard sides.count >= 2 else { throw reader.unexpected("| and another side") }
    guard sides[sides.count - 1] != [] || rest?.side == sides.count - 1 else {
      throw reader.unexpected("a node on this side")
    }
    sides = try addingUnlistedEndpoints(sides, rest: rest, reader)
    // Every side but the last is shown as cut off, which should never be said of the rest.
    if let rest { sides.append(sides.remove(at: rest.side)) }
    return .partition(sides)
  }

  private func isExactName(_ token: Token) -> Bool {
    id(named: token.text) != nil || roster.groups.contains { $0.name == token.text }
  }

  /// Parses the nodes, clients and groups to isolate. They're isolated together, not from each other.
  private func isolation(_ reader: inout TokenReader) throws(Diagnostic) -> Fault {
    let token = reader.peek
    var targets: [NodeID] = []
    repeat {
      for id in try nodes(&reader) where !targets.contains(id) { targets.append(id) }
    } while reader.peek != nil
    guard !targets.isEmpty else { throw reader.diagnostic("this group has no members to isolate", at: token) }
    guard roster.nodes.indices.contains(where: { !targets.contains(NodeID($0)) }) else {
      throw reader.diagnostic("there is no other node to isolate this one from", at: token)
    }
    return .isolate(targets)
  }

  /// Adds the unlisted endpoints to a partition. Nodes go to the side that contains the keyword `rest`, and
  /// each client joins its nearest node.
  private func addingUnlistedEndpoints(
    _ listedSides: [[NodeID]], rest: (side: Int, token: Token)?, _ reader: TokenReader
  ) throws(Diagnostic) -> [[NodeID]] {
    var sides = listedSides
    var isListed = Array(repeating: false, count: endpointNames.count)
    for id in listedSides.joined() { isListed[id.index] = true }
    let unlistedNodes = roster.nodes.indices.filter { !isListed[$0] }
    if let rest {
      sides[rest.side] += unlistedNodes.map(NodeID.init)
      if sides[rest.side].isEmpty {
        throw reader.diagnostic("\"rest\" is empty here: every node is already listed", at: rest.token)
      }
    } else if let first = unlistedNodes.first, schema?.isExternal != true {
      // An external system's services belong to no side. Only the engine knows which nodes those are, so it
      // does this check instead.
      let hint = "add it, or use rest for all the remaining nodes"
      throw reader.diagnostic("\(endpointNames[first]) isn't on any side; \(hint)", at: nil)
    }
    for (offset, client) in roster.clients.enumerated() where !isListed[roster.nodes.count + offset] {
      guard let nearestNode = id(named: client.nearestNode) else { continue }
      for side in sides.indices where sides[side].contains(nearestNode) {
        sides[side].append(NodeID(roster.nodes.count + offset))
      }
    }
    guard sides.reduce(0, { $0 + $1.count }) <= CommandText.maxPartitionNames else {
      let found = "this one has more, counting its clients"
      throw reader.diagnostic(
        "a partition can list up to \(CommandText.maxPartitionNames) names; \(found)", at: nil)
    }
    return sides
  }
}
