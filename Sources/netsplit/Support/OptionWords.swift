import ArgumentParser
import Console
import Engine
import Platform
import Synchronization

/// Finds the options on a command line that the parser would drop, or give to someone's program, in silence.
struct OptionWords {
  /// The parser's description of a command, of which this is the part that we use.
  private struct Description: Decodable {
    struct Command: Decodable { let arguments: [Argument]? }
    struct Name: Decodable { let name: String }
    struct Argument: Decodable {
      let kind: String
      let isRepeating: Bool
      let parsingStrategy: String
      let names: [Name]?
    }

    let command: Command
  }

  /// Checking a lab asks about the same command for each of its stages.
  private static let known: Mutex<[String: Description]> = Mutex([:])

  private let words: [String]
  private let declared: [Description.Argument]

  init(_ words: [String], of command: any ParsableArguments.Type) throws {
    self.words = words
    // The description takes a while, and one plainly typed option can't be any of these mistakes.
    let options: [String] = words.filter { $0.first?.isDash == true }
    guard options.count > 1 || options.contains(where: { !$0.allSatisfy(\.isASCII) }) else {
      declared = []
      return
    }
    declared = try Self.known.withLock { known in
      let name: String = String(reflecting: command)
      known[name] =
        try known[name] ?? JSONDecoder().decode(Description.self, from: Data(command._dumpHelp().utf8))
      return known[name]?.command.arguments ?? []
    }
  }

  /// Throws a usage error for an option that has two different values, or the wrong kind of dash.
  func validate() throws {
    var values: [Int: String] = [:]
    var rest: ArraySlice<String> = words.prefix { $0 != "--" }
    while let word = rest.popFirst() {
      let index: Int? = option(namedBy: word)
      if index != nil || takesProgram { try rejectPastedDash(in: word) }
      guard let index, declared[index].kind == "option" else { continue }
      let name: Substring = word.prefix { $0 != "=" }
      // If the value is missing, the parser says so.
      guard let value = name == word ? rest.popFirst() : String(word.dropFirst(name.count + 1)) else { break }
      if let earlier = values.updateValue(value, forKey: index), earlier != value,
        !declared[index].isRepeating
      {
        throw ValidationError(
          "\(name) is given twice, as \(quotedForMessage(earlier)) and \(quotedForMessage(value)); keep one.")
      }
    }
    for word in optionsForProgram { try rejectPastedDash(in: word) }
  }

  /// The words after `--` that are also our options. They may well be the program's own.
  var optionsForProgram: [String] {
    guard takesProgram else { return [] }
    // Every program has its own one-letter options.
    return words.drop { $0 != "--" }.filter {
      $0.drop(while: \.isDash).count > 1 && option(namedBy: $0) != nil
    }
  }

  private var takesProgram: Bool { declared.contains { $0.parsingStrategy == "postTerminator" } }

  private func option(namedBy word: String) -> Int? {
    guard word.first?.isDash == true else { return nil }
    let name: String = String(word.drop(while: \.isDash).prefix { $0 != "=" })
    return declared.firstIndex { $0.names?.contains { name.spells($0.name) } == true }
  }

  private func rejectPastedDash(in word: String) throws {
    guard word.prefix(while: \.isDash).contains(where: { $0 != "-" }) else { return }
    let name: Substring = word.drop(while: \.isDash)
    throw ValidationError(
      "\(quotedForMessage(word)) has a typographic dash; type it as \(name.count == 1 ? "-" : "--")\(name)")
  }
}
