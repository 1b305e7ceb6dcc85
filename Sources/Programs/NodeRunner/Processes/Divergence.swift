import Engine

/// The first difference between what a program did and what it did when it got the same inputs again.
package struct Divergence: Equatable, Sendable, CustomStringConvertible {
  /// The name of the node.
  package let node: String
  /// How long the program had been running.
  package let uptime: Duration
  /// An excerpt of the line that it wrote the first time, or nil if it wrote nothing more.
  package let original: String?
  /// The same for the replay.
  package let replayed: String?

  /// Compares two reactions to the same input. Returns nil if they agree.
  init?(node: String, input: Input, original: Reaction, replayed: Reaction) {
    let oldLines = original.observableLines
    let newLines = replayed.observableLines
    guard oldLines != newLines else { return nil }
    let matchCount = zip(oldLines, newLines).prefix { $0 == $1 }.count
    let oldLine = oldLines.dropFirst(matchCount).first
    let newLine = newLines.dropFirst(matchCount).first
    // Leave out most of a long common prefix, so that the difference fits in the excerpts.
    let skipCount = max(0, zip(oldLine ?? "", newLine ?? "").prefix { $0 == $1 }.count - 120)
    func excerpt(_ line: String) -> String {
      (skipCount > 0 ? "..." : "") + printableExcerpt(of: line.dropFirst(skipCount), limit: 240)
    }
    self.node = node
    uptime = .microseconds(input.time)
    self.original = oldLine.map(excerpt)
    self.replayed = newLine.map(excerpt)
  }

  package var description: String {
    "\(uptime.text) after it started, \(node) wrote \(original ?? "nothing") the first time, but "
      + "\(replayed ?? "nothing") in the replay"
  }
}
