import Drawing
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension SpaceTimePanel {
  /// Whether the page is about a snapshot, so that the picture shows what is in it.
  func showsSnapshot(in play: Play) -> Bool {
    let allowed = play.lesson?.page.allowed?.commands ?? []
    return allowed.contains("snapshot") && !allowed.contains("label")
  }
  /// Whether it asks for one still, so that Enter draws it.
  func drawsSnapshot(in play: Play) -> Bool { showsSnapshot(in: play) && play.lesson?.stage == .open }
  func command(for action: Action, in play: Play) -> ViewCommand? {
    action == .enter(Self.id) && drawsSnapshot(in: play) ? .snapshot(nil) : nil
  }
  func snapshotKeys(in play: Play) -> [(key: String, label: String)] {
    [("left right up down", "event"), ("enter", "line after it"), ("esc", "clear")]
      + (play.lesson?.page.hints.isEmpty == false ? [("H", "hint")] : []) + [("?", "help")]
  }

  /// Draws a snapshot and says what it shows. Without one, the line moves to the selected event.
  mutating func take(_ given: GlobalSnapshot?, in play: inout Play) {
    isJudged = false
    let world = play.world
    guard play.fog == nil else { return play.say("A snapshot needs all nodes. Press V to see them.") }
    guard let new = given ?? moved(in: play) else {
      if chosen(in: play) == nil { return selectLatest(in: &play) }
      return play.say("A snapshot only covers nodes, and this event belongs to a client.")
    }
    guard let drawn = DrawnSnapshot(new, in: world) else { return play.say(Self.problem(new, in: world)) }
    play.isPlaying = false
    snapshot = drawn
    isJudged = true
    play.note(.snapshot(new))
    play.status = Self.sentence(drawn.content, in: play)
  }
  /// The line with its place at the selected event; a straight line where there is none yet.
  private func moved(in play: Play) -> GlobalSnapshot? {
    let world = play.world
    guard let event = chosen(in: play), let name = world.name(of: event),
      world.roster.nodes.contains(name.node)
    else { return nil }
    var line = snapshot?.shown(in: world)?.snapshot ?? GlobalSnapshot(at: event.time, in: world)
    line?.move(to: name)
    return line
  }

  private static func problem(_ snapshot: GlobalSnapshot, in world: any World) -> String {
    let nodes = world.roster.nodes
    let names = snapshot.events.map(\.node)
    if let other = names.first(where: { !nodes.contains($0) }) {
      return unknownName("No node is called", other, among: nodes)
    }
    if let missing = nodes.first(where: { name in !names.contains(name) }) {
      return "A snapshot needs one event per node: \(missing) is missing."
    }
    guard let early = snapshot.events.first(where: { world.event($0) == nil }) else {
      return "A snapshot can list each node only once."
    }
    return "\(early.node) has no event \(early.number) yet."
  }

  /// Whether it could have been so, and what it counts.
  private static func sentence(_ content: GlobalSnapshot.Content, in play: Play) -> String {
    var verdict =
      content.span == .zero
      ? "This state really occurred." : "This state never occurred, but it could have."
    if let message = content.effectWithoutCause {
      let from = play.roster.name(message.from)
      let to = play.roster.name(message.to)
      verdict =
        "Inconsistent: \(to) has received \(play.text.print(message)), but \(from) hasn't sent it yet."
    }
    guard let name = play.world.schema.description.conserved else { return verdict }
    let parts = "\(content.held) on the nodes + \(content.moving) in flight"
    return "\(verdict) \(parts) = \(content.total) \(name)."
  }
}
