/// A change to a run that's made in the background. It works on a copy, so that canceling leaves no trace.
struct PlayJob<Output: Sendable>: Sendable {
  let original: PlayScreen
  let change: @Sendable (inout PlayScreen) -> Output

  /// Returns the changed copy, and what `change` returned.
  func run(_ progress: JobProgress) -> (play: PlayScreen, output: Output) {
    var play = original
    play.progress = progress
    progress.willWait(for: play.world.programs)
    let output = change(&play)
    // Evaluate the expressions in the lesson's prose now, so the next frame doesn't stall.
    play.controller.changeLesson { $0.cacheLiveValues(in: $1) }
    return (play, output)
  }
}
