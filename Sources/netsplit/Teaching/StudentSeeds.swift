import App
import Console
import Engine
import Lessons
import Platform
import Sessions
import Synchronization

/// A student's seeds in an assignment's lessons. Finding one can take seconds, so a file remembers them.
struct StudentSeeds {
  /// In the order of the assignment's lessons.
  let values: [UInt64]
  let receipts: [String]
  private let path: String
  private let savedReceipts: [String]

  /// Searches for any seeds that aren't remembered, and shows its progress meanwhile.
  init(of student: String, in assignment: Assignment) {
    let files = UserFiles(environment: ProcessInfo.processInfo.environment)
    path = files.seedsPath(of: student, in: assignment.name)
    savedReceipts = (try? TextFile(reading: path).lines) ?? []
    var assignment = assignment
    assignment.seedReceipts = savedReceipts
    values = Self.find(of: student, in: assignment)
    receipts = zip(values, assignment.lessons).map { assignment.receipt(for: $0, of: student, in: $1) }
  }

  private static func find(of student: String, in assignment: Assignment) -> [UInt64] {
    let lessons = assignment.lessons
    let known = lessons.compactMap { assignment.knownSeed(of: student, in: $0) }
    guard known.count < lessons.count else { return known }
    let isShown = FileDescriptor.standardError.isTerminal
    @Sendable func show(readyCount: Int) {
      let count = "\(readyCount) of \(counted(lessons.count, "lesson")) ready"
      if isShown { writeToStandardError("\rPreparing your version of the assignment: \(count)\u{1B}[K") }
    }
    show(readyCount: 0)
    defer { if isShown { writeToStandardError("\r\u{1B}[K") } }
    let readyCount = Mutex(0)
    return concurrentMap(lessons.count) { index in
      let seed = assignment.seed(of: student, in: lessons[index])
      readyCount.withLock { count in
        count += 1
        show(readyCount: count)
      }
      return seed
    }
  }

  /// Call this once the assignment's folder exists. If it fails, the next launch only has to search again.
  func save() {
    guard receipts != savedReceipts else { return }
    try? FilePath(path).replaceFile(with: receipts.map { $0 + "\n" }.joined())
  }
}
