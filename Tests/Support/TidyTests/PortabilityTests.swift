import Testing

/// Keeps the differences between Linux and macOS in one place.
@Suite struct PortabilityTests {
  private static let platformLayer = [
    "Sources/Support/Platform/", "Tests/Support/TestSupport/OperatingSystem.swift",
  ]

  private func filesOutsideThePlatformLayer() throws -> [SourceFile] {
    try SourceTree.swiftFiles().filter { !Self.platformLayer.contains(where: $0.path.hasPrefix) }
  }

  @Test func `only the platform layer imports system libraries`() throws {
    let modules = ["Glibc", "Musl", "Darwin", "FoundationEssentials", "SystemPackage", "CPlatform"]
    let imports = try filesOutsideThePlatformLayer().flatMap { file in
      modules.filter { !file.lineNumbers(of: "import \($0)").isEmpty }.map { "\(file.path): \($0)" }
    }
    // TextLayout needs only `wcwidth`. Importing Platform would make the models depend on Foundation.
    #expect(imports == ["Sources/Support/TextLayout/Widths.swift: CPlatform"], "Import Platform instead.")
  }

  @Test func `only the platform layer branches on the operating system`() throws {
    for file in try filesOutsideThePlatformLayer() {
      let candidates = ["#if ", "#elseif "].flatMap(file.lineNumbers)
      for lineNumber in candidates where file.lines[lineNumber - 1].contains(#/\b(os|canImport)\(/#) {
        Issue.record("\(file.path):\(lineNumber): move this branch into Platform")
      }
    }
  }
}
