import Conditions
import Engine
import TUI

/// The identifier of a panel, or of one of the screen's bars.
package struct PanelID: Hashable, Sendable {
  package let rawValue: String
  init(_ rawValue: String) { self.rawValue = rawValue }

  // Bars take part in the layout, but they aren't panels and never get focus.
  package static let title = PanelID("title")
  package static let status = PanelID("status")
  package static let footer = PanelID("footer")
  package static let actions = PanelID("actions")
  package static let tabs = PanelID("tabs")
  package static let latestLines = PanelID("latest lines")
  package static let liveSpaceTime = PanelID("live space-time")
  package static let clocks = PanelID("clocks")
  /// The key that shows the clocks, while they're off.
  package static let clockKey = PanelID("clock key")
  package static let bars: [PanelID] = [
    .title, .tabs, .latestLines, .liveSpaceTime, .clocks, .clockKey, .actions, .status, .footer,
  ]

  /// All panels and bars, in drawing order.
  package static let allCases = PanelInfo.all.map(\.id) + bars

  /// Looks up a panel by its identifier or any of its names.
  package init?(named name: String) {
    guard let panel = Self.byName[name] else { return nil }
    self = panel
  }

  /// The panel's static information, or nil for a bar.
  package var info: PanelInfo? { index.map { PanelInfo.all[$0] } }

  /// The tab that has the rest of what a bar shows the end of, if any.
  package var fullView: PanelID? {
    switch self {
    case .latestLines: .story
    case .liveSpaceTime: .spaceTime
    default: nil
    }
  }

  /// Whether it's the picture or a view that shares its space, as opposed to text or controls.
  var isOnStage: Bool { self == .liveSpaceTime || index != nil && self != .lesson && self != .timeline }

  /// The panel's position in `panelTypes`, or nil for a bar.
  var index: Int? { Self.indices[self] }

  private static let indices = Dictionary(uniqueKeysWithValues: zip(PanelInfo.all.map(\.id), 0...))

  private static let byName = Dictionary(
    uniqueKeysWithValues: PanelInfo.all.flatMap { info in
      ([info.id.rawValue] + info.names).uniqued().map { ($0, info.id) }
    })
}

/// A panel's static description, from which its commands, keys and help are derived.
package struct PanelInfo: Sendable {
  package let id: PanelID

  /// The panel's name at the start of a sentence, such as "The bar chart".
  let title: String

  /// Other names that lessons and `focus` accept.
  var aliases: [String] = []

  package var traits: Traits = []

  /// How the `view` command opens the panel, or nil if it can't.
  package var view: ViewInfo?

  /// The keys that arrive as `PanelEvent.key` while the panel has focus.
  package var keys: [PanelKey] = []

  /// The commands that arrive as `PanelEvent.command`, whichever panel has focus.
  var commands: [ViewCommandName] = []

  package static let all = panelTypes.map { $0.info }

  /// The names that a lesson's `panel:` line accepts.
  package static let lessonNames =
    all.filter { !$0.traits.contains(.automatic) }.flatMap(\.names) + [PanelID.diagram.rawValue]

  fileprivate var names: [String] { [view?.name ?? id.rawValue] + aliases }

  /// Options that change how the rest of the screen treats a panel.
  package struct Traits: OptionSet, Sendable {
    package let rawValue: Int
    package init(rawValue: Int) { self.rawValue = rawValue }

    /// The panel stays visible in a node's view, where its context has only what that node knows. A panel
    /// that would have nothing to show there leaves this out, and a placeholder covers it.
    static let showsInNodeView = Traits(rawValue: 1 << 0)

    /// `/` searches this panel instead of the events.
    package static let searchable = Traits(rawValue: 1 << 1)

    /// The mouse wheel moves the panel's cursor instead of the playhead.
    package static let scrollable = Traits(rawValue: 1 << 2)

    /// A click doesn't focus the panel, and dragging repeats the click.
    package static let draggable = Traits(rawValue: 1 << 3)

    /// The panel appears whenever it's needed, so a lesson can't ask for it.
    static let automatic = Traits(rawValue: 1 << 4)
  }
}

/// Describes how the `view` command opens a panel.
package struct ViewInfo: Sendable {
  /// The name in `view NAME`.
  package let name: String

  /// The command's line in the help, or nil to leave it out.
  package var help: String?

  /// Parses the optional argument after the name, which arrives in `PanelEvent.show`.
  package var parseArgument: (@Sendable (inout TokenReader) throws(Diagnostic) -> String)?
}

/// A key that works only in one panel.
package struct PanelKey: Sendable {
  package let key: Key
  package let help: String

  /// An equivalent command, for the help.
  package var example = ""

  /// The reason to show when the panel doesn't handle the key, such as "needs a selected node".
  package var requirement: String?
}

/// A panel on the stage, along with the argument that `view` passed to it.
package struct StagedView: Hashable, Sendable {
  package let panel: PanelID
  package var argument = ""

  package init(panel: PanelID, argument: String = "") {
    self.panel = panel
    self.argument = argument
  }

  package static let cluster = StagedView(panel: .diagram)
  package static let spaceTime = StagedView(panel: .spaceTime)

  /// The text after `view`.
  package var text: String { (panel.info?.view?.name ?? "") + (argument.isEmpty ? "" : " \(argument)") }
}

extension StagedView {
  /// Parses the text after `view`.
  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    let name = try reader.choice(of: PanelInfo.all.compactMap { $0.view?.name })
    guard let info = PanelInfo.all.first(where: { $0.view?.name == name }) else {
      throw reader.unexpected("a view")
    }
    self.init(panel: info.id)
    if let parse = info.view?.parseArgument { argument = try parse(&reader) }
  }
}
