/// How an interview works.
enum InterviewHelp {
  static let stages: [InterviewNote] = [
    .heading("How the interview goes"),
    .item("**Requirements.** Ask a few questions. What you don't ask about still applies.", mark: "1"),
    .item("**Estimate.** Size the problem, to within a factor of three.", mark: "2"),
    .item("**Design.** Choose the components, and each operation's path through them.", mark: "3"),
    .item("**Test.** Peak traffic and failures hit your design. Retest all you like.", mark: "4"),
    .item("**Curveball.** The requirements change, and your design has to follow.", mark: "5"),
    .item("**Follow-ups.** Predict how your own design behaves.", mark: "6"),
    .text("To pass, meet every requirement within the budget, before and after the curveball."),
    .text("Your last test counts, unless you change back to a design that you tested earlier."),
  ]

  static let keys: [(key: String, purpose: String)] = [
    ("↑↓", "Select a question or a choice, or else scroll. PgUp and PgDn always scroll."),
    ("←→", "Change the choice. A component with a count of 0 is left out."),
    ("1-9", "Ask that question, or give that answer."),
    ("Enter", "Test the design, skip to the report, or continue."),
    ("Space", "Pause a test or a replay."),
    ("Tab", "Show your notes, or flip between the whiteboard and the text."),
    ("r", "Revise a design after its test."),
    ("n", "Move on to the next stage. You can't come back."),
    ("X", "Export a replay and a report."),
    ("Esc", "Go to the menu."),
  ]
}
