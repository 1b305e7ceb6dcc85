import Engine
import Figures
import Lessons
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Compares a lesson's consecutive screens. The same nodes, picture, window and partition have to give the
/// same rectangles.
struct StillnessInspection {
  /// What a picture is of. If any of this changes, the boxes have cause to move.
  private struct Subject: Equatable {
    let system: String
    let roster: Roster
    let drawnNodes: Set<NodeID>
    let picture: PictureChoice?
    let figures: [String]
    let sides: [[NodeID]]
    let panels: [PanelID]
  }

  private struct Shot {
    let play: PlayScreen
    let reproduction: String
    let subject: Subject
    let stage: Rect
    /// Each node's box, on the screen.
    let boxes: [NodeID: Rect]

    /// Fails if the picture isn't on the screen.
    init?(_ stop: LessonWalk.Stop, on size: Size) {
      var play = stop.play
      play.size = size
      let (layout, context) = (play.layout, play.context)
      guard let stage = layout[.diagram], let map = play.workspace.stageMap(in: context) else { return nil }
      self.play = play
      self.stage = stage
      reproduction = stop.reproduction
      subject = Subject(
        system: play.session.scenario.system.name, roster: play.roster, drawnNodes: Set(map.places.keys),
        picture: context.picture,
        figures: play.world.declaredDiagram(picture: context.picture)?.figures.map { "\(type(of: $0))" }
          ?? [],
        sides: context.scene.sides,
        panels: layout.visiblePanels.filter { $0.isOnStage && $1 != layout.settingsBar }.map(\.0))
      boxes = map.places.compactMapValues(\.first).mapValues {
        Rect(x: stage.x + $0.x, y: stage.y + $0.y, width: $0.width, height: $0.height)
      }
    }
  }

  /// What has to change for an exemption to apply.
  private enum Cause {
    /// A small window frees rows as a puzzle or a run starts, and takes them back as it ends.
    case rows
    case settings
    /// Servers join or leave a ring.
    case members
  }

  /// The steps in which a lesson's boxes may move. Each one fails the test once nothing moves there.
  private static let exemptions: [String: [Cause: Set<String>]] = [
    // With keys, the server's card has another line.
    "idempotency": [.settings: ["keys"]],
    // The history shows more events.
    "race-conditions": [.rows: ["together"]],
    // Encryption adds a row to the packet, and tokens add lines to the cards.
    "secure-channels": [.settings: ["cipher", "whose"]],
    // The first tiers get cards instead of names. After the run in "path", "index" takes the rows back.
    "tail-latency": [.rows: ["path", "index", "hundred"]],
    // Every stored photo gets a mark of its own.
    "eleven-nines": [.rows: ["hours", "fire"]],
    "hash-ring": [
      // Servers join or leave the ring.
      .members: ["grow", "leave"],
      // The settings decide where the servers are on the ring.
      .settings: ["many"],
    ],
    // The fallback's link takes two rows, and only some settings have it.
    "chaos-engineering": [.settings: ["third"]],
  ]

  let lessonID: String
  let walk: LessonWalk

  func expectStillBoxes(on sizes: [Size]) {
    let exemptions = Self.exemptions[lessonID] ?? [:]
    var used: [Cause: Set<String>] = [:]
    for size in sizes {
      let shots = walk.stops.compactMap { Shot($0, on: size) }
      for (before, after) in zip(shots, shots.dropFirst()) where before.subject == after.subject {
        let moved = before.boxes.filter { after.boxes[$0] != $1 }.keys.sorted().map(after.play.roster.name)
        guard !moved.isEmpty, let step = after.play.lesson?.step.id else { continue }
        let causes = possibleCauses(from: before, to: after)
        if let cause = causes.first(where: { exemptions[$0]?.contains(step) == true }) {
          used[cause, default: []].insert(step)
          continue
        }
        let screens = [before, after].map { $0.play.report($0.reproduction).rawValue }
        Issue.record("\(moved) moved in \(step), perhaps for \(causes):\n\(screens.joined(separator: "\n"))")
      }
    }
    #expect(used == exemptions, "Remove the exemptions that \(lessonID) no longer needs.")
  }

  private func possibleCauses(from before: Shot, to after: Shot) -> [Cause] {
    let (old, new) = (before.play, after.play)
    let startsOrEnds = old.takesMoves != new.takesMoves || old.workspace.isReading != new.workspace.isReading
    var causes: [Cause] = []
    if startsOrEnds, before.stage != after.stage, ScreenLayout.isCompact(new.size) { causes.append(.rows) }
    if old.world.parameters.map(\.value) != new.world.parameters.map(\.value) { causes.append(.settings) }
    if after.subject.system == "consistent-hashing" { causes.append(.members) }
    return causes
  }
}
