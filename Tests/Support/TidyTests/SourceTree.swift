import Foundation
import TestSupport
import Testing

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

/// Reads the project's files.
enum SourceTree {
  static func text(_ path: String) throws -> String {
    try String(contentsOf: projectRoot.appending(path: path), encoding: .utf8)
  }

  /// Returns the Swift files under a folder of `Sources` or `Tests`, sorted by path.
  static func files(in folder: String) throws -> [SourceFile] {
    try #require(FileManager.default.fileExists(atPath: projectRoot.appending(path: folder).path()))
    return try swiftFiles().filter { $0.path.hasPrefix(folder + "/") }
  }

  /// Reads the files under `folder` whose names end with `suffix`, sorted by path.
  static func files(in folder: String, suffix: String) throws -> [SourceFile] {
    let names = try FileManager.default.subpathsOfDirectory(
      atPath: projectRoot.appending(path: folder).path())
    return try names.filter { $0.hasSuffix(suffix) }.sorted().map { name in
      let path = "\(folder)/\(name)"
      let text = try text(path)
      let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
      return SourceFile(path: path, text: text, lines: lines.last == "" ? lines.dropLast() : lines)
    }
  }

  /// Returns the Swift files of a module, wherever the manifest puts it.
  static func files(ofModule name: String) throws -> [SourceFile] {
    try files(in: #require(try ManifestTarget.all().first { $0.name == name }, "no module \(name)").path)
  }

  /// Reading these takes seconds, so the tests share them.
  private static let allSwiftFiles = Result {
    try ["Sources", "Tests"].flatMap { try files(in: $0, suffix: ".swift") }
  }

  /// Returns every Swift file in `Sources` and `Tests`.
  static func swiftFiles() throws -> [SourceFile] { try allSwiftFiles.get() }
}

/// A target in `Package.swift`, with its folder and the modules that it may import.
struct ManifestTarget {
  let name: String
  let path: String
  let isExecutable: Bool
  let dependencies: [String]

  /// Parses the manifest's targets, in order.
  static func all() throws -> [ManifestTarget] {
    let call = #/(\w+)\(\s*"((?:Sources|Tests)/[^"]+)"(?:,\s*uses: \[([^\]]*)\])?/#
    return try SourceTree.text("Package.swift").matches(of: call).map { match in
      ManifestTarget(
        name: URL(filePath: String(match.2)).lastPathComponent, path: String(match.2),
        isExecutable: match.1 == "executable",
        dependencies: (match.3 ?? "").matches(of: #/"([^"]+)"/#).map { String($0.1) })
    }
  }
}
