import Documents

/// A `headlines` fence: which of the system's headlines go above the picture, until the next such fence.
package struct HeadlineChoice: Hashable, Sendable {
  /// The `id` of each headline to show.
  package let names: [String]
  package let line: Int
}

extension LessonReader {
  /// Parses the `headlines` fence.
  mutating func headlineChoice(_ fence: DocumentSource.Fence) -> HeadlineChoice {
    let names = statements(fence).map(\.text)
    if names.isEmpty { report(fence.line, 1, "list the headlines to show, one to a line, or write none") }
    return HeadlineChoice(names: names.map { $0.lowercased() } == ["none"] ? [] : names, line: fence.line)
  }
}
