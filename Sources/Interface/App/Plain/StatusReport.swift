import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// Describes the current state of a run, for `status` and plain mode's other reports.
struct StatusReport {
  /// How many events `events` lists.
  private static let eventLimit = 40
  /// How many messages, links or settings to list in free play, which can have hundreds.
  private static let listLimit = 20

  private let play: PlayScreen
  private let world: any WorldView
  private var roster: Roster { play.roster }

  init(_ play: PlayScreen) {
    self.play = play
    world = play.visibleWorld
  }

  /// The time, the nodes, the network, the panels and the goal. A node's view omits what the node can't know.
  var overview: [String] {
    var output = [position]
    if let viewer = world.audience.node {
      output.append("Showing only what \(roster.name(viewer)) knows. Type node-view off to exit.")
      output.append(describe(world.node(viewer)))
    } else {
      output += world.nodes.filter { !$0.isSpare }.map(describe)
      output += network + settings + describe(world.inFlightMessages)
    }
    return output + play.workspace.describe(in: play.context) + goal
  }

  /// What the screen shows in free play. The settings, the messages and the history have their own commands.
  var summary: [String] {
    guard world.audience == .everyone else { return overview }
    let nodes = world.nodes.filter { !$0.isSpare }
    let picture = play.workspace.describe([.diagram], in: play.context)
    // A picture may use other names than the ones to type, and may leave out a node that's down.
    let groups = [
      ("Nodes", nodes.filter { !roster.isClient($0.id) }),
      ("Clients", nodes.filter { roster.isClient($0.id) }),
      ("Down", nodes.filter { $0.condition == .down }), ("Frozen", nodes.filter { $0.condition == .frozen }),
      ("Slowed", nodes.filter { $0.slowdown > 1 }),
    ]
    var output = [position] + [traffic].compactMap(\.self)
    output += groups.filter { !$1.isEmpty }.map { "\($0): \(listed($1.map(\.name)))." }
    output += network.limited(to: Self.listLimit) { "And \(counted($0, "more changed link"))." }
    output += picture.isEmpty ? nodes.map(describe) : picture
    if world.hasInFlightMessages {
      output.append("\(counted(world.inFlightMessages.count, "message")) in flight.")
    }
    return output + GuaranteeReport(play.world).violations.map(GuaranteeReport.sentence)
  }

  /// Whether the background traffic is on, or nil if the run has none.
  var traffic: String? {
    let workload = play.session.scenario.workload
    guard !workload.requests.isEmpty || !workload.timers.isEmpty else { return nil }
    return play.world.isWorkloadOn
      ? "Background traffic is on. Type traffic off to stop it."
      : "Background traffic is off. Type traffic on to start it."
  }

  var history: [String] {
    world.operationCount == 0
      ? ["The history has no requests yet."] : play.workspace.describe([.history], in: play.context)
  }

  /// Lists the settings, or explains one of them. A large system's are listed a group at a time.
  func settings(named name: String?) -> [String] {
    let state = NetworkState(of: world)
    let values = NetworkSetting.allCases.map {
      "\($0.rawValue) \(state.uneven.contains($0) ? "about " : "")\(state[$0])"
    }
    let network = "The network has \(listed(values)). To change one, type a command such as network loss 5%."
    return systemSettings(named: name) + (name == nil && play.lesson == nil ? [network] : [])
  }

  private func systemSettings(named name: String?) -> [String] {
    guard !world.parameters.isEmpty else { return ["This system has no settings."] }
    let all = world.parameters.filter { !isHidden($0) }
    if all.isEmpty || world.parameters.contains(where: { $0.name == name && isHidden($0) }) {
      return [LessonRun.hiddenSettingsMessage]
    }
    let groups = all.count > Self.listLimit ? all.map(\.group).uniqued() : []
    if name == nil, groups.count > 1 {
      return ["Type settings and a number to list one group, or settings NAME to learn what one does."]
        + numberedList(groups.map { $0 ?? "General" })
    }
    guard let name else { return list(all) }
    if let number = Int(name), number > 0, number <= groups.count {
      return list(all.filter { $0.group == groups[number - 1] })
    }
    guard let setting = all.first(where: { $0.name == name }) else {
      return [unknownNameMessage("No setting named", name, among: all.map(\.name))]
    }
    return [
      "\(setting.label): \(setting.summary).", "It's \(setting.value) now, and can be \(setting.rangeText).",
    ]
  }

  /// Lists the messages in flight, or those to and from one node.
  func messages(of name: String?) -> [String] {
    guard let name else {
      return describe(world.inFlightMessages).limited(to: Self.listLimit) {
        "And \($0) more. Type messages NODE for one node's."
      }
    }
    guard let node = roster.id(spelled: name) else { return [unknownNodeMessage(name)] }
    let lines = world.inFlightMessages.filter { [$0.name.from, $0.name.to].contains(node) }.map(listItem)
    return lines.isEmpty
      ? ["No messages are in flight to or from \(name)."]
      : lines.limited(to: Self.eventLimit) { "And \($0) more." }
  }

  /// Everything about the selected node, link or message.
  var selectionDetails: [String] {
    var context = play.context
    context.focus = .inspector
    return play.workspace.describe([.inspector], in: context)
  }

  var recentEvents: [String] {
    (0..<world.traceCount).suffix(Self.eventLimit).map { world.traceView($0).timedSentence }
  }

  /// Returns one node's recent events, numbered the way the `label` command expects.
  func recentEvents(of name: String) -> [String] {
    guard let node = roster.id(spelled: name) else { return [unknownNodeMessage(name)] }
    guard world.audience.canSee(node) else { return ["\(name) is hidden in this node's view."] }
    let events = (0..<world.traceCount).lazy.map(world.traceEvent).filter {
      $0.isOnTimeline && $0.node == node
    }
    let numberedEvents = zip(1..., events).suffix(Self.eventLimit)
    guard !numberedEvents.isEmpty else { return ["Nothing has happened on \(name) yet."] }
    return numberedEvents.map { number, event in
      "\(name) \(number), at \(timestampText(event.time))s: \(world.traceView(event.index).sentence)"
    }
  }

  private func isHidden(_ setting: ParameterSchema) -> Bool {
    play.hidesStory && play.lesson?.hidesSetting(setting.name) == true
  }

  private func list(_ settings: [ParameterSchema]) -> [String] {
    ["Type set NAME VALUE to change a setting, or settings NAME to learn what it does."]
      + settings.map { "- \($0.label): \($0.name) \($0.value)" }
  }

  private func unknownNodeMessage(_ name: String) -> String {
    unknownNameMessage("No node or client named", name, among: roster.names)
  }

  private var position: String {
    let session = play.session
    let latest = world.now + (session.end - session.now)
    let relation = play.isFreePlay ? "simulated up to" : "rewound from"
    let note = session.now < session.end ? ", \(relation) \(stopwatchText(latest))" : ""
    return "At \(stopwatchText(world.now)) of the run \(session.name), seed \(world.setup.seed)\(note)."
  }

  private func describe(_ node: NodeSnapshot) -> String {
    // A running client has no fields to list.
    guard let client = roster.client(node.id), node.condition == .up else {
      return StatusSentence.describe(node, in: world.schema)
    }
    return "\(node.name): a client near \(client.nearestNode)."
  }

  /// The partition, and the links that have changed since the start.
  private var network: [String] {
    var output: [String] = []
    if !world.partitionSides.isEmpty {
      let sides = world.partitionSides.map { $0.map(roster.name).joined(separator: " ") }
      output.append("The network is partitioned: \(sides.joined(separator: " | ")).")
    }
    let scene = Scene(world)
    for from in roster.ids {
      for to in roster.ids where from != to {
        let link = world.link(from: from, to: to)
        guard link.isCut || !link.cutKinds.isEmpty || link.cloggedUntil != nil || link.isChanged else {
          continue
        }
        let facts = InspectorPane(scene, selection: .link(Direction(from, to)), theme: Theme()).lines
          .dropFirst()
        output.append("\(roster.name(from))>\(roster.name(to)): \(facts.joined(separator: ", ")).")
      }
    }
    return output
  }

  private var settings: [String] {
    let values = world.parameters.filter { !isHidden($0) }.map {
      "\($0.label) \(world.labels.text(ofSetting: $0.value))"
    }
    return values.isEmpty ? [] : ["Settings: \(values.joined(separator: ", "))."]
  }

  private func describe(_ messages: [MessageSnapshot]) -> [String] {
    guard !messages.isEmpty else { return ["No messages are in flight."] }
    if play.workspace.actionPanel(in: play.context) == .deliveries {
      let lines = DeliveryLine.lines(of: messages).map {
        "\($0.text(in: roster, width: .max)), overtaken by \($0.deliveriesSinceSent)"
      }
      return ["In flight (type a message's number to deliver it):"] + numberedList(lines)
    }
    return ["In flight:"] + messages.map(listItem)
  }

  private func listItem(for message: MessageSnapshot) -> String {
    let state = message.deliveryState(at: world.now) + (message.willBeBlocked ? ", its link is cut" : "")
    return "- \(play.commandText.print(message.name)) \(state), says: \(message.labeledPayload.roundedText)"
  }

  private var goal: [String] {
    guard let lesson = play.lesson, lesson.goal != nil else { return [] }
    let view = LessonView(lesson, session: play.session)
    let goals = view.goalParts.filter { !$0.isConstraint }
    return [view.facts.text()].filter { !$0.isEmpty } + [
      "Goal, \(goals.count(where: \.holds)) of \(goals.count):"
    ]
      + view.goalParts.map(\.listItem)
  }
}
