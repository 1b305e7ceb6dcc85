import Engine

/// A few commands with a name, which show the learner one way in which a system fails or recovers.
///
/// A step is a command, `wait TIME` or `await TARGET`. A target is written in braces: `{leader}` is a running
/// node whose `role` is `leader`, and `{server>user reply}` is a message of that kind in flight. The first
/// step that names a target waits for it to exist, and it keeps that value afterward.
public struct Experiment: Sendable {
  /// An instruction, such as "Crash the leader".
  public let title: String
  /// A sentence that says what to watch. It can use the steps' targets.
  public let watch: String
  /// What to do once that has happened, if anything.
  public let advice: StatusText?
  public let steps: [String]
  /// Whether the steps count on the run being at time zero, so that a new run has to be started for them.
  public let needsNewRun: Bool

  public init(
    _ title: String, watch: String, advice: StatusText? = nil, needsNewRun: Bool = false, steps: [String]
  ) {
    self.title = title
    self.watch = watch
    self.advice = advice
    self.steps = steps
    self.needsNewRun = needsNewRun
  }

  func applying(_ renaming: Renaming) -> Experiment {
    Experiment(
      renaming.prose(title), watch: renaming.prose(watch), advice: advice, needsNewRun: needsNewRun,
      steps: steps.map(renaming.command))
  }

  /// Returns the targets that a step names, without their braces.
  public static func targets(in step: String) -> [String] {
    step.split(separator: "{", omittingEmptySubsequences: false).dropFirst().map { rest in
      String(rest.prefix { $0 != "}" })
    }
  }

  /// Returns the name of the node or message that a target stands for right now, or nil if there is none.
  public static func resolve(_ target: String, in world: any World) -> String? {
    let roster = world.roster
    if target.contains(">") {
      let message = world.inFlightMessages.map(\.name).last {
        "\(roster.name($0.from))>\(roster.name($0.to)) \($0.kind)" == target
      }
      return message.map { "\(target)#\($0.number)" }
    }
    // A deposed leader may still claim the role, so prefer the node with the latest epoch.
    func epoch(of node: NodeSnapshot) -> Int {
      let value = world.schema.description.epochField.flatMap { node.inspection?[$0] }
      return if case .int(let epoch) = value { epoch } else { 0 }
    }
    let candidates = world.nodes.filter { $0.condition == .up && $0.inspection?["role"] == .text(target) }
    return candidates.max { epoch(of: $0) < epoch(of: $1) }?.name
  }
}
