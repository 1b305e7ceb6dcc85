import Views
import Engine
import Sessions
import TUI
import Wording

/// What only narration has: to be told what a screen would show all the time.
enum PlainCommand: String, CaseIterable, Sendable {
  case status, page, events, card, help

  static let names = allCases.map(\.rawValue)

  /// Every word that a line may begin with.
  static let allNames = CommandText.names + ViewCommand.names + names

  /// What is wrong with the first word of a line; nil where it is that of a command.
  static func complaint(about line: String) -> String? {
    guard let word = line.split(separator: " ").first.map(String.init), !allNames.contains(word) else {
      return nil
    }
    let near = didYouMean(word, among: allNames)
    return "\(quotedForMessage(word)) isn't a command\(near.isEmpty ? "." : near) Type help for a list."
  }
}

extension Play {
  // MARK: status

  /// Where everything stands: the time, who is how, what is under way, what clients were told.
  var standing: [String] {
    let place = session.end <= session.now ? "" : ", rewound from \(minutes(session.end))"
    var out = ["At \(minutes(session.now)) of the run \(session.name), seed \(world.setup.seed)\(place)."]
    if let viewpoint {
      out.append("Showing only what \(roster.name(viewpoint)) knows. Type node-view off to exit.")
    }
    out += world.nodes.filter { viewpoint == nil ? !$0.isSpare : $0.id == viewpoint }.map(sentence)
    if viewpoint == nil { out += network + flights }
    out += seriesLines + workspace.describe(in: context)
    return out
  }

  /// The system's own series for the last second, one sentence per chart.
  private var seriesLines: [String] {
    let own = viewpoint == nil ? OwnSeries.all(of: world).filter { !$0.values.isEmpty } : []
    guard let seconds = own.map(\.values.count).max() else { return [] }
    var titles: [String] = []
    for series in own where !titles.contains(series.schema.chart) { titles.append(series.schema.chart) }
    return titles.map { title in
      let parts = own.filter { $0.schema.chart == title }
      let words = parts.map { "\($0.schema.name) \($0.values.last ?? 0)\($0.schema.unit.suffix)" }
      return "\(title) in second \(seconds): \(words.joined(separator: ", "))."
    }
  }

  /// A client has no fields to tell.
  private func sentence(_ node: NodeView) -> String {
    guard let client = roster.client(node.id), node.condition == .up else {
      return Sentence.of(node, in: world)
    }
    return "\(node.name): a client near \(client.near)."
  }

  /// The cut, the links that are not as at the start, and the dials.
  private var network: [String] {
    var out: [String] = []
    if !world.sides.isEmpty {
      let sides = world.sides.map { $0.map(roster.name).joined(separator: " ") }
      out.append("The network is partitioned: \(sides.joined(separator: " | ")).")
    }
    let scene = Scene(world)
    for from in roster.ids {
      for to in roster.ids where from != to {
        let link = world.link(from: from, to: to)
        guard link.isCut || !link.cutKinds.isEmpty || link.cloggedUntil != nil || link.isChanged else {
          continue
        }
        let pane = InspectorPane(scene, selection: .link(Direction(from, to)), theme: Theme())
        out.append(
          "\(roster.name(from))>\(roster.name(to)): \(pane.lines.dropFirst().joined(separator: ", ")).")
      }
    }
    let dials = world.parameters.map { "\($0.name) \($0.value)" }
    return out + (dials.isEmpty ? [] : ["Settings: \(dials.joined(separator: ", "))."])
  }

  private var flights: [String] {
    let flights = world.flights
    guard !flights.isEmpty else { return ["No messages are in flight."] }
    if workspace.actionPanel(in: context) == .deliveries {
      return ["In flight (type a message's number to deliver it):"]
        + DeliveryLine.lines(of: flights).enumerated().map { place, line in
          "\(place + 1). \(line.text(in: roster, width: .max)), overtaken by \(line.age)"
        }
    }
    return ["In flight:"]
      + flights.map { flight in
        let left = flight.due.map { "arrives in \(brief($0 - world.now))" }
        let state = left ?? Self.standing(flight)
        let fate = flight.willBeBlocked ? ", its link is cut" : ""
        return "- \(text.print(flight.name)) \(state)\(fate), says: \(flight.payload.words)"
      }
  }

  private static func standing(_ message: MessageView) -> String {
    message.isClogged ? "is stuck on a clogged link" : message.isReady ? "is ready to deliver" : "is held"
  }

  /// Everything about what is selected.
  var inspected: [String] {
    var context = context
    context.focus = .inspector
    return workspace.describe([.inspector], in: context)
  }

  // MARK: help

  /// The commands, with examples of this system, and the keys that mean them.
  var commandHelp: [String] {
    var out = ["Type one command per line. Enter continues the lesson; a number answers or selects a node."]
    out += ["", "Commands without a key:"]
    out += [
      "- status: the current state; status n2, status n1>n2: details of one node or link",
      "- page: show this page again", "- events: all recent events",
      "- events n2: n2's events, numbered for commands such as label n1 3 n2 5 before",
      "- card: once the lesson is done, its reference card: terms, answers, solutions",
      "- answer 2 sure 3: pick option 2 with confidence 3 (or type 2, then 3)",
      "- quit: leave the lesson",
    ]
    out += ["", "Commands with a key, which you can type instead:"]
    for row in CommandTable.rows where !row.command.isEmpty && !Self.needsScreen(row) {
      let key = row.keys.first?.description ?? ""
      out.append("- \(row.command): \(row.title)" + (key.isEmpty ? "" : " (\(key))"))
    }
    let client = roster.clients.first?.name ?? roster.nodes.first ?? "n1"
    if !world.schema.requests.isEmpty { out += ["", "Requests that \(client) can send:"] }
    out += world.schema.requests.map { "- op \(client) \($0.text): \($0.sentence)" }
    out += ["", "Nodes and clients: \(roster.names.joined(separator: ", "))."]
    return out
  }
  /// Rows that say nothing where there are no panels and no real time, and one that is told by the system.
  private static func needsScreen(_ row: TableRow) -> Bool {
    switch row.action {
    case .move, .allEvents, .previousMessage, .nextLink, .leaveAtOnce, .leave, .operation: true
    default: isForScreens(row)
    }
  }
  private static func isForScreens(_ row: TableRow) -> Bool {
    switch row.action {
    case .repaint, .suspend: true
    default: row.panel != nil || isForScreens(row.command)
    }
  }

  /// Whether a line changes only what a screen shows.
  static func isForScreens(_ line: String) -> Bool {
    if let key = Key(line), let action = CommandTable.action(for: key, in: .diagram) {
      return CommandTable.row(for: action).map(isForScreens) ?? false
    }
    guard let command = try? ViewCommand.parse(line) else { return false }
    // Signs are also what is printed.
    if case .set(.glyphs) = command { return false }
    return command.verb.isForScreens
  }
}

extension SeriesSchema.Unit {
  fileprivate var suffix: String {
    switch self {
    case .perSecond, .count: ""
    case .milliseconds: "ms"
    }
  }
}
