// swift-tools-version: 6.2
import PackageDescription

/// Whether warnings are errors in our own targets. Only `Tests/run` sets this variable, because a newer
/// compiler with new warnings must not prevent an installation.
let isStrict = Context.environment["NETSPLIT_STRICT"] != nil
let strict: [SwiftSetting] =
  (isStrict ? [.treatAllWarnings(as: .error)] : [])
  // An installed program needs no debug information, which takes a tenth of the build time. The flag
  // goes to the frontend, because SwiftPM puts its own `-g` behind our flags for the driver.
  + [.unsafeFlags(["-Xfrontend", "-gnone"], .when(configuration: .release))]
let strictC: [CSetting] =
  [.enableWarning("all"), .enableWarning("extra")] + (isStrict ? [.treatAllWarnings(as: .error)] : [])

/// Settings for modules whose code the compiler may specialise and inline in other modules. The generic
/// engine is about five times faster when it is compiled for each system. The access to a cell of a
/// canvas is inlined.
let specialised: [SwiftSetting] =
  strict + [.unsafeFlags(["-cross-module-optimization"], .when(configuration: .release))]

/// Settings for tests, and for code that runs once for a verb, a key or a page. Optimising takes four fifths
/// of the time to compile. What runs for each event or each cell stands in the other modules.
let unoptimised: [SwiftSetting] = strict + [.unsafeFlags(["-Onone"], .when(configuration: .release))]

let package = Package(
  name: "netsplit",
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.5.0")
  ],
  targets: [
    .target(name: "Engine", swiftSettings: specialised),
    .target(name: "Checkers", dependencies: ["Engine"], swiftSettings: strict),
    .target(name: "HistoryAnalysis", dependencies: ["Checkers", "Engine"], swiftSettings: strict),
    .target(name: "Systems", dependencies: ["Engine"], swiftSettings: strict),
    .target(name: "Workloads", dependencies: ["Engine"], swiftSettings: strict),
    .target(name: "Sessions", dependencies: ["Checkers", "Engine"], swiftSettings: strict),
    .target(name: "Wording", dependencies: ["Sessions", "Engine"], swiftSettings: strict),
    .target(name: "LessonTexts", swiftSettings: strict, plugins: [.plugin(name: "EmbedLessons")]),
    .plugin(
      name: "EmbedLessons", capability: .buildTool(), dependencies: [.target(name: "lesson-embedder")],
      path: "Sources/EmbedLessons"),
    .executableTarget(name: "lesson-embedder", swiftSettings: unoptimised),
    .target(name: "Conditions", dependencies: ["Sessions", "Checkers", "Engine"], swiftSettings: strict),
    .target(
      name: "Lessons",
      dependencies: ["LessonTexts", "Conditions", "Sessions", "Engine"],
      swiftSettings: unoptimised),
    .target(name: "TUI", swiftSettings: specialised),
    .target(name: "CMemory", cSettings: strictC),
    .target(name: "CTerminal", cSettings: strictC, linkerSettings: [.linkedLibrary("ncursesw")]),
    .target(name: "Curses", dependencies: ["TUI", "CTerminal"], swiftSettings: strict),
    .target(
      name: "Drawing", dependencies: ["TUI", "Wording", "Sessions", "Checkers", "Engine"],
      swiftSettings: strict),
    .target(
      name: "App",
      dependencies: ["Drawing", "TUI", "Lessons", "Conditions", "Wording", "Sessions", "Checkers", "Engine"],
      swiftSettings: unoptimised),
    .target(
      name: "Console",
      dependencies: [
        "Sessions", "Engine", .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      swiftSettings: unoptimised),
    .target(
      name: "Benchmarks",
      dependencies: [
        "Workloads", "Systems", "Console", "App", "Drawing", "Curses", "TUI", "Lessons", "Sessions",
        "HistoryAnalysis", "Checkers", "Engine",
        "CTerminal", .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      swiftSettings: unoptimised),
    .executableTarget(
      name: "netsplit",
      dependencies: [
        "Benchmarks", "Systems", "Console", "App", "Drawing", "Curses", "TUI", "Lessons", "Sessions",
        "HistoryAnalysis", "Checkers", "Engine",
        "CMemory", .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ],
      swiftSettings: unoptimised),
    .target(
      name: "TestSupport", dependencies: ["CTerminal", "TUI"], path: "Tests/TestSupport",
      swiftSettings: strict),
    .target(name: "Sampling", path: "Tests/Sampling", swiftSettings: unoptimised),
    // Like App, it keeps the messages of runtime traps in a release build. EndingTests looks for one.
    .executableTarget(
      name: "terminal-probe", dependencies: ["Curses", "TUI", "TestSupport"], path: "Tests/TerminalProbe",
      swiftSettings: unoptimised),
    .testTarget(
      name: "EngineTests", dependencies: ["Sampling", "Wording", "Sessions", "Systems", "Engine"],
      swiftSettings: unoptimised),
    .testTarget(
      name: "CheckersTests", dependencies: ["Sampling", "HistoryAnalysis", "Checkers", "Engine"],
      swiftSettings: unoptimised),
    .testTarget(
      name: "SystemsTests",
      dependencies: ["Sampling", "Workloads", "Wording", "Sessions", "Systems", "Engine"],
      swiftSettings: unoptimised),
    .testTarget(
      name: "SessionsTests",
      dependencies: ["Sampling", "Wording", "Sessions", "Systems", "HistoryAnalysis", "Checkers", "Engine"],
      swiftSettings: unoptimised),
    .testTarget(
      name: "LessonsTests",
      dependencies: ["Sampling", "Lessons", "Conditions", "Wording", "Sessions", "Systems", "Engine"],
      swiftSettings: unoptimised),
    .testTarget(name: "TUITests", dependencies: ["TUI"], swiftSettings: unoptimised),
    .testTarget(
      name: "CursesTests", dependencies: ["TUI", "TestSupport", "terminal-probe"],
      swiftSettings: unoptimised),
    .testTarget(
      name: "AppTests",
      dependencies: [
        "Sampling", "App", "Drawing", "TUI", "Lessons", "Conditions", "Wording", "Sessions", "Workloads",
        "Systems", "Checkers", "Engine",
      ],
      swiftSettings: unoptimised),
    .testTarget(
      name: "EndToEndTests",
      dependencies: ["Sampling", "TestSupport", "TUI", "Sessions", "Systems", "netsplit"],
      swiftSettings: unoptimised),
    .testTarget(name: "TidyTests", swiftSettings: unoptimised),
  ],
  swiftLanguageModes: [.v6]
)

/// Leaves out the tests of all other modules. `Tests/run Engine` sets this variable to `Engine`.
if let module = Context.environment["NETSPLIT_TESTS_OF"] {
  package.targets.removeAll { $0.type == .test && $0.name != "\(module)Tests" }
}
