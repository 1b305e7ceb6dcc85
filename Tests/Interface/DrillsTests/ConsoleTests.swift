import App
import Engine
import Figures
import Incidents
import Lessons
import Panels
import Sampling
import Stage
import TUI
import Testing

@testable import Drills
@testable import OnlineShop

@Suite struct ConsoleTests {
  private static let library = LessonLibrary(
    LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true), systems: Catalog([.shop]),
    panels: [])
  private static let incidents = IncidentLibrary(library: library)
  private static let alertIDs = incidents.alerts.map(\.id)
  private static let seed: UInt64 = 1

  private func incident(_ id: String) throws -> Incident {
    try Self.incidents.incident(id: id, seed: Self.seed)
  }

  private func open(_ incident: Incident, _ lines: [String] = []) throws
    -> OnCallDrill
  {
    let record = DrillRecord(.onCall, subject: incident.alert.id, seed: incident.seed, lines: lines)
    var drill = try OnCallDrill(incident, record: record)
    catchUp(&drill)
    return drill
  }

  /// Leaves out the postmortem's replays, which are slow.
  private func catchUp(_ drill: inout OnCallDrill) {
    while drill.hasPendingWork, drill.debrief == nil { drill.doPendingWork() }
  }

  private func press(_ keys: String, _ drill: inout OnCallDrill) throws {
    for name in keys.split(separator: " ") {
      _ = drill.update(try #require(Key(String(name))), on: Size(80, 24))
      catchUp(&drill)
    }
  }

  private func screen(_ drill: OnCallDrill, _ size: Size = Size(120, 35)) -> String {
    var canvas = Canvas(size)
    drill.drawWithKeys(on: &canvas, theme: Theme())
    return canvas.rows.joined(separator: "\n")
  }

  private func dashboard(of drill: OnCallDrill) -> Dashboard { drill.duty.console.browser.dashboard }

  /// Returns everything that the learner can read, on the screen, in plain mode and in files.
  private func evidence(in start: OnCallDrill) throws -> String {
    var drill = start
    var texts = ["\(drill.report)", "\(drill.record)", "\(drill.introduce())"]
    for key in "tab tab tab tab tab tab tab H H H H escape".split(separator: " ") {
      try press(String(key), &drill)
      texts.append(screen(drill))
    }
    for service in dashboard(of: drill).services {
      for command in ["logs \(service.name) 500", "chart \(service.name)", "actions \(service.name)"] {
        texts.append("\(drill.respond(to: command).lines)")
      }
    }
    return texts.joined(separator: "\n")
  }

  @Test(.long, arguments: alertIDs) func `every action is on the screen, with a key of its own`(
    alertID: String
  )
    throws
  {
    var drill = try open(Self.incidents.incident(subject: alertID, seed: Self.seed))
    let situation = try #require(Situation(drill.duty.shift, adviceCount: 0))
    for service in situation.dashboard.services {
      let groups = situation.actionGroups(for: service.name).filter { !$0.actions.allSatisfy(\.isCurrent) }
      let moves = drill.keymap.moves
      #expect(Set(moves.compactMap(\.key)).count == groups.count + 1)
      for size in [Size(80, 24), Size(120, 35), Size(160, 40)] {
        let text = screen(drill, size)
        #expect(zip(moves, groups).allSatisfy { text.contains("\($0.keys[0])  \($1.name)") }, "\(text)")
      }
      try press("down", &drill)
    }
  }

  @Test(.long) func `the console never shows the nodes' clocks`() throws {
    var drill = try open(Self.incidents.incident(subject: Self.alertIDs[0], seed: Self.seed))
    try press("L", &drill)
    let text = screen(drill) + "\(drill.respond(to: "clocks wall").lines)"
    #expect(!text.contains(ClockKind.wall.title))
  }

  @Test(.long, arguments: alertIDs)
  func `every cause of an alert gets the same console, which never names it`(alertID: String) throws {
    var outlines: Set<[String]> = []
    for id in try #require(Self.incidents.alert(alertID)).causes {
      let incident = try incident(id)
      var drill = try open(incident)
      let situation = try #require(Situation(drill.duty.shift, adviceCount: 0))
      let services = situation.dashboard.services.map(\.name)
      // The customers that can be blocked come from the telemetry, so they differ.
      let labels = services.flatMap(situation.actionGroups).flatMap { group in
        [group.name] + group.actions.filter { !$0.id.hasPrefix("block ") }.map { "\($0.title) \($0.seconds)" }
      }
      outlines.insert(services + labels + situation.dashboard.overview.map(\.signal.title))
      try press(".", &drill)
      var text = try evidence(in: drill)
      try press("g", &drill)
      text += screen(drill) + "\(drill.report) \(drill.record) \(drill.introduce())"
      // The other settings' names, such as `rate`, are ordinary words.
      let settings = drill.duty.shift.world.parameters.map(\.name).filter { $0.contains("_") }
      let leaks = ([incident.id, incident.title] + settings).filter { text.contains($0) }
      #expect(leaks.isEmpty, "netsplit on-call lessons/on-call/\(id).incident.md --seed \(Self.seed)")
    }
    #expect(outlines.count == 1)
  }

  @Test(.long, arguments: alertIDs)
  func `the dashboard agrees with the metrics that the learner is judged on`(alertID: String) throws {
    let incident = try Self.incidents.incident(subject: alertID, seed: Self.seed)
    let drill = try open(incident, ["reached 7"])
    let (world, dashboard) = (drill.duty.shift.world, dashboard(of: drill))
    #expect(world.global("failed") == .int(dashboard.failedCount))
    let metrics: [Shop.Signal?: String] = [
      .success: "success", .ordersOnTime: "orders_on_time", .complaints: "complaints",
    ]
    for graph in dashboard.overview {
      guard let metric = metrics[graph.signal as? Shop.Signal], let shown = graph.latest else { continue }
      switch world.global(metric) {
      case .percent(let ppm)?: #expect(ppm / 10_000 == shown, "\(metric)")
      case let value: #expect(value == .int(shown), "\(metric)")
      }
    }
    #expect(dashboard.overview.contains { $0.state != .normal })
    #expect(dashboard.period.lowerBound + .seconds(Dashboard.baselineSeconds) <= incident.triggerTime)
    let rows = screen(drill, Size(80, 24)).split(separator: "\n")
    for service in dashboard.services where service.isUnhealthy {
      #expect(rows.contains { $0.dropFirst(2).hasPrefix(service.name) }, "\(service.name) has no row")
    }
  }

  private func graph(_ signal: Shop.Signal, of name: String, in drill: OnCallDrill) throws -> Dashboard.Graph
  {
    let service = dashboard(of: drill).services.first { $0.name == name }
    return try #require(service?.graphs.first { $0.signal.title == signal.title })
  }

  @Test func `the site and its services share a window, and stopped servers give way`() throws {
    let drill = try open(Self.incidents.incident(id: "bad-config", seed: 417))
    let success = try #require(dashboard(of: drill).overview[0].latest)
    let errors = try #require(try graph(.errors, of: "lb1", in: drill).latest)
    #expect(success > 10 && abs(success + errors - 100) <= 2)
    #expect(screen(drill, Size(80, 24)).contains("\n  deployer"))
  }

  @Test func `a baseline is the warmed-up service before the trigger`() throws {
    let incident = try Self.incidents.incident(id: "slow-primary", seed: 191)
    let drill = try open(incident)
    for name in ["db1a", "db1b", "db2a", "db2b"] {
      let disk = try graph(.diskLatency, of: name, in: drill)
      let isFaulty = name == incident.truth.origin
      #expect(Set(disk.values.compactMap(\.self)).count == (isFaulty ? 2 : 1))
      #expect(disk.latest == disk.baseline.map { $0 * (isFaulty ? 8 : 1) })
    }
  }

  @Test(.long) func `dead letters can be read, and a search covers every log`() throws {
    var drill = try open(incident("poison-orders"), ["at 0 dead letters on", "reached 20"])
    let letter = try #require(dashboard(of: drill).deadLetters?.first)
    let address = try #require(letter.details.last)
    try press("shift-tab shift-tab shift-tab", &drill)
    #expect(screen(drill).contains(address) && drill.respond(to: "dlq").lines.contains(.code(address)))
    let order = String(letter.text.prefix { $0 != "," })
    func sources(_ query: String) -> Set<Substring> {
      Set(dashboard(of: drill).searchLogs(for: query).map { $0.text.prefix(while: \.isLetter) })
    }
    #expect(sources(order).isSuperset(of: ["worker", "queue"]))
    #expect(sources(order + " -WORKER") == sources(order).subtracting(["worker"]))
  }

  @Test func `a server that has had no requests logs no routine warnings`() throws {
    let lines = try dashboard(of: open(incident("stale-server-list"))).searchLogs(for: "").map(\.text)
    let warnings = lines.filter { $0.contains(#/cookie|translation|deprecated/#) }
    #expect(!warnings.isEmpty && !warnings.contains { $0.contains(#/^web[456]/#) }, "\(warnings)")
  }

  @Test func `every action shows what it does and its current value`() throws {
    var drill = try open(incident("bad-config"))
    try press("shift-tab shift-tab", &drill)
    for text in [screen(drill), "\(drill.respond(to: "actions lb1").lines)".replacing("\\", with: "")] {
      for action in drill.duty.shift.actions(for: "lb1") {
        #expect(text.contains(action.summary), "\(action.id)")
        if let value = action.currentValue { #expect(text.contains("now \(value)")) }
      }
    }
  }

  @Test(.long) func `a node that's down shows no data, until it's back`() throws {
    var drill = try open(incident("retry-storm"), ["at 0 restart web2", "reached 4"])
    func row() -> Substring? { screen(drill).split(separator: "\n").first { $0.hasPrefix("  web2") } }
    let server = try #require(dashboard(of: drill).services.first { $0.name == "web2" })
    #expect(server.isUnhealthy && server.graphs.allSatisfy { $0.latest == nil })
    #expect(row()?.contains("no data") == true)
    try press("tab", &drill)
    #expect(screen(drill).contains("no data") && !screen(drill).lowercased().contains("down"))
    try press("esc .", &drill)
    #expect(row()?.contains("no data") == false)
  }

  @Test(.long) func `a record resumes exactly, however it was made`() throws {
    let incident = try incident("cold-cache")
    var drill = try open(incident)
    try press("a b . down c space", &drill)
    for _ in 0..<25 { drill.tick(.milliseconds(100)) }
    _ = drill.respond(to: "restart cache1")
    _ = drill.respond(to: "wait 3")
    #expect(drill.duty.shift.moves.map(\.second) == [0, 5, 7])
    var resumed = try open(incident, drill.record.lines)
    #expect(resumed.record.lines == drill.record.lines && resumed.report == drill.report)
    #expect(resumed.respond(to: "traces").lines == drill.respond(to: "traces").lines)
  }

  @Test func `a record that blocks a top talker resumes`() throws {
    let incident = try incident("noisy-neighbor")
    var drill = try open(incident)
    let action = try #require(drill.duty.shift.actions(for: "lb1").last { $0.id.hasPrefix("block ") })
    _ = drill.respond(to: action.id)
    #expect(try open(incident, drill.record.lines).duty.shift.moves.map(\.action) == [action.id])
  }

  @Test(.long)
  func `only the first attempt counts`() throws {
    let incident = try incident("retry-storm")
    var drill = try open(incident)
    let truth = incident.truth
    for line in ["wait 2", "give up", "services", truth.origin, truth.trigger] { _ = drill.respond(to: line) }
    #expect(drill.result == nil)
    _ = drill.respond(to: truth.sustainer)
    let (record, result) = (drill.record, drill.result)
    #expect(result?.isPassed == false)
    _ = drill.respond(to: "retry 0")
    for move in incident.best.moves {
      _ = drill.respond(to: "wait \(move.second - drill.duty.shift.second)")
      _ = drill.respond(to: move.action)
    }
    _ = drill.respond(to: "wait 240")
    #expect(drill.debrief?.result?.isPassed == true)
    #expect(drill.record == record && drill.result == result)
    #expect(try open(incident, record.lines).result == result)
  }

  @Test(.long, arguments: ["retry-storm", "poison-orders"])
  func `a key that disrupts one service is harmless on no other`(id: String) throws {
    let situation = try #require(Situation(open(incident(id)).duty.shift, adviceCount: 0))
    var console = Console(situation)
    var isDisruptive: [String: Set<Bool>] = [:]
    for service in situation.dashboard.services {
      let actions = situation.actionGroups(for: service.name).flatMap(\.actions)
      for offer in console.moves(in: situation).offers where offer.key != .character("c") {
        let action = actions.first { $0.id == offer.command }
        isDisruptive["\(offer.keys)", default: []].insert(action?.risk == .disruptive)
      }
      _ = console.navigate(.down, situation, on: Size(80, 24))
    }
    #expect(isDisruptive.values.contains([true]) && isDisruptive.values.allSatisfy { $0.count == 1 })
  }

  @Test(.long) func `the console says what damage is left once the cause is fixed`() throws {
    var drill = try open(incident("double-charges"), ["at 0 idempotency keys on"])
    try press(".", &drill)
    #expect(!screen(drill).contains("unrefunded"))
    _ = drill.respond(to: "wait 40")
    guard case .int(let count)? = drill.duty.shift.world.global("overcharges"), count > 0 else {
      Issue.record("netsplit on-call lessons/on-call/double-charges.incident.md --seed \(Self.seed)")
      return
    }
    #expect(screen(drill, Size(80, 24)).contains("\(count) unrefunded"))
    for line in ["refund duplicates", "wait 20"] { _ = drill.respond(to: line) }
    #expect(!screen(drill).contains("unrefunded"))
  }

  @Test(.long) func `any key works at any size`() throws {
    var drill = try open(incident("cold-cache"))
    for key in "a esc tab tab end pgup tab tab / x esc esc end H g tab tab esc 1 enter".split(separator: " ")
    {
      try press(String(key), &drill)
      for size in [Size(0, 0), Size(3, 2), Size(30, 9), Size(80, 24), Size(110, 48)] {
        _ = screen(drill, size)
      }
    }
    #expect(drill.debrief?.lines.count == 1)
  }

  @Test(
    .long,
    arguments: [
      ["at 3 heal"], ["at 3 set rate 0"], ["at 3"], ["at -1 restart web1"], ["reached 99999999999999999999"],
      ["at 5 restart web1", "at 4 restart web2"], ["reached 100000"], ["gave up", "reached 200"], [""],
      ["restored"], ["gave up", "answer banana"], Array(repeating: "at 1 restart web1", count: 1_000),
    ])
  func `a record that makes no sense is refused`(lines: [String]) {
    let record = DrillRecord(.onCall, subject: "timeouts", seed: Self.seed, lines: lines)
    #expect(throws: DrillError.self) { try OnCallSeries(library: Self.library).resume(record) }
  }
}
