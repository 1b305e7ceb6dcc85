import Conditions
import Engine

/// A question as the review asks it. The scenario's nodes and clients have other names and the options have
/// another order, so that the learner thinks and does not just recognise the answer.
///
/// The same lesson, question and rung give the same variant.
package struct ReviewVariant: Equatable, Sendable {
  package let question: Question
  /// The index in the lesson for each option that is shown.
  private let order: [Int]

  /// - Parameter names: The names of the nodes and clients in the lesson's scenario.
  package init(_ question: Question, names: [String], lesson: String, rung: Int) {
    var random = Random(seed: UInt64(max(0, rung)), stream: "review \(lesson) \(question.id)")
    let text = question.allText
    let swaps = question.variants.filter { $0.allSatisfy(question.says) }
    let swap = swaps.isEmpty ? [] : swaps[Int(random.below(Int64(swaps.count)))]
    let renaming = Renaming(names, in: text, swap, &random)
    order = Self.order(of: question, &random)
    var changed = question
    changed.prompt = renaming.applied(to: question.prompt)
    changed.options = order.map { index in
      var option = question.options[index]
      option.text = renaming.applied(to: option.text)
      option.reason = renaming.applied(to: option.reason)
      return option
    }
    self.question = changed
  }

  /// Returns the number of an option in the lesson. `option` is its number in the review.
  package func original(of option: Int) -> Int {
    order.indices.contains(option - 1) ? order[option - 1] + 1 : option
  }

  /// Returns a new order of the options. They keep their order if the text may refer to it.
  private static func order(of question: Question, _ random: inout Random) -> [Int] {
    var order = Array(question.options.indices)
    guard order.count > 1, !question.speaksOfPlaces else { return order }
    order.permute(with: &random)
    if order == Array(question.options.indices) { order.append(order.removeFirst()) }
    return order
  }
}

/// A mapping from names to other names. It replaces whole words, and each new name stands for only one old
/// name, so that a statement stays true.
struct Renaming: Equatable, Sendable {
  private var names: [String: String] = [:]
  /// The new letters for nodes such as `n1`. The numbers stay, because it often matters which is the lowest.
  private var letters: [String: String] = [:]

  /// Groups of names without any other meaning. A name is replaced by another one of the same group.
  private static let rows = [
    ["west", "east", "north", "south"],
    ["alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi"],
    ["amsterdam", "berlin", "dublin", "lisbon", "madrid", "oslo", "tokyo", "vienna"],
  ]
  /// Letters for the names of numbered nodes.
  private static let letters = ["n", "k", "p", "q", "r", "t", "v", "w"]
  /// Names of one letter that are neither words nor units nor numbers.
  private static let single = ["b", "c", "e", "g", "j", "q", "v", "w", "z"]

  /// - Parameters:
  ///   - text: All text that will be renamed. No new name may occur in it.
  ///   - swaps: Other replacements, which are applied as they are.
  init(_ old: [String], in text: String, _ swaps: [Question.Swap] = [], _ random: inout Random) {
    let words = Self.words(of: text).map { $0.text.lowercased() }
    var taken = Set(words + old.map { $0.lowercased() } + swaps.map { $0.to.lowercased() })
    for swap in swaps { names[swap.from] = swap.to }
    for row in Self.rows + [Self.single] {
      let used = old.filter(row.contains)
      guard !used.isEmpty, !Self.isDerived(used, in: words) else { continue }
      let free = row.filter { !taken.contains($0) }
      guard free.count >= used.count else { continue }
      let start = Int(random.below(Int64(free.count)))
      for (index, name) in used.enumerated() { names[name] = free[(start + index) % free.count] }
      taken.formUnion(used.compactMap { names[$0] })
    }
    let start = Int(random.below(Int64(Self.letters.count)))
    let others = Self.letters.indices.map { Self.letters[(start + $0) % Self.letters.count] }
    for letter in Self.letters where old.contains(where: { Self.isNumbered($0, letter) }) {
      let free = others.first { other in !taken.contains { Self.isNumbered($0, other) } }
      guard let free else { continue }
      letters[letter] = free
      taken.insert(free + "1")
    }
  }

  private static func isNumbered(_ name: String, _ letter: String) -> Bool {
    name.count > 1 && name.hasPrefix(letter) && name.dropFirst().allSatisfy { $0.isASCII && $0.isNumber }
  }
  /// Whether the text has words that begin with a name, such as `western`. They would keep the old name.
  private static func isDerived(_ names: [String], in words: [String]) -> Bool {
    names.contains { name in name.count > 1 && words.contains { $0 != name && $0.hasPrefix(name) } }
  }

  /// Returns the text with the new names. A name at the start of a sentence keeps its capital letter.
  func applied(to text: String) -> String {
    var out = ""
    var rest = text.startIndex
    for word in Self.words(of: text) {
      out += text[rest..<word.startIndex] + renamed(word.text)
      rest = word.endIndex
    }
    return out + text[rest...]
  }
  private func renamed(_ word: String) -> String {
    if let name = names[word] { return name }
    let letter = String(word.prefix(1))
    if let other = letters[letter], Self.isNumbered(word, letter) { return other + word.dropFirst() }
    guard let first = word.first, first.isUppercase, word.count > 1 else { return word }
    guard let name = names[first.lowercased() + word.dropFirst()] else { return word }
    return name.prefix(1).uppercased() + name.dropFirst()
  }

  struct Word {
    let text: String
    let startIndex: String.Index
    let endIndex: String.Index
  }
  /// Returns the words of a text, without the `s` of a genitive.
  static func words(of text: String) -> [Word] {
    var words: [Word] = []
    var index = text.startIndex
    while index < text.endIndex {
      guard isLetter(text[index]) else {
        index = text.index(after: index)
        continue
      }
      let start = index
      while index < text.endIndex, isLetter(text[index]) { index = text.index(after: index) }
      let isGenitive = start > text.startIndex && "'’".contains(text[text.index(before: start)])
      guard !isGenitive else { continue }
      words.append(Word(text: String(text[start..<index]), startIndex: start, endIndex: index))
    }
    return words
  }
  private static func isLetter(_ character: Character) -> Bool {
    character.isLetter || character.isNumber || character == "_"
  }
}

extension Question {
  /// The whole text of the question, including the reasons that follow the answer.
  var allText: String {
    ([prompt] + options.flatMap { [$0.text, $0.reason] }).joined(separator: "\n")
  }
  /// Whether the question contains the word of a swap. A translation may use another word. Then the review
  /// does not use this variant.
  func says(_ swap: Swap) -> Bool { Renaming.words(of: allText).contains { $0.text == swap.from } }
}

extension LessonReader {
  /// The maximum number of words that one variant replaces.
  private static let mostSwaps = 12

  /// Parses the replacements of a variant, such as `4 = 6, 2 = 3`.
  mutating func swaps(_ text: String, at place: SourceLocation) -> [Question.Swap]? {
    func isWord(_ text: String) -> Bool {
      let words = Renaming.words(of: text)
      return words.count == 1 && words[0].text == text && text.count <= 32
    }
    var swaps: [Question.Swap] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let sides = part.split(separator: "=", omittingEmptySubsequences: false).map { $0.trimmed }
      guard sides.count == 2, sides.allSatisfy(isWord), sides[0] != sides[1] else {
        report(place, "a variant is written 4 = 6, 2 = 3: a word or number and its replacement")
        return nil
      }
      if swaps.contains(where: { $0.from == sides[0] }) {
        report(place, "\(quotedForMessage(sides[0])) appears twice")
      }
      swaps.append(Question.Swap(from: sides[0], to: sides[1]))
    }
    if swaps.count > Self.mostSwaps { report(place, "a variant has at most \(Self.mostSwaps) words") }
    return swaps
  }

  /// Returns the variants of a question, and reports words that the question does not contain.
  mutating func checked(
    _ variants: [(swaps: [Question.Swap], place: SourceLocation)], for question: Question
  ) -> [[Question.Swap]] {
    for variant in variants {
      for swap in variant.swaps where !question.says(swap) {
        let near = didYouMean(swap.from, among: Renaming.words(of: question.allText).map(\.text))
        report(variant.place, "the question has no word \(quotedForMessage(swap.from))\(near)")
      }
    }
    return variants.map(\.swaps)
  }
}

extension Lesson {
  /// Returns the quiz question with this id; nil if there is none or it is a prediction.
  package func check(_ id: String) -> Question? {
    for block in steps.flatMap(\.blocks) {
      if case .quiz(let question) = block.content, question.id == id { return question }
    }
    return nil
  }
}
