import App
import Console
import Lessons
import Sessions

/// `netsplit help files`: the files that netsplit saves, its settings, and where it looks for lessons.
enum FilesHelp {
  static var page: HelpPage {
    var page = HelpPage("Files")
    page.say("Nothing that netsplit saves leaves this machine.")
    page.section("Saved files")
    page.say("These are stored in \(place(.state)):")
    page.list(PersonalFiles.Part.allCases.map { ($0.rawValue, $0.sentence) })
    page.say(
      """
      If these files can't be written, netsplit still works, but it warns you and exits with status \
      \(ExitStatus.cannotOpen.rawValue).
      """)
    progress(&page)
    page.section("Recordings")
    page.say(
      """
      Every run is recorded as you play, so you can quit at any time. The next time you start, netsplit \
      offers to continue with your labels and node's view intact. `netsplit replay FILE` plays a recording \
      back. `:save-scenario FILE` saves the current run as a scenario and a run for use in a lesson. \
      `:save-run FILE` saves it as a recording to share, including any notes you added with `:note`.
      """)
    page.say(
      """
      A recording ends with a digest, which `replay` checks. For a long run the digest covers the time of \
      every event and the final state, but only a sample of the messages, so quitting stays fast. If the \
      model or the lesson has changed since you left, netsplit says what changed and continues in a new \
      file, leaving the original as it was. A lesson step starts over when your run no longer fits it.
      """)
    settings(&page)
    page.section("Lessons")
    page.say("netsplit looks for lessons in these places, and uses the first one that has any:")
    page.list(LessonPlaces.sentences.enumerated().map { ("\($0 + 1)", $1) })
    page.say(
      """
      To add your own lessons, put them in \(place(.data, "lessons")). `netsplit lessons` lists every lesson \
      it finds.
      """)
    return page
  }

  /// Describes the location of a folder or subfolder, and the environment variable that overrides it.
  private static func place(_ folder: PersonalFolder, _ subfolder: String? = nil) -> String {
    let suffix = "/netsplit" + (subfolder.map { "/\($0)" } ?? "")
    return "`~/\(folder.usual)\(suffix)`, or in `$\(folder.variable)\(suffix)` if that variable is set"
  }

  private static func progress(_ page: inout HelpPage) {
    page.section("Progress")
    page.say(
      """
      Each answer is saved with its date and your confidence, if you gave one. Two copies of netsplit can \
      save progress at the same time without losing anything. If the file is damaged or was written by a \
      newer version, netsplit sets it aside as `progress.kept-1`, tells you, and starts a new one.
      """)
    page.list(
      [
        ("netsplit progress export FILE", "writes your progress to a file"),
        ("netsplit progress import FILE", "merges in progress from another machine"),
        (
          "netsplit progress reset",
          "clears all progress and keeps a backup; `--lesson ID` clears just one lesson"
        ),
        (
          "netsplit stats", "counts your answers by option and confidence, and your hints by lesson"
        ),
      ], column: 30)
    page.say(
      """
      End-of-lesson questions come back for review, with different names and shuffled options. They're due \
      after 2, 6 and 15 more lessons, or after 1, 5 and 21 days, whichever comes first. A wrong answer \
      restarts the schedule. Press `v` in the course menu, or run `netsplit review`, to answer the questions \
      that are due. The ones you were sure of but got wrong come first.
      """)
  }

  private static func settings(_ page: inout HelpPage) {
    page.section("Settings")
    page.say(
      """
      Put settings such as `theme light`, one per line, in \
      `~/\(PersonalFolder.configuration.usual)/netsplit/config`, or in \
      `$\(PersonalFolder.configuration.variable)/netsplit/config` if that variable is set. `#` starts a \
      comment. `:set theme light` changes a setting until you quit.
      """)
    page.list(
      Setting.names.map { name in
        (name, "\(Setting.purpose(of: name)): \(Setting.values(of: name).joined(separator: ", "))")
      })
    page.say(
      """
      By default, the theme matches your terminal's background, and playback is slow enough to follow the \
      messages. The lesson language comes from LANGUAGE, LC_ALL, LC_MESSAGES or LANG; the interface itself \
      is always in English. The options `--theme`, `--glyphs` and `--lang` apply to one session only.
      """)
  }
}
