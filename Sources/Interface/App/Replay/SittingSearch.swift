import Engine
import Panels
import Sessions
import Stories

/// A place in a recording. As a command, it takes the player there.
package struct ReplayMoment: Sendable {
  package static let start = ReplayMoment(attempt: 0)

  /// The attempt's index.
  let attempt: Int
  /// When to pause, or nil to play the attempt from its start.
  let time: Instant?
  /// What to search the attempt for, once it's open.
  var searchText: String?
  /// What the status line says on arrival.
  var message = ""

  package init(attempt: Int, time: Instant? = nil) {
    self.attempt = attempt
    self.time = time
  }
}

extension ReplayMoment: UserCommand {
  /// Only the player offers this command, and it goes there itself.
  func run(in play: inout PlayScreen) -> CommandOutcome? { .ignored }
}

/// Looks for some text in every attempt of a sitting, in the background.
struct SittingSearch: Sendable {
  struct Match: Sendable {
    let text: String
    let moment: ReplayMoment
  }

  /// Keeps one repetitive attempt from crowding out the rest.
  private static let maxMatchesPerAttempt = 5

  let text: String
  let job: Job<[Match]>

  init(for text: String, in recording: LoadedRecording) {
    self.text = text
    job = Job { Self.matches(for: text, in: recording, progress: $0) }
  }

  /// Searches the stories, titles, goals and questions. The raw events count only if none of those match.
  private static func matches(for text: String, in recording: LoadedRecording, progress: JobProgress)
    -> [Match]
  {
    var matches: [Match] = []
    var eventMatches: [Match] = []
    for (index, attempt) in recording.attempts.enumerated() {
      guard progress.report(Double(index) / Double(recording.attempts.count)) else { break }
      guard let replayed = try? recording.simulate(attempt: index) else { continue }
      matches += Self.matches(for: text.lowercased(), in: replayed, titled: attempt.summary.title, at: index)
      guard matches.isEmpty, let run = replayed as? ReplayedRun, hasEvent(matching: text, in: run) else {
        continue
      }
      var moment = ReplayMoment(attempt: index, time: run.end)
      moment.searchText = text
      eventMatches.append(Match(text: "Among the events of \"\(attempt.summary.title)\"", moment: moment))
    }
    return matches.isEmpty ? eventMatches : matches
  }

  private static func matches(
    for needle: String, in replayed: any ReplayedAttempt, titled title: String, at index: Int
  ) -> [Match] {
    let headings = [title, replayed.goal ?? ""] + replayed.predictions.map(\.question)
    var found = replayed.narration.filter { $0.text.lowercased().contains(needle) }.map { ($0.text, $0.time) }
    if found.isEmpty, let heading = headings.first(where: { $0.lowercased().contains(needle) }) {
      found = [(heading, replayed.opening)]
    }
    return found.prefix(maxMatchesPerAttempt).map { markup, time in
      let text = markup.filter { !"*`".contains($0) }
      var moment = ReplayMoment(attempt: index, time: time)
      moment.message = "Found: \(text)"
      return Match(text: text, moment: moment)
    }
  }

  private static func hasEvent(matching text: String, in run: ReplayedRun) -> Bool {
    var context = run.play.context
    context.searchText = text
    // The list of events falls back on the story exactly when it finds nothing.
    let intents = run.play.workspace.preview(.find(isNewSearch: true), to: .events, in: context)
    return intents?.contains { if case .searchStory = $0 { true } else { false } } == false
  }

  func picker(of matches: [Match], in recording: LoadedRecording) -> Picker {
    let rows = matches.map { match in
      let place =
        "\(recording.label(ofAttempt: match.moment.attempt)), \(storyTimeText(match.moment.time ?? .zero))"
      return Picker.Row(title: place, detail: match.text, command: match.moment)
    }
    return Picker(title: "\(quotedForMessage(text)) in this recording", rows: rows)
  }
}
