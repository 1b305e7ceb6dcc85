import Engine
import Lessons
import Sessions
import Views

/// Builds the title bar for a run.
struct RunTitle {
  let player: Player
  let scene: Scene

  private var world: any World { player.session.world }

  /// - Parameter now: The time to show. In a node's view, that's the time on the node's own clock.
  func bar(now: Instant, theme: Theme) -> TitleBar {
    let comparison = player.mode.comparison
    let runFacts = comparison.map { [$0.title] } ?? leaderFacts + ["run \(player.session.name)"]
    let isFastForwarding = player.isPlaying && player.viewpoint == nil && player.fastForwardEnd != nil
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

  /// The current leader and epoch, such as `primary n2` and `epoch 2`. It's empty in a node's view, because
  /// no single node can be sure of them.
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
