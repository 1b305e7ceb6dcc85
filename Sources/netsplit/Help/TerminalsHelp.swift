import App
import Console
import Drawing
import TUI

/// `netsplit help terminals`: which terminals work, what they can show, and how to use the program
/// without a screen.
enum TerminalsHelp {
  static var page: HelpPage {
    var page = HelpPage("Terminals")
    page.say(
      """
      The program works in every terminal that can move its cursor, from 40x12 on. 80x24 shows all panels. \
      However the program ends, by a key, a signal or a crash, it leaves the terminal as it was.
      """)
    page.section("Colours and signs")
    page.say(
      """
      The program asks the terminal once for its background, and takes colours that suit it. \
      With 256 colours or more the program uses all of its colours. With 8 colours or none it says the same \
      by shapes and words. The Linux console, a VT100 and a locale that is not UTF-8 get signs of plain \
      ASCII. So does a terminal that draws the lines of boxes two cells wide, as some do for Chinese, \
      Japanese and Korean. These options choose otherwise:
      """)
    page.list([
      ("--glyphs LEVEL", GlyphLevel.allCases.map(\.rawValue).joined(separator: ", ")),
      ("--theme NAME", Palette.Name.allCases.map(\.rawValue).joined(separator: ", ")),
    ])
    page.say("`netsplit help files` tells how to keep such a choice.")
    page.section("Variables of the environment")
    page.list([
      ("TERM", "the type of the terminal; the program knows from it what the terminal can do"),
      ("TERM_PROGRAM", "Apple's terminal is not asked what it would show as text"),
      ("NO_COLOR", "when it is set, there are no colours"),
      ("COLORFGBG", "says whether the background is light, where the terminal does not answer that"),
      ("LC_ALL, LC_CTYPE, LANG", "the locale, which says whether the terminal shows UTF-8"),
      ("SSH_CONNECTION", "over ssh the program draws 10 times a second instead of 30"),
    ])
    page.section("Other keyboards")
    page.say(
      """
      On a Russian, Ukrainian or Greek keyboard each letter works as the Latin letter on the same key. \
      Full-width letters work as the usual ones. The command line takes what you type, so it needs Latin \
      letters.
      """)
    page.section("Mouse and clipboard")
    page.say(
      """
      Terminals that are like xterm report the mouse, also through tmux and screen. `f12` gives the mouse \
      back to the terminal. `Y` copies the text of a panel to the clipboard of the terminal (OSC 52). tmux \
      passes the text on when it has the line `set -g set-clipboard on` in its configuration.
      """)
    page.say(
      """
      No letter of a pasted text works as a key. In a run its lines stand in the command line one after \
      another, and `enter` runs each of them. In the course, pasted text does nothing. The Linux console and \
      some old terminals do not mark pasted text, so there its letters are keys.
      """)
    page.section("Slow lines")
    page.say(
      """
      A terminal that does not read for a while misses pictures, but no key that you press is lost. Where a \
      terminal can hold a picture back until it is whole, the program asks it to.
      """)
    page.section("Without a screen")
    page.say(
      """
      `netsplit learn ID --plain` tells a lesson line by line: for screen readers, serial lines and scripts. \
      `learn` does this by itself where TERM is dumb or the output is a pipe. It prints sentences of at most \
      \(PlainText.comfortableWidth) columns, and nothing that moves a cursor.
      """)
    page.say(
      """
      The questions there are numbered, and `enter` alone goes on. Every line of the command line works, and \
      so does every key as a line of its own. `play` runs to the next thing that matters, `step` goes on by \
      one event, `seek 4s` goes to a time, `status` says where everything stands, and `help` lists the rest. \
      Progress is shared with the screen. The same lines always give the same words, because no real time \
      passes.
      """)
    page.say(
      """
      `netsplit review --plain` does the same with the questions that are due. Every other verb that needs a \
      screen ends with status \(ExitStatus.noTerminal.rawValue) where there is none.
      """)
    return page
  }
}
