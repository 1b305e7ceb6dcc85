import Testing

/// Keeps the folders and names in line with the design in `Sources/README.md`.
@Suite struct LayerTests {
  private static let layers: [Substring] = [
    "Support", "Simulator", "Models", "Programs", "Course", "Interface", "netsplit",
  ]

  /// Returns a target's position among the layers. Test code is on top of them all.
  private func level(of target: ManifestTarget) throws -> Int {
    let folders = target.path.split(separator: "/")
    guard folders[0] == "Sources" else { return Self.layers.count }
    return try #require(Self.layers.firstIndex(of: folders[1]), "\(target.path) isn't in a layer")
  }

  @Test func `no module imports a higher layer`() throws {
    let targets = try ManifestTarget.all()
    #expect(try Set(targets.map(level)).count == Self.layers.count + 1)
    for target in targets {
      for dependency in targets where target.dependencies.contains(dependency.name) {
        #expect(try level(of: dependency) <= level(of: target), "\(target.path) imports \(dependency.path)")
      }
    }
  }

  @Test func `only the executable imports the catalog of systems`() throws {
    let users = try ManifestTarget.all().filter {
      $0.path.hasPrefix("Sources/") && $0.dependencies.contains("Systems")
    }
    #expect(users.map(\.name) == ["netsplit"])
  }

  @Test func `each system's model, diagram, experiments and story share a folder`() throws {
    let conformance = #/(?:struct|extension) (\w+): (?:\w*System|Illustrated|Playable|Narrated)\b/#
    var count = 0
    for file in try SourceTree.files(ofModule: "Systems") + SourceTree.files(ofModule: "CoreSystems") {
      let folder = try #require(file.path.split(separator: "/").drop { $0 != "Models" }.dropFirst(2).first)
      for line in file.topLevelLines {
        guard let system = line.prefixMatch(of: conformance)?.1 else { continue }
        count += 1
        #expect(system.hasPrefix(folder), "\(file.path) has a part of \(system)")
      }
    }
    #expect(count > 100)
  }

  @Test func `no two modules declare a type with the same name`() throws {
    let declaration = #/(?:public |package |final |indirect )*(?:struct|enum|class|protocol) (\w+)/#
    var paths: [Substring: String] = [:]
    for file in try SourceTree.files(in: "Sources") {
      for line in file.topLevelLines {
        guard let name = line.prefixMatch(of: declaration)?.1 else { continue }
        if let other = paths.updateValue(file.path, forKey: name) {
          Issue.record("\(name) is declared in both \(other) and \(file.path)")
        }
      }
    }
    #expect(paths.count > 500)
  }
}

extension SourceFile {
  fileprivate var topLevelLines: [String] { lines.filter { $0.first?.isLetter == true } }
}
