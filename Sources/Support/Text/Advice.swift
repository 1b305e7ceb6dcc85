/// Something that a message tells the learner to do. The screen names its key, and plain mode its command.
public struct Advice: Equatable, Sendable {
  /// The key, as the screen writes it.
  public let key: String
  /// What to type in plain mode, or nil if the key is pressed there too.
  public let command: String?

  /// Returns a key that has no command. Plain mode takes its name on a line by itself.
  public static func key(_ key: String) -> Advice { Advice(key, command: key) }

  public init(_ key: String, command: String?) {
    self.key = key
    self.command = command
  }

  public static let enter: Advice = Advice("Enter", command: nil)
  public static let escape: Advice = Advice("Esc", command: "esc")
  public static let leave: Advice = .key("q")
  public static let help: Advice = Advice("?", command: "help")
  public static let export: Advice = Advice("X", command: "export")

  public static let play: Advice = Advice("Space", command: "play")
  public static let step: Advice = Advice(".", command: "step")
  public static let nextMarker: Advice = Advice("]", command: "mark next")
  public static let undo: Advice = Advice("z", command: "undo")
  public static let startOver: Advice = Advice("0", command: "reset")

  public static let hint: Advice = Advice("H", command: "hint")
  public static let skip: Advice = Advice("G", command: "skip")
  public static let previousPage: Advice = Advice("Backspace", command: "previous")
  public static let contents: Advice = Advice("J", command: "contents")
  public static let detour: Advice = Advice("P", command: "break")
  public static let retime: Advice = Advice("B", command: "retime")

  public static let heal: Advice = Advice("h", command: "heal")
  public static let selectMessage: Advice = Advice("m", command: "select message")
  public static let resumeTraffic: Advice = Advice("T", command: "traffic on")
  public static let experiments: Advice = Advice("E", command: "experiments")

  public static let hunt: Advice = Advice("E", command: "hunt")
  public static let why: Advice = Advice("W", command: "why")
  public static let about: Advice = Advice("B", command: "about")
  public static let problems: Advice = Advice("!", command: "problems")
  public static let leaveNodeView: Advice = Advice("v", command: "node-view off")
  public static let closeNodeView: Advice = Advice("Esc", command: "node-view off")
}
