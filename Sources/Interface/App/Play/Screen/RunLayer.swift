import Lessons
import Panels
import Sessions

/// Something that the learner has opened over a run, and that Esc or `q` closes. A `Dialog` comes before
/// any of these, and handles those keys itself.
enum RunLayer {
  case comparison, explanation
  /// One request, in Space-time.
  case request
  /// A panel beside the picture, such as the settings.
  case detail
  /// A tab other than the one that the run opened with.
  case view
  case nodeView, demonstration, restOfRecap

  /// Finds the top layer. Fails if nothing is open but what the lesson itself shows.
  init?(topOf play: PlayScreen) {
    let ownPanels =
      [.diagram] + (play.controller.source.detour?.panels ?? ViewContext.panels(of: play.lesson))
    if play.controller.mode.isComparing {
      self = .comparison
    } else if play.demonstration != nil {
      self = .demonstration
    } else if play.isExplaining {
      self = .explanation
    } else if Self.hasDetail(besides: ownPanels, in: play) {
      self = .detail
    } else if play.followedRequest != nil {
      self = .request
    } else if !ownPanels.contains(play.workspace.stage) {
      self = .view
    } else if play.controller.audience != .everyone {
      self = .nodeView
    } else if play.staging.showsRestOfRecap {
      self = .restOfRecap
    } else {
      return nil
    }
  }

  private static func hasDetail(besides ownPanels: [PanelID], in play: PlayScreen) -> Bool {
    guard let detail = play.workspace.detail else { return false }
    // A puzzle's settings stay in view. They're open only while they take the keys from its other moves.
    if detail == .settings, play.context.hasSettingsBar || ownPanels.contains(.settings) {
      return play.workspace.focus == .settings && play.lesson?.page.activity?.isAboutSettings == false
    }
    return !ownPanels.contains(detail)
  }
}

extension PlayScreen {
  /// The panel that gets the keys back when a layer closes.
  var restingFocus: PanelID {
    guard let lesson, abilities.takesLesson else { return context.homePanel }
    let hasTask = takesMoves && !lesson.isQuestionOpen && lesson.taskState == .open
    return hasTask ? workspace.actionPanel(in: context) : .lesson
  }
}

extension PlayScreen {
  /// Closes a layer, and restores what was under it.
  mutating func close(_ layer: RunLayer) -> CommandOutcome? {
    switch layer {
    case .comparison: return controller.endComparison()
    case .demonstration: return .redirect(SolutionCommand.stop)
    case .restOfRecap: return .redirect(RestOfRecapCommand())
    case .nodeView:
      show(to: .everyone)
      return .message("Showing everything again.")
    case .explanation: apply(.closeExplanation)
    case .request: workspace.stopFollowing()
    case .detail:
      workspace.detail = nil
      focus(on: restingFocus)
    case .view:
      putOnStage(
        StagedView(panel: controller.source.detour?.panels.first ?? workspace.lessonStage(in: context)))
      focus(on: restingFocus)
    }
    return .message("")
  }
}
