import Engine
import Figures
import Lessons
import Sessions
import Stage

/// Where free play begins when the learner breaks a lesson's page.
///
/// A page usually rests on the outcome of its action, when it's too late for a fault to matter. So we go back
/// to just before the action, but not to zero, which would undo the setup. Whatever the page did from there
/// on happens again, as part of the script.
struct DetourStart {
  /// The run so far.
  let run: Run
  /// Says that we went back, if we did.
  let notice: String?
  private let page: PlayScreen

  init(from page: PlayScreen, for move: DetourMove?) {
    self.page = page
    let shown = page.session.runUpToPlayhead(named: "main")
    let target = Self.target(of: move, on: page)
    // The keys of a node that isn't running bring it back, so they need this moment too.
    guard move?.needsThisMoment != true, target.map(page.world.condition) ?? .up == .up,
      let start = Self.startOfAction(on: page), start < page.session.now
    else {
      run = shown
      notice = nil
      return
    }
    let time = target.flatMap { Self.promotion(of: $0, after: start, in: page.session) } ?? start
    let past = shown.copy(upTo: Position(time), named: shown.name)
    var scenario = past.scenario
    scenario.script = sortedByPosition(scenario.script + shown.commands.dropFirst(past.commands.count))
    run = Run(name: past.name, scenario: scenario, branches: past.branches)
    notice = "Rewound to \(timestampText(time)) s."
  }

  /// Returns the node that the learner has named or selected, if any.
  private static func target(of move: DetourMove?, on page: PlayScreen) -> NodeID? {
    if case .typed(let commands) = move, case .fault(let fault)? = commands.first {
      return fault.endpoints.first
    }
    return page.selectionState.isDefault ? nil : page.selection?.node
  }

  /// Returns when a node took the lead that it has on the page, if that was during the action. Someone who
  /// aims at a primary doesn't mean the backup that it used to be.
  private static func promotion(of node: NodeID, after start: Instant, in session: Session) -> Instant? {
    func leads(in session: Session) -> Bool {
      session.world.nodes[ifPresent: node.index]?.inspection?.tone == .strong
    }
    guard leads(in: session) else { return nil }
    var earlier = session
    earlier.seek(to: start)
    while !leads(in: earlier), earlier.now < session.now, earlier.step() {}
    return earlier.now < session.now ? earlier.now : nil
  }

  /// Returns nil if the page has no action, or if the moment or the run is the learner's own choice.
  private static func startOfAction(on page: PlayScreen) -> Instant? {
    let session = page.session
    guard let lesson = page.lesson, !page.takesMoves, session.now >= lesson.playbackEnd ?? session.end else {
      return nil
    }
    let origin = lesson.origin(in: session)
    guard origin != .learner, origin == .solution || session.movesSoFar.isEmpty else { return nil }
    if let start = lesson.sceneStart { return start }
    let requests = (session.scenario.script + session.branches.commands).filter {
      $0.content.kind == .request
    }
    return requests.map(\.position.instant).min().map { max(.zero, $0 - .milliseconds(1)) }
  }

  /// Unless the learner has made a choice, selects a running server: if possible, the one that the page
  /// points at, and not one that the script is about to take down anyway.
  func selectServer(in play: inout PlayScreen) {
    guard page.selectionState.isDefault else { return }
    let pointedAt = page.lesson?.page.scene?.callout?.target.nodes.compactMap(play.roster.id(named:)) ?? []
    let crowd = Self.loadSources(in: play)
    let servers = (pointedAt + play.visibleNodes).filter {
      !play.roster.isClient($0) && !crowd.contains($0) && play.world.condition(of: $0) == .up
    }
    let survivors = servers.filter { page.world.condition(of: $0) == .up }
    if let node = (survivors + servers).first(where: play.isInPicture) ?? servers.first {
      play.selection = .node(node)
    }
  }

  /// Returns the nodes that stand for a system's users: requests flow out of them, and none flow in.
  private static func loadSources(in play: PlayScreen) -> [NodeID] {
    let figures = [play.controller.picture, nil].flatMap {
      play.world.declaredDiagram(picture: $0)?.figures ?? []
    }
    let flows = figures.compactMap { $0 as? Flow }.filter { $0.tiers.count > 1 }
    return flows.flatMap { $0.tiers[0].stations }.filter { $0.inflow == nil }.map(\.node)
  }
}
