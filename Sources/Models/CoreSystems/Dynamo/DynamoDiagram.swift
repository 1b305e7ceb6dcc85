import Engine
import Figures
import TextLayout

extension Dynamo: MultiPicture {
  enum PictureOption: String, CaseIterable {
    /// Leaves out the headline about hinted handoff.
    case noHints = "no-hints"
  }

  static func diagram(of run: Simulation<Self>, as picture: OnlyPicture, options: [PictureOption]) -> Diagram
  {
    guard let cart = FollowedCart(run) else { return Diagram() }
    let headlines = options.contains(.noHints) ? Array(cart.headlines.prefix(1)) : cart.headlines
    return Diagram(
      headlines: headlines, cart.figure, messages: cart.adding(to: MessageCaptions(caption: caption)))
  }

  @Sendable private static func caption(for view: MessageSnapshot) -> Caption? {
    switch message(in: view) {
    case .get, .put: Caption(view.label)
    case .stored: "ack"
    case .getReply: "versions"
    case nil: nil
    }
  }
}

/// The one cart that the diagram follows, on every node.
private struct FollowedCart {
  /// How far back to look for each client's last request.
  private static let recentOperationCount = 30

  /// Where the key is drawn. The nodes follow it in preference order, without their other virtual nodes.
  private static let keyPosition = 0.7

  /// The most columns that a node's carts can take, and still come before their vectors.
  private static let maxShortCartsWidth: Int = 12

  @Boxed private var run: Simulation<Dynamo>
  private let key: String
  private let preferenceList: [NodeID]

  /// The versions that nothing on any node has superseded.
  private let siblings: [Dynamo.Version]

  private let disks: [Dynamo.Server.Disk?]
  private let chips: WriteChips

  init?(_ run: Simulation<Dynamo>) {
    guard let server = run.latestProcess(at: NodeID(0)) else { return nil }
    self.run = run
    disks = run.replicas.map(\.disk)
    let key = run.followedKey
    self.key = key
    preferenceList = server.ring.nodes(after: key)
    siblings = disks.flatMap { $0?.versions(of: key) ?? [] }.withoutSuperseded
    chips = WriteChips(run, holdings: [], keys: [key]) { Self.isRemoval($0) ? "−\($1)" : $1 }
  }

  private static func isRemoval(_ operation: Operation) -> Bool {
    if case .remove? = Dynamo.Request(words: operation.words) { true } else { false }
  }

  /// Returns captions in which a message with versions of the cart is the chip of the latest one.
  func adding(to captions: MessageCaptions) -> MessageCaptions {
    let held = disks.map { $0?.versions(of: key) ?? [] }
    return chips.adding(
      to: captions,
      cargo: { [chips, key] view in
        let versions: [Dynamo.Version]
        var isStored = false
        switch Dynamo.message(in: view) {
        case .put(_, let carried, _): (versions, isStored) = (carried, true)
        case .getReply(let carried, _): versions = carried
        default: return nil
        }
        guard let version = versions.max(by: { $0.callNumber < $1.callNumber }), version.key == key else {
          return nil
        }
        return Cargo(
          Self.chip(for: version, among: chips), operation: version.callNumber,
          isAwaited: isStored && !held[view.name.to.index].contains { version.isKnown(to: $0) })
      })
  }

  /// Returns a whole cart, in the hue of the write that made it.
  private static func chip(for version: Dynamo.Version, among chips: WriteChips) -> Chip {
    chips.chip(version.items.isEmpty ? "empty" : text(of: version.items), ofWrite: version.callNumber)
  }

  /// Returns a node's versions side by side. If they don't fit, each shows only what sets it apart.
  private func carts(_ versions: [Dynamo.Version]) -> Card.Line {
    let whole = versions.map { Self.chip(for: $0, among: chips) }
    let differences = versions.map { version in
      let own = version.items.filter { item in !versions.allSatisfy { $0.items.contains(item) } }
      guard versions.count > 1, own.count < version.items.count else {
        return Self.chip(for: version, among: chips)
      }
      return chips.chip("…" + own.joined(separator: "+"), ofWrite: version.callNumber)
    }
    let row = Caption(shortening: [whole, differences])
    let count = versions.count > 1 ? ["\(versions.count) siblings"] : []
    // A layout sets aside room for the last wording. Ending with short carts keeps them whole, even if that
    // leaves no room for their vectors, and a card that's narrower still can use the wordings before.
    let packed = whole.map(\.text).joined()
    let reserved = packed.columns <= Self.maxShortCartsWidth ? [packed] : []
    let caption = Caption(wordings: row.wordings + count + reserved).showing(all: row.chips)
    var line = Card.Line(
      caption.spoken(as: versions.map { Self.text(of: $0.items) }.joined(separator: " | ")))
    line.mayTouchBorders = true
    return line
  }

  private var hints: [(holder: NodeID, home: NodeID)] {
    disks.enumerated().flatMap { index, disk in
      (disk?.handoffs ?? []).filter { $0.isHint && $0.key == key }.map { (NodeID(index), $0.home) }
    }
  }

  /// Whether two siblings share a dot, or a version looks superseded by one whose writer never saw it, but
  /// only another write with its dot.
  private var hasReusedDots: Bool {
    if Set(siblings.map(\.clock.dot)).count < siblings.count { return true }
    return disks.flatMap { $0?.versions(of: key) ?? [] }.contains { version in
      !siblings.contains { $0.lineage.contains(version.callNumber) }
    }
  }

  var headlines: [Headline] {
    let hintCount = hints.count
    let versions = Headline(
      count: siblings.count, "version", "of the cart",
      detail: siblings.count > 1 ? "conflicting siblings" : "",
      state: siblings.count > 1 ? .waiting : .normal)
    return [
      hasReusedDots ? versions.unknown("a node reused its dots") : versions,
      Headline(
        count: hintCount, "hinted handoff", "pending",
        state: hintCount > 0 ? .waiting : .normal),
    ]
  }

  var figure: RingFigure {
    let system = run.system
    let clients = run.roster.ids.filter(run.roster.isClient)
    let spacing = 1 / Double(preferenceList.count)
    let tokens = preferenceList.enumerated().map {
      RingFigure.Token(
        $1, at: (Self.keyPosition + (Double($0) + 0.5) * spacing).truncatingRemainder(dividingBy: 1))
    }
    var figure = RingFigure(
      .hashed(tokens: [], labeled: tokens),
      members: preferenceList.enumerated().map(replica)
        + clients.map { RingFigure.Member(card(ofClient: $0)) },
      inscription: [
        Caption("Hash ring", state: .strong),
        system.homeCount == 1
          ? "the next node stores the key" : "the next \(system.homeCount) nodes store the key",
      ])
    let quorums = "N=\(system.homeCount) R=\(system.r) W=\(system.w)"
    figure.tableTitle = Caption(
      "Preference list for \"\(key)\", \(quorums)", or: "Preference list, \(quorums)", quorums)
    figure.namedKey = (key, Self.keyPosition)
    figure.replicaArc = Self.keyPosition...Self.keyPosition + (Double(system.homeCount) - 0.5) * spacing
    figure.writes = writes
    figure.versionTree = versionTree
    figure.handoffs = hints.map {
      LinkRemark(Caption("hint for \(run.roster.name($1))", or: "hint", state: .waiting), from: $0, to: $1)
    }
    figure.remark = missingQuorum ?? incompleteRead ?? siblingsOrHandoff
    return figure
  }

  /// Where the coordinator of the latest pending write has to send the cart.
  private var writes: [LinkRemark] {
    let pending = run.latestOperations.last { $0.status == .pending && $0.effect != .read && $0.key == key }
    guard let coordinator = pending?.node, run.condition(of: coordinator) == .up else { return [] }
    let standIns = hints.map(\.holder).filter { run.canSend("put", from: coordinator, to: $0) }
    return preferenceList.enumerated()
      .filter { $1 != coordinator && ($0 < run.system.homeCount || standIns.contains($1)) }
      .map { LinkRemark("write", from: coordinator, to: $1) }
  }

  private var versionTree: [Caption] {
    let recent = disks.flatMap { $0?.coordinatedWrites.suffix(8) ?? [] }.filter { $0.key == key }
    return VersionTree(siblings.sorted { $0.callNumber < $1.callNumber }, after: recent).rows { version in
      let chip = Self.chip(for: version, among: chips)
      let stamped = "\(chip.text) \(vector(of: version))"
      let writer = run.roster.name(run.operation(version.callNumber).client)
      return Caption("\(stamped) by \(writer)", or: stamped, chip.text, state: .muted).showing(chip)
    }
  }

  private static func text(of items: [String]) -> String {
    items.isEmpty ? "empty cart" : items.joined(separator: "+")
  }

  private func replica(rank: Int, node: NodeID) -> RingFigure.Member {
    let isHome = rank < run.system.homeCount
    let versions = disks[node.index]?.versions(of: key) ?? []
    let homes = hints.filter { $0.holder == node }.map { run.roster.name($0.home) }.joined(separator: ",")
    var lines: [Card.Line] = []
    if !versions.isEmpty {
      let vectors = versions.map(vector)
      lines.append(carts(versions))
      if !versions.contains(where: siblings.contains) {
        lines.append(Card.Line("stale", state: .muted).asHindsight)
      }
      let text = vectors.joined(separator: " ")
      let caption = Caption(text, or: text.filter { $0 != " " }, state: .muted)
      let words = "\(inflected("version", for: versions.count)) \(vectors.joined(separator: " | "))"
      // A hint takes the vector's place, so that the cart has room.
      lines.append(Card.Line(homes.isEmpty ? caption.spoken(as: words) : Caption.unwritten(words)))
      lines[lines.count - 1].mayTouchBorders = true
    } else if isHome {
      lines.append(Card.Line("no copy", or: "none", state: .muted))
    }
    if !homes.isEmpty {
      lines.insert(
        Card.Line("hint for \(homes)", or: "hint: \(homes)", state: .waiting), at: min(1, lines.count))
    }
    let role =
      isHome
      ? Caption("home node \(rank + 1) on the preference list", or: "home", state: .strong)
      : run.system.usesHandoff
        ? Caption("a fallback node", or: "fallback", state: .muted)
        : Caption("not a home node", or: "not home", state: .muted)
    let card = Card(
      node, lines, state: isHome ? .identity(0) : lines.isEmpty ? .muted : .normal,
      countdown: countdown(of: node))
    return RingFigure.Member(card, role: role)
  }

  /// Returns how much longer a coordinator will wait for the nodes that it has asked.
  private func countdown(of node: NodeID) -> Countdown? {
    guard let quorum = run.latestProcess(at: node)?.oldestQuorum, quorum.responses < quorum.needed else {
      return nil
    }
    return Countdown("timeout", timer: .timeout(quorum.call.number), of: node, in: run)
  }

  /// Returns a version vector such as `{A:1, D:1}`. A write after a gap is set apart, as in `{A:0+2}`.
  private func vector(of version: Dynamo.Version) -> String {
    let history = version.clock.causalHistory
    let counters = run.roster.nodes.enumerated().flatMap { index, name in
      history.counters(of: NodeID(index)).filter { $0.text != "0" }.map {
        "\(name)\($0.epoch.suffix):\($0.text)"
      }
    }
    return "{\(counters.joined(separator: ", "))}"
  }

  /// Returns a card with the client's last request and its outcome.
  private func card(ofClient client: NodeID) -> Card {
    guard let operation = run.lastOperations(Self.recentOperationCount).last(where: { $0.client == client })
    else {
      return Card(client, tag: Caption("client", state: .muted))
    }
    let request = operation.words.map(\.text).filter { $0 != key }.joined(separator: " ")
    var outcome = operation.status.text
    if case .list(let items)? = operation.output {
      outcome = Self.text(of: items.map(\.unquotedText))
    }
    let state: State =
      if operation.isAcknowledged { .good } else if operation.status == .pending { .waiting } else { .bad }
    var line = Caption(
      "\(request) → \(outcome)", or: "\(request): \(outcome)", "\(operation.kind): \(outcome)",
      "\(operation.kind): \(operation.status.text)", operation.status.text, state: state)
    if operation.effect == .write, let chip = chips.chip(for: operation) {
      // A removal's chip has a minus sign.
      let action = Self.isRemoval(operation) ? chip.text : "add \(chip.text)"
      let wordings = ["\(action) → \(outcome)", "\(action) \(outcome)", "\(chip.text) \(outcome)"]
      line = Caption(wordings: wordings + line.wordings.suffix(2), state: state).showing(chip).spoken(
        as: line.text)
    }
    return Card(client, tag: Caption("client", state: .muted), [Card.Line(line)])
  }

  private var missingQuorum: Caption? {
    guard let quorum = run.overdueQuorum else { return nil }
    let name = run.roster.name(quorum.coordinator)
    return Caption(
      "No quorum: \(name) has only \(quorum.tally) it needs", or: "\(name) has no quorum", state: .bad)
  }

  /// Explains a read that lacks an item that was in the cart before it began. Sloppy quorums needn't overlap.
  private var incompleteRead: Caption? {
    guard let read = run.lastOperations(1).last, read.isAcknowledged, case .list(let items)? = read.output,
      case .read(key)? = Dynamo.Request(words: read.words)
    else { return nil }
    let earlier = siblings.filter { version in
      let write = run.operation(version.callNumber)
      return write.isAcknowledged && write.returned ?? run.now < read.invoked
    }
    return earlier.flatMap(\.items).first { !items.contains(.text($0)) }.map { item in
      let brief = "The read missed \(item)"
      return Caption("\(brief): the nodes that answered didn't have it", or: brief, state: .waiting)
    }
  }

  private var siblingsOrHandoff: Caption? {
    if siblings.count > 1 {
      let brief = "\(siblings.count) concurrent versions"
      let cause = siblings.contains(where: \.omitsContext) ? "Writes without a context" : "Concurrent writes"
      return Caption("\(cause) left siblings, until a write merges them", or: brief, state: .waiting)
    }
    return hints.first.map {
      let brief = "\(run.roster.name($0)) stands in for \(run.roster.name($1))"
      return Caption("Sloppy quorum: \(brief) until it can hand off the cart", or: brief, state: .waiting)
    }
  }
}
