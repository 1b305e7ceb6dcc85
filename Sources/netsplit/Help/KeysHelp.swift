import App
import Views

/// `netsplit help keys`: the key bindings, and how to use the features behind them.
enum KeysHelp {
  static var page: HelpPage {
    var page = HelpPage("Keys")
    page.say(
      """
      These keys work during a run. Press `?` to see them on screen; the footer shows the ones that are \
      useful right now. `netsplit keys` lists the command behind each key.
      """)
    for (title, bindings) in sections {
      page.section(title)
      page.list(bindings.map { ($0.keys.map(\.description).joined(separator: " "), $0.help) })
    }
    course(&page)
    asking(&page)
    past(&page)
    views(&page)
    comparison(&page)
    mouse(&page)
    return page
  }

  /// The global keys, grouped by topic, followed by each panel's own keys.
  private static var sections: [(title: String, bindings: [Binding])] {
    var sections: [(title: String, bindings: [Binding])] = []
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

  private static func course(_ page: inout HelpPage) {
    page.section("In the course menu")
    page.say(
      """
      netsplit opens with a menu of lessons, systems and recordings. No lesson is locked, and prerequisites \
      are only suggestions.
      """)
    page.list(Menu.keyTable.map { ($0.keys, $0.summary) })
    page.section("In a lesson")
    page.say(
      """
      To answer a question, press an option's number and then `enter`. If you like, use `left` and `right` \
      to say how sure you are before you submit. As a command, that's `answer 2` or `answer 2 sure 3`. Every \
      lesson ends with a recap, which you can print at any time with `netsplit recap LESSON`.
      """)
  }

  private static func asking(_ page: inout HelpPage) {
    page.section("Requests and settings")
    page.say(
      """
      Press `i` to send a request as a client. If the system has no clients, the request goes to the \
      selected node. Press `a` to change the system's settings. In a lesson, the ones that the current step \
      mentions are listed first.
      """)
  }

  private static func past(_ page: inout HelpPage) {
    page.section("Changing the past")
    page.say(
      """
      You can rewind and do something different. That starts a new branch of the run. The old future is \
      kept, and `z` brings it back. When the timeline has focus (press `tab` to get there), `up` and `down` \
      switch between branches.
      """)
    page.say(
      """
      While `V` shows one node's view, `.` and `,` step through that node's events only, and `[` and `]` \
      are off. Stopping anywhere else would give away something the node can't know.
      """)
    page.section("Timeline markers")
    page.list(TimelinePane.signTable.map { ($0.symbol, $0.meaning) })
  }

  private static func views(_ page: inout HelpPage) {
    page.section("Space-time, lists and charts")
    page.say(
      """
      The space-time diagram has a line for each node and shows every message from send to receive. The \
      arrow keys move between events, and `enter` picks one. Once you've picked two, press `1`, `2` or `3` \
      to say that the first is before, after or concurrent with the second, and netsplit explains why you're \
      right or wrong. After a wrong answer, both events stay picked. The diagram follows the playhead, or \
      scrolls back to the selected event. At 160x45 or larger it appears next to the cluster; press `t` once \
      to focus it and again to close it.
      """)
    page.say(
      """
      In the event list, the history, charts and the inspector, the arrow keys move a cursor and `enter` \
      jumps to that moment. The history shows the clients' requests and responses. If no order of operations \
      explains every response, it starts at the operation that doesn't fit and explains why.
      """)
  }

  private static func comparison(_ page: inout HelpPage) {
    page.section("Comparing two runs")
    page.say(
      """
      Press `b` to bookmark the run under a name, say alone. Then press `R` to replay it with one setting \
      changed, say as changed. `:compare alone changed` shows both runs at the same moment. Nodes that \
      differ are marked ≠, a list shows the differences, and the top line says when the runs diverge. `[` \
      and `]` jump to that moment. You can't change a run while comparing; press `esc` to end the comparison.
      """)
    page.say(
      """
      `:view runs` lists the bookmarked runs and the current one. Use `up`, `down` and `enter` to pick one \
      to compare with the current run.
      """)
  }

  private static func mouse(_ page: inout HelpPage) {
    page.section("The mouse")
    page.say(
      """
      Click something to select it, or click a key in the footer to press it. Drag along the timeline to \
      move through time. The wheel steps through events or scrolls text. Press `f12` to release the mouse so \
      that you can select text in your terminal.
      """)
  }
}
