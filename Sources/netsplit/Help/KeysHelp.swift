import App
import Panels

/// `netsplit help keys`: the key bindings, and how to use the features behind them.
enum KeysHelp {
  static var page: HelpPage {
    var page = HelpPage("Keys")
    page.addParagraph(
      """
      These keys work during a run. Press `?` to see them on screen; the footer shows the ones that are \
      useful right now. `netsplit help commands` lists the command behind each key.
      """)
    for (title, bindings) in sections {
      page.addSection(title)
      page.addTable(bindings.map { ($0.keys.map(\.description).joined(separator: " "), $0.help) })
    }
    explainCourse(on: &page)
    explainDrills(on: &page)
    explainRequests(on: &page)
    explainRewinding(on: &page)
    explainViews(on: &page)
    explainComparison(on: &page)
    explainMouse(on: &page)
    return page
  }

  /// The global keys, grouped by topic, followed by each panel's own keys.
  private static var sections: [(title: String, bindings: [KeyBinding])] {
    var sections: [(title: String, bindings: [KeyBinding])] = []
    for binding in CommandTable.bindings where !binding.keys.isEmpty {
      let title =
        binding.panel.map { "In the \($0.rawValue) panel" }
        ?? binding.topic
      if let index = sections.firstIndex(where: { $0.title == title }) {
        sections[index].bindings.append(binding)
      } else {
        sections.append((title, [binding]))
      }
    }
    return sections.filter { $0.bindings[0].panel == nil } + sections.filter { $0.bindings[0].panel != nil }
  }

  private static func explainCourse(on page: inout HelpPage) {
    page.addSection("In the course menu")
    page.addParagraph(
      """
      netsplit opens with a menu of lessons, systems and recordings. No lesson is locked, and prerequisites \
      are only suggestions.
      """)
    page.addTable(Menu.keyTable.map { ($0.keys, $0.summary) })
    page.addSection("In a lesson")
    page.addParagraph(
      """
      To answer a question, press an option's number. If you like, first use `left` and `right` to say how \
      sure you are. As a command, that's `answer 2` or `answer 2 sure 3`. `space` starts a run and continues \
      from a pause, and `enter` skips to the next pause. A request runs the clock until it has a response; \
      to make two overlap, press `space` right after sending the first. Every lesson ends with a recap, \
      which you can print at any time with `netsplit recap LESSON`.
      """)
  }

  private static func explainDrills(on page: inout HelpPage) {
    page.addSection("On call and in an interview")
    page.addParagraph(
      """
      These screens have their own keys, which the footer shows. At the console and in an interview, `?` \
      explains them. `X` exports a replay and a report. You can leave with `q`, and resume from the menu. \
      With `--plain`, type `help` to list the commands.
      """)
  }

  private static func explainRequests(on page: inout HelpPage) {
    page.addSection("Requests and settings")
    page.addParagraph(
      """
      Press `i` to send a request as a client. If the system has no clients, the request goes to the \
      selected node. Press `a` to open the system's settings beside the picture, and change them with the \
      arrow keys or the mouse. `enter` lets you type an exact value. In a lesson, the settings that it \
      mentions are listed first.
      """)
    page.addParagraph(
      """
      In free play, a system opens running under a background workload, which `W` switches off and on. `E` \
      lists a few experiments, such as crashing the leader, and `z` undoes one as a whole.
      """)
  }

  private static func explainRewinding(on page: inout HelpPage) {
    page.addSection("Changing the past")
    page.addParagraph(
      """
      You can rewind and do something different. That starts a new branch of the run. The old future is \
      kept, and `z` brings it back. When the timeline has focus (press `tab` to get there), `up` and `down` \
      switch between branches.
      """)
    page.addParagraph(
      """
      While `V` shows one node's view, `.` and `,` step through that node's events only, and `[` and `]` \
      are off. Stopping anywhere else would give away something the node can't know.
      """)
    page.addSection("Timeline markers")
    page.addTable(TimelinePane.markerHelp.map { ($0.symbol, $0.meaning) })
  }

  private static func explainViews(on page: inout HelpPage) {
    page.addSection("Space-time and lists")
    page.addParagraph(
      """
      The space-time diagram has a line for each node and shows every message from send to receive. The \
      arrow keys move between events, and `enter` picks one. Once you've picked two, press `1`, `2` or `3` \
      to say that the first is before, after or concurrent with the second, and netsplit explains why you're \
      right or wrong. After a wrong answer, both events stay picked. The diagram follows the playhead, or \
      scrolls back to the selected event. At 160x45 or larger it appears next to the cluster; press `t` once \
      to focus it and again to close it.
      """)
    page.addParagraph(
      """
      In the event list, the history and the inspector, the arrow keys move a cursor and `enter` \
      jumps to that moment. The history shows the clients' requests and responses. If no order of operations \
      explains every response, it starts at the operation that doesn't fit and explains why.
      """)
  }

  private static func explainComparison(on page: inout HelpPage) {
    page.addSection("Comparing two runs")
    page.addParagraph(
      """
      Press `b` to bookmark the run under a name such as `alone`. Then press `R` to replay it with one \
      setting changed, under a name such as `changed`. `:compare alone changed` shows both runs at the same \
      moment. Nodes that differ are marked ≠, a list shows the differences, and the top line says when the \
      runs diverge. `[` and `]` jump to that moment. You can't change a run while comparing; press `esc` to \
      end the comparison.
      """)
  }

  private static func explainMouse(on page: inout HelpPage) {
    page.addSection("The mouse")
    page.addParagraph(
      """
      Click something to select it, or click a key in the footer to press it. Drag along the timeline to \
      move through time. The wheel steps through events or scrolls text. Press `f12` to release the mouse so \
      that you can select text in your terminal.
      """)
  }
}
