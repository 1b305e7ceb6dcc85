import Engine

/// One of a system's pictures and its options, as lessons, scenarios and recordings name them.
public struct PictureChoice: Hashable, Sendable {
  public let name: String
  public let options: [String]

  public init(_ name: String, options: [String] = []) {
    self.name = name
    self.options = options
  }

  /// Reads a name followed by its options. Fails if there are no words.
  public init?(words: [String]) {
    guard let name = words.first else { return nil }
    self.init(name, options: Array(words.dropFirst()))
  }

  /// Parses the rest of a line, without checking it against a system.
  package init(_ reader: inout TokenReader) throws(Diagnostic) {
    guard let name = reader.take() else { throw reader.unexpected("the name of a picture") }
    var options: [String] = []
    while let option = reader.take() { options.append(option.text) }
    self.init(name.text, options: options)
  }

  public var words: [String] { [name] + options }

  /// The choice as it's written, such as `logs voters`.
  public var text: String { words.joined(separator: " ") }
}
