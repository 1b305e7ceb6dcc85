import Figures

/// A key's current versions and their latest common ancestors. An overwrite is a line, and a conflict a fork.
package struct VersionTree<Version: Versioned> {
  /// Oldest first.
  private let leaves: [Version]
  private let roots: [Version]

  /// - Parameters:
  ///   - leaves: Versions that are all concurrent, oldest first.
  ///   - earlier: The recent versions among which to look for their ancestors.
  package init(_ leaves: [Version], after earlier: [Version]) {
    self.leaves = leaves
    roots =
      earlier.filter { version in
        leaves.allSatisfy { $0.clock.supersedes(version.clock) }
      }.withoutSuperseded
  }

  /// Returns up to three rows of text that draw the tree.
  ///
  /// - Parameter label: Describes a version, with its value as a chip.
  package func rows(label: (Version) -> Caption) -> [Caption] {
    guard let newest = leaves.last else { return [] }
    if leaves.count == 1, roots.isEmpty { return [label(newest)] }
    let values = roots.compactMap { label($0).chip }
    let root: Caption =
      switch roots.count {
      // They may have no ancestor in common, so this mustn't sound like one.
      case 0: Caption("concurrent", or: "rivals")
      case 1: label(roots[0])
      default:
        Caption(values.map(\.text).joined(separator: " and "), or: "\(roots.count) siblings")
          .showing(all: values)
      }
    let others =
      leaves.count > 2
      ? [Caption("\(leaves.count - 1) others", state: .waiting)] : leaves.dropLast().map(label)
    return [root.with(.muted)] + others.map { $0.map { "├► \($0)" } } + [label(newest).map { "╰► \($0)" }]
  }
}
