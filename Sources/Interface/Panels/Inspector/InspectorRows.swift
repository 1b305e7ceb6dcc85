import Engine
import Sessions
import Stage
import TUI

/// One entry in the inspector, such as a heading, a name and value, or a sentence. It may wrap.
struct InspectorRow {
  enum Body {
    case heading(String)
    /// A name and its value.
    case pair(String, String, Style = .plain)
    /// A name, a progress bar filled to a fraction from 0 to 1, and the text after the bar.
    case bar(String, Double, String)
    /// One row of a table, indented under the table's name.
    case item(String)
    case paragraph(String, Style)
    case blank
  }

  var body: Body

  init(_ body: Body) {
    self.body = body
  }

  /// Whether the cursor can land on the row.
  var isSelectable: Bool {
    switch body {
    case .pair, .bar, .item, .paragraph: true
    case .heading, .blank: false
    }
  }

  /// The row as plain text, or nil for a heading or a blank row.
  var plainText: String? {
    switch body {
    case .pair(let name, let value, _): name.isEmpty || value.isEmpty ? name + value : "\(name): \(value)"
    case .bar(let name, _, let suffix): "\(name): \(suffix)"
    case .item(let text), .paragraph(let text, _): text
    case .heading, .blank: nil
    }
  }

  /// Returns a section heading, preceded by a blank row.
  static func heading(_ text: String) -> [InspectorRow] { [.init(.blank), .init(.heading(text))] }
}

/// The information about a node that the inspector needs and a `Scene` doesn't have.
struct InspectorDetails: Sendable {
  /// Reads the node's disk. This is slow, so it's only called if the result will be visible.
  var disk: @Sendable () -> [Field] = { [] }
  /// The node's beliefs about the cluster, compared with reality.
  var beliefs: [BeliefCheck] = []

  init() {}

  /// - Parameter scene: The scene that was built from `world`.
  init(_ world: any WorldView, _ scene: Scene, _ selection: Selection?) {
    guard case .node(let id) = selection else { return }
    disk = { world.disk(of: id) }
    // There's no reality to compare with in a node's view.
    if world.audience == .everyone { beliefs = BeliefCheck.all(of: id, in: scene, world.schema.nodeFields) }
  }
}

/// One of a node's beliefs, such as who the leader is, compared with reality.
struct BeliefCheck: Equatable, Sendable {
  let field: String
  let summary: String
  let isTrue: Bool

  /// Checks each of a node's fields that the schema marks as a belief. A crashed node has no beliefs.
  static func all(of id: NodeID, in scene: Scene, _ fields: [FieldSchema]) -> [BeliefCheck] {
    guard let node = scene.node(id), node.condition != .down, let inspection = node.inspection else {
      return []
    }
    let term: String? = fields.first { $0.belief == .latest }?.name
    return fields.compactMap { field in
      guard let belief = field.belief, let value = inspection[field.name] else { return nil }
      switch belief {
      case .role(let role): return check(field.name, role, value, scene, term: term)
      case .latest: return check(field.name, latest: value, scene)
      }
    }
  }

  /// Checks the belief that the node named by `value` has the given role.
  ///
  /// - Parameter term: The field that says which of two nodes in that role has replaced the other.
  private static func check(_ field: String, _ role: String, _ value: Value, _ scene: Scene, term: String?)
    -> BeliefCheck?
  {
    guard case .text(let name) = value, let other = scene.roster.id(named: name),
      let node = scene.node(other)
    else { return nil }
    let correction: String?
    switch (node.condition, node.inspection?["role"]) {
    case (.up, .text(role)?): correction = rivalry(of: other, as: role, scene, term: term)
    case (.up, let actualRole?): correction = "\(name) is \(actualRole)"
    case (let condition, _): correction = "\(name) is \(condition.rawValue)"
    }
    let belief = "believes \(name) is \(role)"
    guard let correction else { return BeliefCheck(field: field, summary: "\(belief): true", isTrue: true) }
    return BeliefCheck(field: field, summary: "\(belief); actually, \(correction)", isTrue: false)
  }

  /// Returns a clause that names another node with a claim to the role that's at least as good, if there is
  /// one. A leader that has been replaced still has the role in its own eyes.
  private static func rivalry(of id: NodeID, as role: String, _ scene: Scene, term: String?) -> String? {
    func number(of node: NodeSnapshot?) -> Int {
      if let term, case .int(let number)? = node?.inspection?[term] { number } else { 0 }
    }
    let own: Int = number(of: scene.node(id))
    let label: String = term.map { scene.labels[.field($0)] } ?? ""
    let others: [NodeSnapshot] = scene.nodes.filter { $0.id != id && $0.condition != .down }
    let rivals: [NodeSnapshot] = others.filter { $0.inspection?["role"] == .text(role) }
    if let rival = rivals.max(by: { number(of: $0) < number(of: $1) }), number(of: rival) >= own {
      return "\(rival.name) is \(role) "
        + (number(of: rival) > own ? "in \(label) \(number(of: rival))" : "too")
    }
    // Its successor may have crashed since. A few nodes can also run up their terms without electing anyone.
    let later: [NodeSnapshot] = others.filter { number(of: $0) > own }
    guard 2 * later.count >= others.count + 1, let witness = later.first else { return nil }
    return "\(witness.name) has moved on to \(label) \(number(of: witness))"
  }

  /// Checks the belief that no node has a higher value in the field.
  private static func check(_ field: String, latest value: Value, _ scene: Scene) -> BeliefCheck? {
    guard case .int(let believedValue) = value else { return nil }
    let values = scene.nodes.compactMap { node -> (name: String, number: Int)? in
      guard case .int(let number)? = node.inspection?[field] else { return nil }
      return (node.name, number)
    }
    let belief = "believes \(believedValue) is the latest \(scene.labels[.field(field)])"
    guard let highest = values.max(by: { $0.number < $1.number }), highest.number > believedValue else {
      return BeliefCheck(field: field, summary: "\(belief): true", isTrue: true)
    }
    return BeliefCheck(
      field: field, summary: "\(belief); actually, \(highest.name) knows \(highest.number)", isTrue: false)
  }
}

extension InspectorPane {
  func route(_ direction: Direction) -> String {
    "\(scene.roster.name(direction.from)) → \(scene.roster.name(direction.to))"
  }

  // MARK: Nodes

  /// - Parameter maxRows: The number of rows that the caller needs. The disk is skipped if the other rows
  ///   already exceed it.
  func rows(_ node: NodeSnapshot, maxRows: Int = .max) -> [InspectorRow] {
    var rows: [InspectorRow] = []
    let isUp = node.condition == .up
    let style = isUp ? .plain : theme.style(node.condition == .down ? .bad : .waiting)
    // "Up for" would mean the time since the last boot, but a thaw resets this time too.
    let period = "\(isUp ? "running" : node.condition.rawValue) for \(secondsText(scene.now - node.since))"
    rows.append(
      .init(.pair("state", node.since == .zero ? node.condition.rawValue : period, style)))
    if let damage = node.diskDamageText {
      rows.append(.init(.pair("crash", damage, theme.style(.bad))))
    }
    if node.slowdown > 1 { rows.append(.init(.pair("slow", "×\(node.slowdown)", theme.style(.waiting)))) }
    // Diagrams draw the unread messages in the node's queue, though they aren't in its memory yet.
    let unread = node.queuedMessageCount
    if unread > 0 { rows.append(.init(.pair("queued", counted(unread, "unread message")))) }
    if node.queueLength > unread {
      rows.append(.init(.pair("waiting", counted(node.queueLength - unread, "event"))))
    }
    let fields = node.inspection?.fields ?? []
    if !fields.isEmpty {
      let ending = node.condition == .frozen ? "froze" : "went down"
      rows += InspectorRow.heading(isUp ? "Memory" : "Memory when it \(ending)")
      rows += fields.filter { $0.name != scene.stripField }.flatMap { memoryRows($0, node) }
    }
    if !details.beliefs.isEmpty { rows += InspectorRow.heading("Belief vs. reality") }
    for belief in details.beliefs {
      let style = belief.isTrue ? .plain : theme.style(.bad)
      rows.append(.init(.paragraph(belief.summary, style)))
    }
    if !node.timers.isEmpty { rows += InspectorRow.heading("Timers") }
    for timer in node.timers.sorted(by: { $0.due < $1.due }) {
      let duration = Double((timer.due - timer.setAt).inMicroseconds)
      let remaining = timer.due - scene.now
      let fraction = duration > 0 ? Double(remaining.inMicroseconds) / duration : 0
      let label = scene.labels[.timer(timer.name)]
      let name = timer.detail.isEmpty ? label : "\(label) \(timer.detail)"
      rows.append(.init(.bar(name, fraction, "in \(abbreviated(remaining))")))
    }
    rows += clockRows(node)
    if let log = fields.first(where: { $0.name == scene.stripField }) { rows += logRows(log) }
    if rows.count > maxRows { return rows }
    let disk = details.disk()
    if !disk.isEmpty { rows += InspectorRow.heading("Disk") }
    rows += disk.flatMap { self.rows($0) }
    return rows
  }

  private func text(_ value: Value) -> String {
    let text = abbreviated(value)
    return text.isEmpty ? "-" : text
  }

  private func memoryRows(_ field: Field, _ node: NodeSnapshot) -> [InspectorRow] {
    let style =
      field.name == scene.epochField ? theme.palette.identityColor(scene.colorIndex(of: node.id)) : .plain
    return rows(scene.schema?.labeled(field) ?? field, style)
  }

  /// Returns a field's row. If the field is a table, a row for each entry follows, with the columns aligned.
  private func rows(
    _ field: Field, _ style: Style = .plain
  ) -> [InspectorRow] {
    guard case .table(let table) = field.value else {
      return [.init(.pair(field.name, text(field.value), style))]
    }
    let lines = TextTable(table.map { $0.map(abbreviated) }, gap: 1).lines
    let header = InspectorRow(.pair(field.name, table.isEmpty ? "-" : "", style))
    return [header] + lines.map { InspectorRow(.item($0)) }
  }

  /// The maximum number of log entries to list.
  private static let logLimit = 200

  /// Returns a section that lists a log's entries, newest first. A value that isn't a list gets one row.
  private func logRows(_ field: Field) -> [InspectorRow] {
    let name = scene.labels[.field(field.name)].capitalizedFirst
    guard case .list(let items) = field.value, !items.isEmpty else {
      return InspectorRow.heading(name) + [.init(.pair("", text(field.value)))]
    }
    let first = max(0, items.count - Self.logLimit)
    var rows = InspectorRow.heading("\(name) (\(items.count), newest first)")
    for index in (first..<items.count).reversed() {
      rows.append(.init(.pair(String(index + 1), text(items[index]))))
    }
    if first > 0 { rows.append(.init(.pair("", "\(first) older"))) }
    return rows
  }

  private func clockRows(_ node: NodeSnapshot) -> [InspectorRow] {
    var rows = InspectorRow.heading("Clock")
    // A clock that's behind reads less than zero at the start of a run.
    let reading =
      node.clock < .zero ? "\(abbreviated(Instant.zero - node.clock)) before 0" : timestampText(node.clock)
    rows.append(.init(.pair("local", reading)))
    // A node can't know its clock's error, or the logical timestamps that the engine assigns.
    if scene.audience != .everyone { return rows }
    let error = node.clockError.inMicroseconds
    if error != 0 || node.driftPPM != 0 || node.slewRatePPM != 0 {
      rows.append(.init(.pair("true time", timestampText(scene.now))))
      let sign = if error > 0 { "+" } else if error < 0 { "-" } else { "" }
      rows.append(.init(.pair("error", sign + abbreviated(.microseconds(abs(error))))))
      rows.append(.init(.pair("rate", Self.rate(node.driftPPM))))
      if node.slewRatePPM != 0 {
        rows.append(.init(.pair("corrected", "by " + Self.rate(node.slewRatePPM))))
      }
    } else {
      rows.append(.init(.pair("error", "none, rate 0 ppm")))
    }
    if showsLamportClock { rows.append(.init(.pair("Lamport", String(node.lamport)))) }
    if !node.vector.isEmpty {
      rows.append(.init(.pair("vector", abbreviated(.clock(node.vector)))))
    }
    return rows
  }

  private static func rate(_ ppm: Int) -> String { "\(ppm > 0 ? "+" : "")\(ppm) ppm" }

  // MARK: Messages

  func rows(_ message: MessageSnapshot) -> [InspectorRow] {
    var rows: [InspectorRow] = [.init(.pair("route", route(Direction(message.name.from, message.name.to))))]
    rows += message.labeledPayload.parts.map { .init(.pair($0.label ?? "", $0.roundedText)) }
    rows.append(
      .init(.pair("sent", "\(timestampText(message.sentAt)), \(abbreviated(scene.now - message.sentAt)) ago"))
    )
    if let due = message.due, !message.needsDelivery {
      rows.append(.init(.pair("arrives", "\(timestampText(due)), in \(abbreviated(due - scene.now))")))
    } else if message.isClogged {
      rows.append(.init(.pair("arrives", "after the clog", theme.style(.waiting))))
    } else if !message.isHeld {
      rows.append(.init(.pair("arrives", "when delivered (Enter)", theme.style(.waiting))))
    } else {
      rows.append(.init(.pair("arrives", "when released (o)", theme.style(.waiting))))
    }
    rows.append(.init(.pair("progress", Percentage(fraction: message.progress).description)))
    if message.isCorrupt { rows.append(.init(.pair("", "corrupted in transit", theme.style(.bad)))) }
    if let copy = message.name.copy { rows.append(.init(.pair("copy", "duplicate \(copy)"))) }
    if message.willBeBlocked { rows.append(.init(.pair("stops", blockReason(message), theme.style(.bad)))) }
    return rows
  }

  /// Describes what will block the message before it arrives.
  private func blockReason(_ message: MessageSnapshot) -> String {
    let link = scene.links[Direction(message.name.from, message.name.to)]
    if link?.isPartitioned == true { return "at the partition" }
    return link?.isCut == true ? "its link is cut" : "its link is cut for \(message.label)"
  }

  // MARK: Links

  func rows(_ direction: Direction) -> [InspectorRow] {
    let messages = scene.inFlightMessages.filter { Direction($0.name.from, $0.name.to) == direction }
    var rows: [InspectorRow] = [.init(.pair("in flight", String(messages.count)))]
    if let link = scene.links[direction] {
      rows += self.rows(link)
    } else {
      rows.append(.init(.pair("state", "normal")))
    }
    if let loss = scene.losses.last(where: { Direction($0.message.from, $0.message.to) == direction }) {
      let kind = scene.labels[.message(loss.message.kind)]
      rows.append(.init(.pair("lost", "\(kind) at \(timestampText(loss.time)): \(loss.reason.label)")))
    }
    if !messages.isEmpty { rows += InspectorRow.heading("In flight") }
    for message in messages.prefix(50) {
      rows.append(.init(.pair(scene.labels.applied(to: message.name).kindAndNumber, status(of: message))))
    }
    return rows
  }

  private func status(of message: MessageSnapshot) -> String {
    if let due = message.due, !message.needsDelivery { return "in \(abbreviated(due - scene.now))" }
    if message.isClogged { return "clogged" }
    return message.isHeld ? "held" : "to deliver"
  }

  private func rows(_ link: LinkSnapshot) -> [InspectorRow] {
    var rows: [InspectorRow] = []
    if link.isCut { rows.append(.init(.pair("state", "cut", theme.style(.bad)))) }
    if link.isPartitioned {
      rows.append(.init(.pair("state", "blocked by the partition", theme.style(.bad))))
    }
    for kind in link.cutKinds {
      rows.append(.init(.pair("state", "cut for \(scene.labels[.message(kind)])", theme.style(.bad))))
    }
    if let end = link.cloggedUntil {
      rows.append(.init(.pair("state", "clogged for \(abbreviated(end - scene.now))", theme.style(.waiting))))
    }
    rows.append(.init(.pair("latency", link.delay.abbreviated)))
    if link.delay != link.defaultDelay { rows.append(.init(.pair("usually", link.defaultDelay.abbreviated))) }
    if link.lossPPM > 0 { rows.append(.init(.pair("loss", percentText(ppm: link.lossPPM)))) }
    if link.duplicatePPM > 0 { rows.append(.init(.pair("duplicates", percentText(ppm: link.duplicatePPM)))) }
    if link.reorderPPM > 0 { rows.append(.init(.pair("reorders", percentText(ppm: link.reorderPPM)))) }
    return rows
  }
}
