import Engine
import Lessons

/// The shell commands that plain mode suggests. They stay in plain mode, in the same course, and in the
/// assignment, since work outside it earns nothing.
struct SuggestedCommands: Sendable {
  var coursework: Coursework?
  /// The options that chose the course, such as `--lessons DIR`, quoted for the shell.
  var options: [String] = []
  /// The name of the track that's being followed, unless it's the default.
  var track: String?
  /// A hosted student has no shell, and gets the commands of `PlainMenu` instead.
  private(set) var isHosted = false

  init() {}

  init(for app: App, options: [String]) {
    coursework = app.library.coursework
    self.options = options
    isHosted = app.files.seat != nil
    let usual = app.autosaver.progress.track ?? app.library.outline.defaultTrack.name
    if app.menu.track.name != usual, coursework == nil { track = app.menu.track.name }
  }

  var finalReview: String { isHosted ? inMenu("review final") : plain("netsplit review --final") }

  func test(of track: CourseOutline.Track) -> String {
    isHosted ? inMenu("review \(track.name)") : plain("netsplit review --track \(shellQuoted(track.name))")
  }

  func lesson(_ id: String) -> String {
    let subcommand = track.map { "learn --track \(shellQuoted($0))" } ?? "learn"
    return opening(id, with: subcommand, isAssigned: coursework?.seeds[id] != nil)
  }

  func challenge(_ id: String) -> String {
    opening(id, with: "challenges", isAssigned: coursework?.seeds[id] != nil)
  }

  func drill(_ id: DrillID) -> String {
    opening(id.subject, with: id.kind.rawValue, isAssigned: coursework?.drillSeeds[id] != nil)
  }

  /// Says how to read back what the app has recorded, if anything. It's one line, so that it can be pasted.
  func replayAdvice(for app: App) -> [String] {
    guard coursework == nil, let command = app.replayCommand else { return [] }
    return ["To replay what you did: \(withOptions(command + " --headless"))"]
  }

  /// Says how to do without the menu.
  var menuAdvice: String {
    let list = coursework.map { "\($0.command) --status" } ?? "netsplit lessons"
    let open = opening("NAME", with: "learn", isAssigned: true)
    return "Run \(withOptions(list)) to list the lessons, and \(open) to open one."
  }

  private func opening(_ id: String, with subcommand: String, isAssigned: Bool) -> String {
    if isHosted { return inMenu(id, isAssigned: isAssigned) }
    guard isAssigned, let coursework else { return plain("netsplit \(subcommand) \(shellQuoted(id))") }
    return plain("\(coursework.command) \(shellQuoted(id))")
  }

  private func inMenu(_ name: String, isAssigned: Bool = false) -> String {
    "`open \(name)` in the \(isAssigned ? "assignment's" : "class") menu"
  }

  private func plain(_ command: String) -> String { withOptions(command + " --plain") }
  private func withOptions(_ command: String) -> String { ([command] + options).joined(separator: " ") }
}
