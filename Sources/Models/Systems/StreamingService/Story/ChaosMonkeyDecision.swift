import Engine

/// What the chaos monkey decides about an experiment, as the trace and the story word it.
enum ChaosMonkeyDecision: Reportable {
  case begin(StreamingService.Experiment)
  case refute(victim: NodeID, failures: Int)
  case end(StreamingService.Experiment)
  case abort(victim: NodeID)
  case abandon(victim: NodeID)

  var note: Note? {
    switch self {
    case .begin(let experiment): "takes down \(experiment.victim) for \(experiment.percent)% of viewers"
    case .refute(let victim, _): "refutes the hypothesis: movies fail while it tests \(victim)"
    case .end(let experiment): "ends the experiment on \(experiment.victim)"
    case .abort(let victim): "aborts the experiment on \(victim)"
    case .abandon(let victim): "abandons the experiment on \(victim): the viewers stopped reporting"
    }
  }

  var telling: Telling? {
    switch self {
    case .begin(let experiment) where !experiment.isCrash:
      Telling(
        "began an experiment to make \(experiment.victim) ignore \(experiment.percent)% of the viewers")
    case .refute(let victim, let failures):
      Telling(
        """
        saw \(counted(failures, "movie")) fail during its experiment on \(victim), which refuted the \
        hypothesis that movies would still start
        """)
    case .end(let experiment) where experiment.verdict == .running && experiment.viewerCount > 0:
      Telling(
        """
        ended its experiment on \(experiment.victim). The hypothesis held: \
        \(experiment.viewerCount - experiment.errorCount) of \(experiment.viewerCount) movies started
        """)
    case .abort: Telling("aborted the experiment, to limit the damage")
    case .abandon(let victim):
      Telling("abandoned its experiment on \(victim), after a second with no report on it from the viewers")
    case .begin, .end: nil
    }
  }
}
