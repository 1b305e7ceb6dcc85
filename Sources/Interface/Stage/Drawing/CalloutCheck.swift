import Engine
import Figures
import Lessons
import TUI

/// Finds out whether a callout's target exists, by drawing the stage. Whether a scene's target also fits on
/// every real screen is up to `PageProof`.
package enum CalloutCheck {
  /// The stage on a large, a medium and a small screen.
  private static let sizes = [Size(160, 56), Size(80, 31), Size(80, 19)]

  /// Returns why a callout has nothing to point at, or nil if it has.
  ///
  /// - Parameter picture: What the lesson's `picture:` line names.
  package static func problem(with callout: Pause.Callout, in world: any World, picture: PictureChoice?)
    -> String?
  {
    var options = StageOptions()
    options.spotlight = Spotlight(on: Pause(message: "", callout: callout), in: world)
    let pane = StagePane(
      world.diagram(picture: picture), scene: Scene(world), theme: Theme(), options: options)
    var labels: [String] = []
    for size in sizes {
      let map = pane.backdrop(in: Rect(size)).board.map
      if map.showsCalloutTarget { return nil }
      labels += map.calloutTargets.labels(on: options.spotlight.calloutNode)
    }
    switch callout.target {
    case .node(let node): return "\(node) isn't on the stage"
    case .link(let from, let to): return "the stage has no place of its own for the link \(from)>\(to)"
    case .message(let from, let to, let kind, _):
      guard options.spotlight.message == nil else { return nil }
      return "no such \(kind) message is in flight on \(from)>\(to), or was just lost there"
    case .item(let label, let node):
      let known =
        labels.isEmpty ? "" : "; its labels are \(labels.uniqued().prefix(40).joined(separator: " "))"
      return "\(node ?? "the stage") has no item \(quotedForMessage(label))\(known)"
    }
  }
}
