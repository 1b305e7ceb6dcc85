import Testing

@Suite struct TidyTests {
  @Test func noLineIsLongerThan110Characters() throws {
    for file in try SourceTree.swift() {
      for (index, line) in file.lines.enumerated() where line.count > 110 {
        Issue.record("\(file.path):\(index + 1): \(line.count) characters")
      }
    }
  }

  @Test func noFileIsLongerThan500Lines() throws {
    let files = try SourceTree.swift()
    #expect(files.count > 100)
    for file in files where file.lines.count > 500 {
      Issue.record("\(file.path): \(file.lines.count) lines")
    }
  }

  @Test func noFunctionIsLongerThan60Lines() throws {
    // A literal inside a loop would be compiled again for each line.
    let head = #/ *([a-z@()]+ )*(func |init[(?<])/#
    var count = 0
    for file in try SourceTree.swift() {
      for (index, line) in file.lines.enumerated() where line.prefixMatch(of: head) != nil {
        let indent = line.prefix { $0 == " " }
        let end = file.lines[index...].firstIndex { $0.hasPrefix(indent + "}") } ?? index
        // A requirement of a protocol has no body.
        guard line.hasSuffix("{") || line.hasSuffix("("), end > index else { continue }
        count += 1
        if end - index + 1 > 60 { Issue.record("\(file.path):\(index + 1): \(end - index + 1) lines") }
      }
    }
    #expect(count > 500)
  }

  /// Modules of the toolchain, which no manifest names.
  private static let toolchain: Set = [
    "Foundation", "Dispatch", "Synchronization", "Testing", "PackagePlugin",
  ]

  @Test func everyTargetImportsWhatTheManifestNamesAndNothingElse() throws {
    let targets = try ManifestTarget.all()
    #expect(targets.count > 12)
    let statement = #/(@\w+ )?import (\w+)/#
    let programs = targets.filter(\.isProgram).map(\.name)
    for target in targets where target.name != "CTerminal" {
      var imported: Set<String> = []
      for file in try SourceTree.files(in: target.path) {
        for line in file.lines {
          if let match = line.wholeMatch(of: statement) {
            imported.insert(String(match.2))
          }
        }
      }
      imported.subtract(Self.toolchain)
      let named = Set(target.dependencies).subtracting(programs)
      #expect(imported.subtracting(named).sorted() == [], "imported by \(target.name), not in the manifest")
      #expect(named.subtracting(imported).sorted() == [], "in the manifest of \(target.name), not imported")
    }
  }

  @Test func `the manifest doesn't depend on the environment`() throws {
    #expect(try !SourceTree.text("Package.swift").contains("environment"))
  }

  @Test func `only the benchmarks and tests link the workloads`() throws {
    let users = try ManifestTarget.all().filter {
      $0.path.hasPrefix("Sources/") && $0.dependencies.contains("Workloads")
    }
    #expect(users.map(\.name) == ["netsplit-bench"])
  }

  @Test func allFilesBelongToATargetOfTheManifest() throws {
    let paths = try ManifestTarget.all().map { $0.path + "/" }
    for file in try SourceTree.swift() where !paths.contains(where: file.path.hasPrefix) {
      Issue.record("\(file.path) is built by no target")
    }
  }

  /// Where wall clocks, hashing order and the standard library's chance would break the determinism of runs.
  private static let deterministic = [
    "Engine", "Checkers", "HistoryAnalysis", "Systems", "Sessions", "Conditions", "Lessons", "Views", "TUI",
  ]
  /// Words that no code there may have. A word is a run of letters and digits.
  private static let bannedWords: Set<Substring> = [
    "Date", "shuffle", "shuffled", "randomElement", "hashValue", "ContinuousClock", "SuspendingClock",
    "SystemRandomNumberGenerator", "DispatchQueue",
  ]

  @Test(arguments: deterministic) func nothingBelowTheAppKnowsTimeChanceOrThreads(_ target: String) throws {
    // These words are harmless in other places. The pattern is slow, so it only sees lines that have one.
    let doubtful: Set<Substring> = ["random", "Task", "async"]
    let misuse = #/\.random\(|\bTask\b *[{.(]|\basync (?:let|throws)\b|\) async\b/#
    for file in try SourceTree.files(in: "Sources/\(target)") {
      for (index, line) in file.code.enumerated() {
        let words = line.split { !$0.isLetter && !$0.isNumber }
        if !Self.bannedWords.isDisjoint(with: words)
          || !doubtful.isDisjoint(with: words) && line.contains(misuse)
        {
          Issue.record("\(file.path):\(index + 1): \(line)")
        }
      }
    }
  }

  /// Files that touch the disk.
  private static let withPlatform: Set = [
    "Sources/Lessons/Course/LessonShelf.swift", "Sources/Sessions/Files/TextFile.swift",
  ]

  @Test(arguments: deterministic) func platformIsOnlyWhereFilesAreTouched(_ target: String) throws {
    let files = try SourceTree.files(in: "Sources/\(target)").filter {
      $0.lines.contains("import Platform")
    }
    #expect(Set(files.map(\.path)).subtracting(Self.withPlatform).sorted() == [])
  }

  @Test func `the program needs only the essentials of Foundation`() throws {
    let files = try SourceTree.files(in: "Sources").filter { $0.lines.contains("import Foundation") }
    #expect(files.map(\.path) == ["Sources/lesson-embedder/main.swift"])
  }

  @Test func `nothing reaches into a panel, and nothing reads the status back`() throws {
    let reaching = #/\wPanel\.self[^,]|as[?!] \w+Panel\b|(?:status|verdict)\.(?:has|contains)/#
    for file in try SourceTree.files(in: "Sources/App") + SourceTree.files(in: "Sources/Views") {
      for (index, line) in file.code.enumerated() where line.contains(reaching) {
        Issue.record("\(file.path):\(index + 1): \(line)")
      }
    }
  }

  @Test func systemsAreGroupedByChapter() throws {
    let chapters = try SourceTree.files(in: "lessons", ending: ".lesson.md").map { lesson in
      String(lesson.path.split(separator: "/")[1]).filter(\.isLetter)
    }
    let allowed = Set(chapters + ["shared"])
    for root in ["Sources/Systems", "Tests/SystemsTests"] {
      for file in try SourceTree.files(in: root) {
        let folders = file.path.split(separator: "/").dropFirst(2).dropLast()
        // `netsplit new system` puts its files at the top level.
        guard let folder = folders.first else { continue }
        #expect(allowed.contains(folder.lowercased()), "\(file.path)")
      }
    }
  }

  @Test func systemsDoNotRepeatTheirDescriptionInComments() throws {
    let systems = try SourceTree.files(in: "Sources/Systems").filter { file in
      file.code.contains { $0.contains(#/struct \w+: System\b/#) }
    }
    #expect(systems.count >= 3)
    for file in systems {
      #expect(!file.lines.contains { $0.hasPrefix("/// Source: ") }, "\(file.path)")
      #expect(!file.lines.contains { $0.hasPrefix("/// Left out: ") }, "\(file.path)")
    }
  }

  @Test func `every panel is in the catalog and has a folder of its own`() throws {
    let files = try SourceTree.files(in: "Sources/Views")
    let catalog = try #require(files.first { $0.path.hasSuffix("/PanelCatalog.swift") })
    let declaration = #/struct (\w+): Panel \{/#
    var folders: Set<[Substring]> = []
    for file in files {
      for line in file.code where line.hasSuffix(": Panel {") {
        let name = try #require(line.wholeMatch(of: declaration)).1
        #expect(catalog.lines.contains("  \(name).self,"), "\(name)")
        #expect(folders.insert(file.path.split(separator: "/").dropLast()).inserted, "\(file.path)")
      }
    }
    #expect(folders.count > 10)
  }

  @Test func neitherTheAppNorTheTerminalKnowsASystem() throws {
    let type = #/struct (\w+): System\b/#
    let name = #/name: "([a-z0-9-]+)", version:/#
    let systems = try SourceTree.files(in: "Sources/Systems").flatMap { file in
      file.code.compactMap { $0.firstMatch(of: type).map { String($0.1) } }
    }
    let names = try SourceTree.files(in: "Sources/Systems").flatMap { file in
      file.lines.compactMap { $0.firstMatch(of: name).map { String($0.1) } }
    }
    #expect(systems.count >= 3 && names.count == systems.count)
    for file in try ["App", "Views", "TUI"].flatMap({ try SourceTree.files(in: "Sources/\($0)") }) {
      for name in systems + names {
        for number in file.lineNumbers(of: name) { Issue.record("\(file.path):\(number) names \(name)") }
      }
    }
  }

  @Test func `App grows by adding collaborators, not extensions`() throws {
    let files = try SourceTree.files(in: "Sources").filter { $0.lines.contains("extension App {") }
    #expect(files.map(\.path) == [])
  }

  @Test func nothingIsLeftUndone() throws {
    // Written in parts, so that this file does not find itself.
    let marks = ["TO" + "DO", "FIX" + "ME", "XX" + "X:", "HA" + "CK"]
    for file in try SourceTree.swift() + SourceTree.files(in: "lessons", ending: ".md") {
      for number in marks.flatMap(file.lineNumbers) {
        Issue.record("\(file.path):\(number): \(file.lines[number - 1])")
      }
    }
  }
}
