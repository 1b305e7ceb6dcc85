import Engine
import Export
import Lessons
import Panels
import Sessions
import Stage
import Stories
import TUI

/// Films an excerpt for someone who comes across it, and can neither pause it nor ask what it is.
///
/// ```text
/// the premise ──▶ the story, a sentence at a time ──▶ the impact, and the command to try it
/// ```
struct ClipFilm {
  private static let tick = ReplayFilm.tick
  /// The longest that it may take to get from one sentence to the next, unless there's more to read.
  private static let storyGap = Duration.seconds(3)
  /// The same between a scenario's captions, where there's nothing to read on the way.
  private static let captionGap = Duration.milliseconds(1500)
  /// With this many ticks between frames, little is left but a frame for each sentence.
  private static let maxStride = 32
  /// A longer story than this gets fewer frames a second, which keeps a video quick to make.
  private static let linesPerStride = 15
  /// A note or a description can be any length.
  private static let maxParagraphLength = 800

  private(set) var film: Film
  private var view: ClipView
  private let progress: (any ProgressReporting)?
  private var pauses: [Footage.Pause] = []
  /// How much longer the caption has to stay up.
  private var timeToRead = Duration.zero
  private var weight = 0
  private var maxGap = storyGap

  /// - Throws: `ReplayError` if an attempt can't be played, or `ExportError`.
  init(of excerpt: Excerpt, camera: Camera, progress: (any ProgressReporting)?) throws {
    self.progress = progress
    if case .sitting(let recording) = excerpt, recording.attempts.count > 1 {
      film = camera.makeFilm(titled: recording.title)
      view = ClipView(camera: camera, title: recording.title)
      try append(recording)
      return
    }
    let (replayed, heading, extent) = try excerpt.lastAttempt(progress: progress)
    film = camera.makeFilm(titled: heading.title)
    view = ClipView(camera: camera, title: heading.title, detail: heading.attemptTitle)
    var notes = [heading.damage, replayed.caveat]
    if case .footage(let footage, _) = excerpt {
      // Notes are among the script's lines already.
      pauses = footage.pauses.filter { $0.note == nil }
      notes.append(footage.note)
    }
    let script = ClipScript(replayed, during: try extent.times(from: replayed.opening, to: replayed.end))
    try append(script, opening: script.premise + notes.compactMap(\.self).uniqued(), budget: camera.budget)
    close(script, isLast: true)
  }

  private mutating func append(_ recording: LoadedRecording) throws {
    let count = recording.attempts.count
    var premise: [String] = []
    try recording.playThrough(progress: progress) { autoplay, index in
      let replayed = autoplay.replayed
      let script = ClipScript(replayed, during: replayed.now...replayed.end)
      view.detail = "\(recording.label(ofAttempt: index)) of \(count)"
      film.markers.append(Film.Marker(frameIndex: film.frames.count, kind: .setting, label: view.detail))
      let retry = "**Another try,** from \(script.startText)."
      let notes = [index == 0 ? recording.damage : nil, replayed.caveat].compactMap(\.self)
      let opening = (index > 0 && script.premise == premise ? [retry] : script.premise) + notes
      premise = script.premise
      try append(script, opening: opening, budget: view.camera.budget / count)
      // A verdict says enough about an attempt that isn't the last.
      if index == count - 1 || replayed.verdict == nil || replayed is ReplayedDrill {
        close(script, isLast: index == count - 1)
      }
    }
  }

  /// Adds the opening and the story. To stay within the budget, it gives up motion, but never a sentence.
  private mutating func append(_ script: ClipScript, opening: [String], budget: Int) throws(ExportError) {
    progress?.start("Drawing the clip")
    var replayed = script.replayed
    replayed.seek(to: script.range.lowerBound)
    replayed.rewindInstant()
    view.isCrowded = !(replayed is ReplayedRun) && view.camera.size.height < 28
    var paragraphs = opening.map { $0.truncated(to: Self.maxParagraphLength) }
    if let time = script.premiseTime, opening.starts(with: script.premise),
      replayed.narration.contains(where: { !$0.isSetup && ($0.time <= time) != ($0.time < replayed.now) })
    {
      var described = script.replayed
      described.seek(to: time)
      show(view.pages(of: paragraphs), titled: "The setup", over: described)
      paragraphs = ["Here's the story from \(script.startText)."]
    }
    show(view.pages(of: paragraphs + script.recap), titled: "The setup", over: replayed)
    weight = 0
    maxGap = script.captions == nil ? Self.storyGap : Self.captionGap
    var stride = 1 + script.lines.count / Self.linesPerStride
    var take = self
    while try !take.tell(
      script, from: replayed, stride: stride, budget: stride < Self.maxStride ? budget : .max)
    {
      take = self
      stride *= 2
    }
    self = take
  }

  /// Returns false as soon as the frames are over the budget.
  private mutating func tell(_ script: ClipScript, from start: any ReplayedAttempt, stride: Int, budget: Int)
    throws(ExportError) -> Bool
  {
    var replayed = start
    var beats: [(line: NarrationLine, spotlit: PlayScreen?)] = script.lines.map { ($0, nil) }
    for pause in script.captions ?? pauses
    where script.range.contains(pause.instant) && pause.instant != script.closing?.instant {
      guard let text = withoutKeyAdvice(pause.message) else { continue }
      beats.append((NarrationLine(time: pause.instant, kind: .event, text: text), pause.play))
    }
    beats.sort { $0.line.time < $1.line.time }
    for (index, (line, spotlit)) in beats.enumerated() {
      if progress?.report(Double(index) / Double(beats.count)) == false { throw .canceled }
      play(&replayed, to: line.time, stride: stride)
      while replayed.isBetweenMoves,
        !replayed.narrationSoFar.contains(where: { $0.time == line.time && $0.text == line.text })
      {
        replayed.step(isForward: true)
      }
      film.markers.append(Highlight(line).marker(atFrame: film.frames.count))
      view.spotlit = spotlit
      let told = beats[..<index].suffix(view.captionSize.height).filter { $0.spotlit == nil }.map(\.line)
      let pane = NarrationPane(lines: [line], end: replayed.end, now: replayed.now, theme: view.camera.theme)
      if pane.minRows(width: view.captionSize.width) <= view.captionSize.height {
        show(.story(told + [line]), saying: line.text, over: replayed)
      } else {
        show(
          view.pages(of: [line.text]), titled: storyTimeText(line.onset, beside: replayed.now), over: replayed
        )
      }
      if spotlit != nil {
        // A lesson's remark is in the present tense, so it's only true of this picture.
        finishReading()
        view.caption = .story(told)
        view.spotlit = nil
      }
      if weight > budget { return false }
    }
    play(&replayed, to: script.range.upperBound, stride: stride)
    return weight <= budget
  }

  /// Plays up to the moves of an instant, slowly enough that the caption has been read by then.
  private mutating func play(_ replayed: inout any ReplayedAttempt, to stop: Instant, stride: Int) {
    let step = Self.tick * stride
    var timeLeft = max(maxGap, timeToRead)
    while replayed.now < stop {
      let distance = stop - replayed.now
      var span = replayed.simulatedTime(for: step)
      // What follows a sentence is the most worth seeing, so only the second half of a gap is hurried.
      if timeLeft <= maxGap / 2 { span = max(span, distance * (step / max(step, timeLeft))) }
      span = min(span, distance * (step / max(step, timeToRead)))
      replayed.seek(to: timeLeft <= step ? stop : replayed.now + span)
      guard replayed.now < stop, timeLeft > step else {
        if replayed.moveCount(at: stop) > 0 { replayed.rewindInstant() }
        break
      }
      addFrame(of: replayed, for: step, isMoving: true)
      timeLeft -= step
    }
    finishReading()
  }

  /// Adds the impact, with as much of the ending as fits beside it.
  private mutating func close(_ script: ClipScript, isLast: Bool) {
    var replayed = script.replayed
    replayed.seek(to: script.range.upperBound)
    let invitation = isLast ? ["**Try it:** \(script.invitation)"] : []
    var paragraphs = script.impact.isEmpty ? script.ending : script.impact
    if !(replayed is ReplayedComparison) { paragraphs = [paragraphs.joined(separator: " ")] }
    for sentence in script.ending where !script.impact.isEmpty {
      let longer = ["\(paragraphs[0]) \(sentence)"]
      guard view.pages(of: longer + invitation).count == 1 else { break }
      paragraphs = longer
    }
    let title = script.impact.isEmpty ? "At the end" : "Impact"
    var pages = view.pages(of: paragraphs + invitation)
    let ownPage = isLast && pages.count > view.pages(of: paragraphs).count ? [pages.removeLast()] : []
    view.spotlit = script.closing?.play
    show(pages, titled: title, over: replayed)
    view.spotlit = nil
    show(ownPage, titled: "Your turn", over: replayed)
    finishReading()
    if isLast { film.hold(for: Camera.finalHold) }
  }

  // MARK: Frames

  private mutating func show(
    _ pages: [[TextRows.Row]], titled title: String, over replayed: any ReplayedAttempt
  ) {
    for rows in pages {
      let text = rows.map { $0.spans.map(\.text).joined() }.joined(separator: " ")
      show(.page(title: title, rows: rows), saying: text, over: replayed)
    }
  }

  /// The picture stands still for the first half of the time that the caption takes to read.
  private mutating func show(
    _ caption: ClipView.Caption, saying text: String, over replayed: any ReplayedAttempt
  ) {
    finishReading()
    view.caption = caption
    timeToRead = readingTime(of: text)
    addFrame(of: replayed, for: timeToRead / 2, isMoving: false)
  }

  private mutating func finishReading() {
    film.hold(for: max(.zero, timeToRead))
    timeToRead = .zero
  }

  private mutating func addFrame(of replayed: any ReplayedAttempt, for length: Duration, isMoving: Bool) {
    var run = replayed as? ReplayedRun
    run?.finishLoading()
    let screen = view.screen(of: run ?? replayed, isMoving: isMoving)
    timeToRead -= length
    guard !isMoving || !screen.changes(from: film.lastScreen).isEmpty else { return film.hold(for: length) }
    film.append(screen, showing: replayed.now, for: length)
    weight += film.frames[film.frames.count - 1].weight
  }
}

extension ClipScript {
  fileprivate var startText: String {
    range.lowerBound == .zero ? "the start" : storyTimeText(range.lowerBound)
  }
}

extension ReplayedAttempt {
  /// What the viewer should know about the recording, if anything.
  fileprivate var caveat: String? {
    rerunNotice ?? (self as? ReplayedRun).flatMap { joinedNotices($0.remark, $0.wordingNotice) }
  }
}
