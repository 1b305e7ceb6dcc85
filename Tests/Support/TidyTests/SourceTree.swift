import Foundation

/// The path and contents of one file in the project.
struct SourceFile {
  /// The path relative to the project root.
  let path: String
  let text: String
  let lines: [String]

  /// Returns the 1-based numbers of the lines that contain `substring`.
  func lineNumbers(of substring: String) -> [Int] {
    // Most files have no match, and one search of the whole text is faster than one per line.
    guard strstr(text, substring) != nil else { return [] }
    return lines.indices.filter { lines[$0].contains(substring) }.map { $0 + 1 }
  }

  /// The lines with comments and the contents of string literals removed.
  var code: [String] {
    lines.map { line in
      var text = ""
      var isQuoted = false
      var previous: Character = " "
      for character in line {
        if character == "\"", previous != "\\" { isQuoted.toggle() }
        if !isQuoted, character == "/", previous == "/" { return String(text.dropLast()) }
        if !isQuoted { text.append(character) }
        previous = character
      }
      return text
    }
  }
}

/// Reads the project's files. The root is located relative to this source file.
enum SourceTree {
  static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
    .deletingLastPathComponent()

  static func text(_ path: String) throws -> String {
    try String(contentsOf: root.appending(path: path), encoding: .utf8)
  }

  /// Returns the files under `folder` whose names end with `suffix`, sorted by path.
  static func files(in folder: String, suffix: String = ".swift") throws -> [SourceFile] {
    let names = try FileManager.default.subpathsOfDirectory(atPath: root.appending(path: folder).path())
    return try names.filter { $0.hasSuffix(suffix) }.sorted().map { name in
      let path = "\(folder)/\(name)"
      let text = try text(path)
      let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
      return SourceFile(path: path, text: text, lines: lines.last == "" ? lines.dropLast() : lines)
    }
  }

  /// Returns every Swift file in `Sources` and `Tests`.
  static func swiftFiles() throws -> [SourceFile] { try files(in: "Sources") + files(in: "Tests") }
}

/// A target in `Package.swift`, with its folder and the modules that it may import.
struct ManifestTarget {
  let name: String
  let path: String
  let isExecutable: Bool
  var dependencies: [String]

  /// Parses the manifest's targets, in order.
  static func all() throws -> [ManifestTarget] {
    let manifest = try SourceTree.text("Package.swift")
    let constructors = [".target(", ".testTarget(", ".executableTarget(", ".plugin("]
    guard let targetList = manifest.range(of: "targets: [") else { return [] }
    var targets: [ManifestTarget] = []
    var rest = manifest[targetList.upperBound...]
    while let start = constructors.compactMap({ rest.range(of: $0) }).min(by: {
      $0.lowerBound < $1.lowerBound
    }) {
      let body = argumentList(rest[start.upperBound...])
      let kind = rest[start]
      rest = rest[body.endIndex...]
      guard let name = quoted(after: "name: ", in: body) else { continue }
      let folder = kind == ".testTarget(" ? "Tests" : "Sources"
      targets.append(
        ManifestTarget(
          name: name, path: quoted(after: "path: ", in: body) ?? "\(folder)/\(name)",
          isExecutable: kind == ".executableTarget(", dependencies: dependencies(of: body)))
    }
    return targets
  }

  /// Returns the text before the first unmatched closing parenthesis.
  private static func argumentList(_ text: Substring) -> Substring {
    var depth = 1
    for index in text.indices {
      if text[index] == "(" { depth += 1 }
      if text[index] == ")" { depth -= 1 }
      if depth == 0 { return text[..<index] }
    }
    return text
  }

  /// Returns the contents of the first string literal after `label`.
  private static func quoted(after label: String, in text: Substring) -> String? {
    guard let start = text.range(of: label) else { return nil }
    let parts = text[start.upperBound...].split(separator: "\"", omittingEmptySubsequences: false)
    return parts.count > 1 ? String(parts[1]) : nil
  }

  private static func dependencies(of body: Substring) -> [String] {
    guard let start = body.range(of: "dependencies: [") else { return [] }
    var list = body[start.upperBound...]
    if let end = list.firstIndex(of: "]") { list = list[..<end] }
    // In `.product(name:package:)`, only the name is a module.
    let entries = list.replacing(#/, package: "[^"]*"/#, with: "")
    return entries.split(separator: "\"", omittingEmptySubsequences: false).enumerated()
      .filter { $0.offset % 2 == 1 }.map { String($0.element) }
  }
}
