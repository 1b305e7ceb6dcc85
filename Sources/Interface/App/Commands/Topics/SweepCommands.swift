import Engine
import Lessons
import ManyRuns
import Sessions

/// Repeats the learner's moves at each value of a setting, or follows up on the curve that it drew.
enum DrawCurveCommand: NamedCommand {
  enum Format: String, CaseIterable { case svg, png, csv }

  case choose
  /// Without any values, it chooses some.
  case start(name: String, values: String)
  /// Opens the median run of a point, counting from 1.
  case watch(Int)
  case measure(String)
  /// Repeats the sweep under a heavier load.
  case moreLoad
  case export(Format, isDark: Bool = false)

  static let name: String = "sweep"
  static let bindings: [RunBinding] = [
    RunBinding.keyless(
      "sweep a setting: repeat your moves at each value, and draw the curve", DrawCurveCommand.choose
    )
    .refused(refusal)
  ]

  static let row: Picker.Row = Picker.Row(
    title: "Sweep a setting", detail: "how far does it scale? was that luck?",
    command: DrawCurveCommand.choose,
    summary: "Repeat your moves at each value of one setting, or on other seeds, and draw the curve.")

  /// - Parameter unavailable: The names of the formats that can't be made here.
  static func exportPicker(without unavailable: [String]) -> Picker {
    let choices: [(title: String, format: Format, isDark: Bool)] = [
      ("A chart for a slide", .svg, false), ("Every run, for a spreadsheet", .csv, false),
      ("A chart for a dark slide", .svg, true), ("The chart as a picture", .png, false),
      ("The dark chart as a picture", .png, true),
    ]
    let rows: [Picker.Row] = choices.filter { !unavailable.contains($0.format.rawValue) }.map {
      Picker.Row(
        title: $0.title, detail: $0.format.rawValue.uppercased(),
        command: DrawCurveCommand.export($0.format, isDark: $0.isDark))
    }
    return Picker(title: "Export the curve", rows: rows)
  }

  var arguments: String {
    switch self {
    case .choose: ""
    case .start(let name, let values): values.isEmpty ? name : "\(name) \(values)"
    case .watch(let number): "watch \(number)"
    case .measure(let name): "measure \(name)"
    case .moreLoad: "more"
    case .export(let format, let isDark): "export \(format.rawValue)\(isDark ? " dark" : "")"
    }
  }

  var traits: CommandTraits { [.hiddenInNodeView, .omittedFromPlainHelp] }

  static func parse(rawLine line: String) throws(Diagnostic) -> Self? {
    let words = line.replacing("=", with: " ").split(separator: " ").dropFirst().map(String.init)
    guard let first = words.first, words.count > 1, !["watch", "export", "more"].contains(first) else {
      return nil
    }
    let rest = words.dropFirst().joined(separator: " ")
    return first == "measure" ? .measure(rest) : .start(name: first, values: rest)
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    if reader.take(word: "watch") {
      return .watch(try reader.integer("a point's number", in: 1...Sweep.maxPoints))
    }
    if reader.take(word: "export") {
      let format: Format = try reader.choice(of: Format.self)
      return .export(format, isDark: format != .csv && reader.take(word: "dark"))
    }
    if reader.take(word: "more") { return .moreLoad }
    if reader.take(word: "measure") { return .measure(try reader.name("a measure").text) }
    reader.offer(.parameter)
    reader.offer(words: ["seed", "traffic"] + NetworkSetting.allCases.map(\.name))
    return reader.isAtEnd
      ? .choose : .start(name: try reader.name("a setting", dashes: true).text, values: "")
  }

  /// A sweep isn't offered anywhere that a what-if isn't. A lesson's last page has a curve of its own.
  @Sendable static func refusal(in play: PlayScreen) -> Refusal? {
    guard
      play.isFreePlay || play.lesson?.isFinished == true && play.lesson?.lesson.header.curve.isEmpty == false
    else { return .needsFreePlay }
    if play.course.withholdsExperiments {
      return .explained("Your assignment withholds solutions, and a sweep could give one away.")
    }
    if play.world.schema.isExternal {
      return .explained("Your own nodes can't be swept. To try them on many seeds, use netsplit test.")
    }
    return play.isFreePlay ? StoryAccess(play).refusal : nil
  }

  /// Returns the list of what can be varied.
  static func picker(for run: Run, measure: Int? = nil, isFirst: Bool = true) -> Picker {
    Picker(
      title: "Vary what?",
      rows: SweepVariable.offered(for: run, tries: isFirst).map {
        Picker.Row(
          title: $0.label, detail: $0.summary,
          command: StartSweepCommand(run: run, name: $0.name, values: "", measure: measure),
          summary: "\($0.summary)\($0 == .seed ? "" : ".") Each run repeats your moves.")
      })
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let refusal = Self.refusal(in: play) { return .refused(refusal, command: Self.name) }
    do throws(SweepError) {
      switch self {
      case .choose:
        guard let lesson = play.lesson else { return .present(Self.picker(for: play.session.run)) }
        return play.pause(toPresent: SweepDialog(try Sweep(curveOf: lesson.lesson), offersHunt: false))
      case .start(let name, let values):
        let run =
          if let lesson = play.lesson { try Sweep(curveOf: lesson.lesson).original } else { play.session.run }
        return .redirect(StartSweepCommand(run: run, name: name, values: values))
      case .watch, .measure, .moreLoad, .export:
        guard let search = play.dialogs.latest(SweepDialog.self) else {
          return .invalid("There's no curve yet. \(press: Advice("E", command: Self.name)) to draw one.")
        }
        return try followUp(on: search)
      }
    } catch { return .invalid(error.sentence) }
  }

  private func followUp(on search: SweepDialog) throws(SweepError) -> CommandOutcome? {
    let sweep = search.sweep
    switch self {
    case .choose, .start: return nil
    case .watch(let number):
      guard number <= sweep.points.count, let spread = sweep.spread(ofPoint: number - 1, by: search.measure)
      else {
        return .invalid("The curve has no run at point \(number).")
      }
      return .redirect(WatchPointCommand(point: number - 1, seed: spread.runs[spread.medianIndex].run.seed))
    case .measure(let name):
      var chart: SweepDialog = search
      chart.chosenMeasure = try sweep.measure(named: name)
      return .present(chart, message: "")
    case .moreLoad:
      guard case .moreLoad(_, let load)? = sweep.moreLoad else {
        return .invalid("This sweep has no steady load that can be raised.")
      }
      return .redirect(search.restart(load: load))
    case .export(let format, let isDark):
      guard !search.isWorking else {
        return .invalid("Let the sweep finish first, or \(press: .escape) to stop it.")
      }
      let stem = "\(sweep.original.scenario.system.name)-by-\(sweep.variable.name)"
      let text = format == .csv ? sweep.csv : sweep.svg(of: search.measure, isLight: !isDark)
      if format == .png { return .request(.writeNewPNG(stem: stem, svg: text)) }
      let summary = format == .csv ? "a row for each run" : "a chart"
      return .request(.writeNewFile(stem: stem, suffix: ".\(format.rawValue)", text: text, summary: summary))
    }
  }
}

/// Starts a sweep of a run that may not be the one on the screen.
struct StartSweepCommand: UserCommand {
  let run: Run
  let name: String
  let values: String
  var measure: Int?
  var load: Value?

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let world = run.scenario == play.session.scenario ? play.session.worldAtEnd : run.scenario.initialWorld
    do {
      var sweep: Sweep = try Sweep(run, at: world, varying: name, over: values)
      sweep.raisedLoad = load
      let own = sweep.points.firstIndex { $0.value == sweep.variable.value(in: world, of: run.scenario) }
      let offersHunt: Bool = FindBreakCommand.refusal(in: play) == nil
      return play.pause(
        toPresent: SweepDialog(sweep, measure: measure, selecting: own ?? 0, offersHunt: offersHunt))
    } catch { return .invalid(error.sentence) }
  }
}

/// Opens one of a sweep's runs, as a run of its own.
struct WatchPointCommand: UserCommand {
  let point: Int
  let seed: UInt64
  var explains: Bool = false

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard let sweep = play.dialogs.latest(SweepDialog.self)?.sweep else { return nil }
    do {
      return .request(.visitScenario(try sweep.file(ofPoint: point, seed: seed), explains: explains))
    } catch { return .invalid("That run can't be watched. \(error.description)") }
  }
}

extension SweepError {
  fileprivate var sentence: StatusText { StatusText(description.capitalizedFirst + ".") }
}
