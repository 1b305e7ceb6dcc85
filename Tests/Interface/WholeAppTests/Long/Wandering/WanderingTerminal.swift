import Engine
import Foundation
import Lessons
import Panels
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// A learner's files, and one process after another that uses them. It checks every screen for solutions.
struct WanderingTerminal {
  enum Setting: String, CaseIterable {
    case alone, assigned
    /// A seat starts outside its assignment, and the student goes in and out.
    case hosted
  }

  struct Failure: Error, CustomStringConvertible { let description: String }

  let setting: Setting
  var app: App
  /// Everything that has been done, for reproducing a failure.
  var trail = ""
  private(set) var isInAssignment: Bool
  private let folder: TemporaryFolder
  private let course: LessonLibrary
  private let assignedCourse: LessonLibrary
  private let assignment: Assignment
  /// An assignment's progress is kept apart from the course's.
  private var courseLedgers: [WanderedLesson: WorkLedger] = [:]
  private var assignedLedgers: [WanderedLesson: WorkLedger] = [:]

  init(_ setting: Setting) throws {
    self.setting = setting
    isInAssignment = setting == .assigned
    folder = try TemporaryFolder()
    for lesson in WanderedLesson.allCases {
      try lesson.text.write(
        toFile: "\(folder.path)/\(lesson.id).lesson.md", atomically: false, encoding: .utf8)
    }
    let search = LessonSearchPaths(folder: folder.path, environment: [:], workingFolder: "/")
    course = LessonLibrary(search, systems: .netsplit, panels: PanelInfo.lessonNames)
    let lines = [Assignment.header, "name week", "withhold solutions", "lesson \(WanderedLesson.graded.id)"]
    assignment = try Assignment(parsing: lines, library: course, knownLabs: [])
    let work = Coursework(
      assignment, student: "ada", seeds: [1], handInPath: folder.path + "/ada.submission", command: "")
    assignedCourse = LessonLibrary(
      search, systems: .netsplit, panels: PanelInfo.lessonNames, coursework: work)
    app = App(files: UserFiles(environment: ["HOME": folder.path]), library: course, theme: Theme())
    relaunch()
  }

  var run: LessonRun? { app.play?.lesson }
  var lesson: WanderedLesson? { run.flatMap { WanderedLesson(rawValue: $0.lesson.header.id) } }

  subscript(lesson: WanderedLesson) -> WorkLedger {
    get { (isInAssignment ? assignedLedgers : courseLedgers)[lesson] ?? WorkLedger() }
    set { if isInAssignment { assignedLedgers[lesson] = newValue } else { courseLedgers[lesson] = newValue } }
  }

  /// Starts a new process. Unless the last one has quit, that's the same as killing it.
  mutating func relaunch() {
    trail += " [launch]"
    let library = isInAssignment ? assignedCourse : course
    var environment = ["HOME": folder.path]
    if setting == .hosted { environment["NETSPLIT_HOSTED"] = "" }
    var files = UserFiles(
      environment: environment, workingFolder: folder.path, coursework: library.coursework)
    if setting == .hosted, !isInAssignment {
      var classwork = Classwork(student: "ada")
      classwork.assignments = [
        AssignmentStanding(assignment, file: "week.txt", handInPath: nil, drills: DrillCatalog())
      ]
      files.loadClasswork = { [classwork] in classwork }
    }
    app = App(files: files, library: library, theme: Theme())
  }

  /// Takes a hosted student to their class's menu.
  mutating func leaveAssignment() {
    guard setting == .hosted, isInAssignment else { return }
    isInAssignment = false
    relaunch()
  }

  mutating func press(_ names: String) throws {
    for key in Key.list(names) { try send(key, named: "\(key)") }
  }

  mutating func type(_ text: String) throws { try send(.paste(text), named: "\"\(text)\"") }

  mutating func enter(_ command: String) throws {
    trail += " :"
    _ = app.update(.character(":"))
    _ = app.update(.paste(command))
    try send(.enter, named: command)
  }

  private mutating func send(_ key: Key, named name: String) throws {
    trail += " " + name
    if app.update(key) == .quit {
      app.close()
      let destination = app.destination
      if let destination { isInAssignment = destination != .classMenu }
      relaunch()
      if case .assignment(_, let item?) = destination { try app.open(lesson: item) }
    }
    while app.hasPendingWork { app.doPendingWork() }
    try checkScreen()
  }

  private func checkScreen() throws {
    let unsolved = WanderedLesson.goals.filter { assignedLedgers[.graded]?.hasEverWon($0) != true }
    guard setting != .alone, !unsolved.isEmpty else { return }
    if lesson == .graded, app.play?.isShowingSolution == true || !isInAssignment {
      throw Failure(description: "the graded lesson is open with its solutions")
    }
    let screen = app.screenText
    if let goal = unsolved.first(where: { screen.contains(WanderedLesson.graded.secret(of: $0)) }) {
      throw Failure(description: "the explanation of \(goal) is on the screen")
    }
  }

  /// Compares what's on disk, which is all that a kill would leave, with what the learner has done.
  mutating func audit(hasWorked: Bool) throws {
    try checkScreen()
    let progress = app.files.progressFile.read().progress
    for lesson in WanderedLesson.allCases {
      if let problem = self[lesson].audit(progress, of: lesson.id, hasWorked: hasWorked) {
        throw Failure(description: "in \(lesson.title), \(problem)")
      }
    }
    guard isInAssignment else { return }
    let handedIn = (try? Submission(reading: folder.path + "/ada.submission"))?.wins.map(\.goal) ?? []
    if Set(handedIn) != Set(WanderedLesson.goals.filter(self[.graded].hasEverWon)) {
      throw Failure(description: "the wins that were handed in are \(handedIn)")
    }
  }
}
