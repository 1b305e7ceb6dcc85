/// A file to start a lab from: the protocol, handled without any dependencies, and a stub for each request.
package struct Starter: Sendable {
  /// A language that has starter files.
  package enum Language: String, CaseIterable, Sendable { case python, go, javascript, swift }

  package let lab: Lab
  package let language: Language

  package init(for lab: Lab, in language: Language) {
    self.lab = lab
    self.language = language
  }

  /// The file's name, such as `broadcast.py`.
  package var fileName: String {
    switch language {
    case .python: "\(lab.id).py"
    case .go: "\(lab.id).go"
    case .javascript: "\(lab.id).js"
    case .swift: "\(lab.id).swift"
    }
  }

  /// The shell command that compiles the file, or nil if it's interpreted.
  package var buildCommand: String? {
    switch language {
    case .python, .javascript: nil
    case .go: "go build \(fileName)"
    case .swift: "swiftc \(fileName)"
    }
  }

  /// The shell command that starts one node.
  package var runCommand: String {
    switch language {
    case .python: "python3 \(fileName)"
    case .javascript: "node \(fileName)"
    case .go, .swift: "./\(lab.id)"
    }
  }

  /// The shell command that runs the lab's stages. It compiles first, so that it never tests a stale binary.
  package var testCommand: String {
    (buildCommand.map { "\($0) && " } ?? "") + "netsplit lab \(lab.id) -- \(runCommand)"
  }

  /// The file's contents: the language's library, with the lab's stubs in place of its `{{lab}}` line.
  package var text: String {
    lines(of: language.templates.library).map { $0.contains("{{lab}}") ? stubs : $0 + "\n" }.joined()
  }

  /// The lines under each heading that names the lab, in a comment such as `# ======== raft-log lin-kv`.
  private var stubs: String {
    var text = ""
    var isForThisLab = false
    for line in lines(of: language.templates.stubs) {
      let words = line.split(separator: " ").map(String.init)
      if words.contains("========") {
        isForThisLab = words.contains(lab.id)
      } else if isForThisLab {
        text += line + "\n"
      }
    }
    return text
  }

  private func lines(of file: [UInt8]) -> [String] {
    file.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).dropLast()
      .map { String(decoding: $0, as: UTF8.self) }
  }
}

extension Starter.Language {
  fileprivate var templates: (library: [UInt8], stubs: [UInt8]) {
    switch self {
    case .python: (PackageResources.node_py, PackageResources.stubs_py)
    case .go: (PackageResources.node_go, PackageResources.stubs_go)
    case .javascript: (PackageResources.node_js, PackageResources.stubs_js)
    case .swift: (PackageResources.node_swift_txt, PackageResources.stubs_swift_txt)
    }
  }
}
