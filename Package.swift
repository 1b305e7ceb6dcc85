// swift-tools-version: 6.2
import PackageDescription

/// Lets other modules specialize and inline a module's code, which makes the generic engine about five times
/// faster. `Tests/specialization` checks that it still works.
let crossModuleOptimized: [SwiftSetting] = [
  .unsafeFlags(["-cross-module-optimization"])
]

/// For the modules that account for most of a simulation's time, which are optimized even in a debug build.
let alwaysOptimized: [SwiftSetting] = [
  .unsafeFlags(["-O", "-wmo", "-num-threads", "2"], .when(configuration: .debug))
]

/// For tests, and for code that runs only once per key press or subcommand. Optimization would account for
/// four fifths of their compile time.
let unoptimized: [SwiftSetting] = [.unsafeFlags(["-Onone"], .when(configuration: .release))]

let cWarnings: [CSetting] = [.enableWarning("all"), .enableWarning("extra")]

/// Each lab's text, and the pieces of the starter files: for each language, a library and the stubs.
let labResources: [Resource] = {
  let labs = [
    "echo", "unique-ids", "broadcast", "counter", "kafka", "transactions", "election", "raft-log",
    "raft-persistence", "lin-kv",
  ]
  let languages = [("Python", "py"), ("Go", "go"), ("JavaScript", "js"), ("Swift", "swift.txt")]
  let starters = languages.flatMap { folder, suffix in
    ["node", "stubs"].map { "Starters/\(folder)/\($0).\(suffix)" }
  }
  return (labs.map { "Texts/\($0).md" } + starters).map(Resource.embedInCode)
}()

let package = Package(
  name: "netsplit",
  platforms: [.macOS(.v15)],  // for Synchronization and Int128
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-system", from: "1.4.0"),
  ],
  targets: [
    .target(name: "Engine", swiftSettings: alwaysOptimized + crossModuleOptimized),
    .target(name: "Checkers", dependencies: ["Engine"]),
    .target(name: "HistoryAnalysis", dependencies: ["Checkers", "Engine"]),
    .target(name: "Maelstrom", dependencies: ["HistoryAnalysis", "Checkers", "Engine"]),
    .target(name: "Diagrams", dependencies: ["Engine"]),
    .target(name: "OnlineShop", dependencies: ["Diagrams", "Engine"], swiftSettings: alwaysOptimized),
    .target(
      name: "Systems", dependencies: ["OnlineShop", "Diagrams", "HistoryAnalysis", "Checkers", "Engine"]),
    .target(name: "Workloads", dependencies: ["Engine"]),
    .target(name: "Sessions", dependencies: ["Checkers", "Engine", "Platform"]),
    .target(
      name: "OwnNodes", dependencies: ["Maelstrom", "Sessions", "Diagrams", "Checkers", "Engine", "Platform"]),
    .target(
      name: "ModelChecking", dependencies: ["Sessions", "Checkers", "Engine"], swiftSettings: alwaysOptimized),
    .target(name: "Wording", dependencies: ["Sessions", "Engine"]),
    .target(name: "LessonTexts", plugins: ["EmbedLessons"]),
    .plugin(
      name: "EmbedLessons", capability: .buildTool(),
      dependencies: ["lesson-embedder"],
      path: "Sources/EmbedLessons"),
    .executableTarget(name: "lesson-embedder"),
    .target(name: "Conditions", dependencies: ["Sessions", "Checkers", "Engine"]),
    .target(
      name: "Lessons",
      dependencies: ["LessonTexts", "Conditions", "Sessions", "Engine", "Platform"]),
    .target(
      name: "Labs", dependencies: ["Lessons", "Engine"], resources: labResources, swiftSettings: unoptimized),
    .target(name: "Incidents", dependencies: ["Lessons", "Conditions", "Sessions", "Engine"]),
    .target(name: "Interviews", dependencies: ["Lessons", "Engine"]),
    .target(name: "TUI", swiftSettings: alwaysOptimized + crossModuleOptimized),
    .target(name: "CSupervisor", cSettings: cWarnings),
    .target(name: "CPlatform", cSettings: cWarnings),
    .target(
      name: "Platform",
      dependencies: ["CPlatform", .product(name: "SystemPackage", package: "swift-system")]),
    .target(
      name: "CTerminal",
      dependencies: ["CPlatform"],
      cSettings: cWarnings,
      linkerSettings: [
        .linkedLibrary("ncursesw", .when(platforms: [.linux])),
        .linkedLibrary("ncurses", .when(platforms: [.macOS])),
      ]),
    .target(name: "Curses", dependencies: ["TUI", "CTerminal", "Platform"]),
    .target(
      name: "Views",
      dependencies: ["TUI", "Lessons", "Conditions", "Wording", "Sessions", "Diagrams", "Checkers", "Engine"]),
    .target(
      name: "Drills",
      dependencies: [
        "Interviews", "Incidents", "OnlineShop", "Views", "TUI", "Lessons", "Diagrams", "Engine",
      ],
      swiftSettings: unoptimized),
    .target(
      name: "Export",
      dependencies: ["TUI", "Lessons", "Wording", "Sessions", "Engine", "Platform"],
      resources: [
        .embedInCode("Site/Resources/site.css"),
        .embedInCode("Site/Resources/site.js"),
        .embedInCode("Site/Resources/search.js"),
        .embedInCode("Web/Resources/film.js"),
        .embedInCode("Web/Resources/screen.js"),
        .embedInCode("Web/Resources/player.js"),
        .embedInCode("Web/Resources/player.css"),
        .embedInCode("Web/Resources/player-page.css"),
      ]),
    .target(
      name: "App",
      dependencies: [
        "Export", "Views", "TUI", "Labs", "Lessons", "Conditions", "Wording", "Sessions", "Diagrams",
        "Checkers", "Engine", "Platform",
      ],
      swiftSettings: unoptimized),
    .target(
      name: "Console",
      dependencies: [
        "Sessions", "Engine", "Platform", .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      swiftSettings: unoptimized),
    .executableTarget(
      name: "netsplit-bench",
      dependencies: [
        "ModelChecking", "OwnNodes", "Maelstrom", "Workloads", "Systems", "Console", "App", "Views", "Curses",
        "TUI",
        "Lessons", "Sessions",
        "HistoryAnalysis", "Checkers", "Engine", "Platform",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      exclude: ["README.md", "textual_peer.py"],
      swiftSettings: unoptimized),
    .executableTarget(
      name: "netsplit",
      dependencies: [
        "Drills", "Incidents", "Interviews", "ModelChecking",
        "OwnNodes", "Maelstrom", "Wording", "Systems", "Console", "App", "Export", "Views", "Curses", "TUI",
        "Labs", "Lessons", "Sessions", "HistoryAnalysis", "Checkers", "Engine", "Platform", "CSupervisor",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      swiftSettings: unoptimized),
    .target(name: "TestSupport", dependencies: ["TUI", "Platform"], path: "Tests/TestSupport"),
    .target(name: "Sampling", path: "Tests/Sampling"),
    // Unoptimized so that runtime traps keep their messages, which ExitTests looks for.
    .executableTarget(
      name: "terminal-probe",
      dependencies: ["Curses", "TUI", "TestSupport", "Platform"],
      path: "Tests/TerminalProbe",
      swiftSettings: unoptimized),
    .testTarget(name: "EngineTests", dependencies: ["Sampling", "Wording", "Sessions", "Systems", "Engine"]),
    .testTarget(name: "CheckersTests", dependencies: ["Sampling", "HistoryAnalysis", "Checkers", "Engine"]),
    .testTarget(
      name: "SystemsTests",
      dependencies: [
        "Sampling", "TestSupport", "Workloads", "Wording", "Sessions", "Systems", "OnlineShop",
        "HistoryAnalysis", "Checkers", "Engine",
      ]),
    .testTarget(
      name: "SessionsTests",
      dependencies: ["Sampling", "Wording", "Sessions", "Systems", "HistoryAnalysis", "Checkers", "Engine"]),
    .testTarget(
      name: "LessonsTests",
      dependencies: [
        "Sampling", "TestSupport", "Views", "Lessons", "Conditions", "Wording", "Sessions", "Systems",
        "Engine",
      ]),
    .testTarget(name: "MaelstromTests", dependencies: ["Sampling", "Maelstrom", "Engine"]),
    .testTarget(
      name: "IncidentsTests",
      dependencies: ["Sampling", "TestSupport", "Incidents", "OnlineShop", "Lessons", "Engine"]),
    .testTarget(name: "InterviewsTests", dependencies: ["Sampling", "Interviews", "Lessons", "Engine"]),
    .testTarget(
      name: "ModelCheckingTests",
      dependencies: ["Sampling", "ModelChecking", "Lessons", "Sessions", "Systems", "Engine"]),
    .testTarget(name: "TUITests", dependencies: ["TUI"]),
    .testTarget(name: "CursesTests", dependencies: ["Curses", "TUI", "TestSupport", "terminal-probe"]),
    .testTarget(
      name: "AppTests",
      dependencies: [
        "Sampling", "TestSupport", "App", "Views", "TUI", "Lessons", "Conditions", "Wording", "Sessions",
        "Workloads", "Systems", "OnlineShop", "Diagrams", "Checkers", "Engine", "Platform",
      ]),
    .testTarget(
      name: "ExportTests",
      dependencies: [
        "Sampling", "TestSupport", "App", "Export", "Views", "TUI", "Lessons", "Sessions", "Systems",
        "Engine", "Platform", "netsplit",
      ]),
    .testTarget(
      name: "EndToEndTests",
      dependencies: ["App", "Sampling", "TestSupport", "TUI", "Lessons", "Sessions", "Systems", "netsplit"]),
    .testTarget(
      name: "OwnNodesTests",
      dependencies: [
        "Sampling", "TestSupport", "App", "Views", "TUI", "Labs", "Lessons", "OwnNodes", "Maelstrom",
        "Systems", "Sessions", "Diagrams", "HistoryAnalysis", "Checkers", "Engine", "Platform", "netsplit",
      ]),
    .testTarget(
      name: "DrillsTests",
      dependencies: [
        "Sampling", "TestSupport", "Drills", "App", "Interviews", "Incidents", "OnlineShop", "Views", "TUI",
        "Lessons",
        "Systems", "Engine",
      ]),
    .testTarget(name: "TidyTests"),
  ],
  swiftLanguageModes: [.v6]
)

for target in package.targets where target.isTest {
  target.swiftSettings = unoptimized
}
