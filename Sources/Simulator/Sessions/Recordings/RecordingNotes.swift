import Engine

/// A view that the learner opened during a run. In a recording, it's a line such as:
/// ```
/// view space-time 1.2s node=n3 shows=logs+voters
/// ```
package struct OpenedView: Equatable, Sendable {
  static let keyword = "view"

  package var time: Instant
  /// What the interface calls it. A replay skips a name that it doesn't know.
  package let name: String
  /// The node whose knowledge limited what was shown, if any.
  package let node: String?
  /// The name of the system's picture followed by its options, or nothing for the usual picture.
  package let picture: [String]
  /// The picture's position in the menu, counting from 1, which is how releases before 1.4 identified it.
  package private(set) var pictureNumber: Int?
  /// The node that the inspector was showing, if it was open.
  package var inspectedNode: String?
  /// The interface's name for the clocks under the picture, if the learner had chosen any or turned them off.
  package var clocks: String?
  /// The interface's name for the request that was being followed, if one was.
  package var request: String?
  /// Nil if there was no screen, or the recording is from before release 1.4.
  package var arrangement: Arrangement?

  package init(_ name: String, node: String? = nil, picture: [String] = [], at time: Instant) {
    self.name = name
    self.node = node
    self.picture = picture
    self.time = time
  }

  /// Parses what follows the keyword.
  init(_ reader: inout TokenReader) throws(Diagnostic) {
    name = try reader.name("the name of a view", dashes: true).text
    time = try reader.position().instant
    let fields = try RecordingFields(ending: &reader)
    node = fields["node"]
    picture = fields["shows"]?.split(separator: "+").map(String.init) ?? []
    pictureNumber = try fields.positiveNumber("picture")
    inspectedNode = fields["inspects"]
    clocks = fields["clocks"]
    request = fields["follows"]
    arrangement = fields["layout"].flatMap(Arrangement.init)
  }

  package var line: String {
    let fields = [
      node.map { " node=\($0)" }, picture.isEmpty ? nil : " shows=" + picture.joined(separator: "+"),
      inspectedNode.map { " inspects=\($0)" }, clocks.map { " clocks=\($0)" },
      request.map { " follows=\($0)" }, arrangement.map { " layout=\($0.text)" },
    ]
    return "\(Self.keyword) \(name) \(Position(time).text)" + fields.compactMap(\.self).joined()
  }

  /// Returns whether both show the same thing, whenever they were opened and however they were arranged.
  package func looksLike(_ other: OpenedView) -> Bool {
    name == other.name && node == other.node && picture == other.picture
      && pictureNumber == other.pictureNumber && request == other.request
  }
}

/// The views that were opened on the current branch of a run, in order.
struct ViewHistory {
  /// Each attempt keeps a copy, so a huge file could otherwise fill the memory.
  private static let maxCount = 500

  private(set) var views: [OpenedView] = []

  mutating func add(_ view: OpenedView) {
    views.removeAll { $0.time > view.time }
    views = views.suffix(Self.maxCount - 1) + [view]
  }

  /// Forgets what was opened after a moment in the past, except that the latest view is still open.
  mutating func branch(at time: Instant) {
    guard var latest = views.last, latest.time > time else { return }
    latest.time = time
    add(latest)
  }
}

/// A prediction that a run has tested. In a recording, it's the question, the learner's answer, the right
/// answer and the number of the attempt whose run tested it:
/// ```
/// prediction "Who gets the seat?" "Ana" "Both of them" attempt=2
/// ```
package struct RecordedPrediction: Equatable, Sendable {
  static let keyword = "prediction"
  /// Starts the line that follows with its `words`.
  static let wordsPrefix: String = "+asked "

  package let question: String
  package let answer: String
  package let rightAnswer: String
  /// Nil in a recording from before release 1.4, which didn't keep that run.
  package let attempt: Int?
  /// How many of the sitting's attempts had begun by then.
  package private(set) var attemptCount = 0
  /// Why the right answer is right, and then the title and the paragraphs of the page that asked. Releases up
  /// to 1.7 didn't record them.
  package var words: [String] = []

  package init(question: String, answer: String, rightAnswer: String, attempt: Int) {
    self.attempt = attempt
    self.question = question
    self.answer = answer
    self.rightAnswer = rightAnswer
  }

  /// Parses what follows the keyword.
  init(_ reader: inout TokenReader, attemptCount: Int) throws(Diagnostic) {
    question = try reader.quotedString()
    answer = try reader.quotedString()
    rightAnswer = try reader.quotedString()
    self.attemptCount = attemptCount
    attempt = try RecordingFields(ending: &reader).positiveNumber("attempt")
  }

  package var line: String {
    ([Self.keyword] + [question, answer, rightAnswer].map(RecordingText.quoted)).joined(separator: " ")
      + (attempt.map { " attempt=\($0)" } ?? "")
  }

  package var lines: [String] {
    words.isEmpty
      ? [line] : [line, Self.wordsPrefix + words.map(RecordingText.quoted).joined(separator: " ")]
  }
}
