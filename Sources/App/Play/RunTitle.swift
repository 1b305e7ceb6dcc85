import Engine
import Lessons
import Sessions
import Views

/// Works out what the title bar says about a run.
struct RunTitle {
  let player: Player
  let scene: Scene

  private var world: any World { player.session.world }

  /// - Parameter now: The time on the viewpoint's clock.
  func bar(now: Instant, theme: Theme) -> TitleBar {
    let comparison = player.mode.comparison
    let runFacts = comparison.map { [$0.title] } ?? leaderFacts + ["run \(player.session.name)"]
    let isFastForwarding = player.isPlaying && player.viewpoint == nil && player.quietStretchEnd != nil
    return TitleBar(
      breadcrumbs: breadcrumbs, isPlaying: player.isPlaying, now: comparison?.runs.now ?? now,
      speed: player.speed.text + (isFastForwarding ? " >>" : ""),
      details: ["seed \(world.setup.seed)"] + runFacts, theme: theme)
  }

  private var breadcrumbs: [String] {
    let system = world.schema.description.title
    switch player.mode.withoutComparison {
    case .lesson(let run): return [run.lesson.header.title, run.step.title]
    case .replay(mismatch: nil): return [system, "recording"]
    case .replay(let mismatch?):
      return [system, mismatch.versions == nil ? "recording (out of sync)" : "recording (model changed)"]
    case .free, .compare: return [system, "free play"]
    }
  }

  /// The current leader and epoch, such as `primary n2` and `epoch 2`. No single node can know these.
  private var leaderFacts: [String] {
    let system = world.schema.description
    guard player.viewpoint == nil, let epochName = system.epochField, let epoch = world.epoch else {
      return []
    }
    guard let role = system.leaderRole else { return ["\(epochName) \(epoch)"] }
    let leaders = scene.nodes.filter { $0.condition != .down && $0.inspection?["role"] == .text(role) }
    let names = leaders.map(\.name).joined(separator: ", ")
    return [leaders.isEmpty ? "no leader" : "\(role) \(names)", "\(epochName) \(epoch)"]
  }
}
