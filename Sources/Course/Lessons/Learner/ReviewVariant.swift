import Conditions
import Engine

extension Question {
  /// All of the question's text, including each option's feedback.
  var allText: String {
    ([prompt] + options.flatMap { [$0.text, $0.reason] }).joined(separator: "\n")
  }

  /// Returns the question as a review asks it, with its options shuffled and, if it has variants, other
  /// numbers. That makes the learner think instead of recognizing the answer.
  ///
  /// - Parameter round: How often it has been asked. The same round and seed always give the same result.
  func variant(round: Int, in lesson: String, seed: UInt64 = 0) -> Question {
    var random = Random(seed: seed &+ UInt64(round), stream: "review \(lesson) \(id)")
    let substitutions = variants.isEmpty ? [] : random.element(of: variants)
    var variant = self
    variant.prompt = prompt.applying(substitutions)
    for index in options.indices {
      variant.options[index].text = options[index].text.applying(substitutions)
      variant.options[index].reason = options[index].reason.applying(substitutions)
    }
    variant.shuffleOptions(using: &random)
    return variant
  }

  /// Whether the question contains the word that a substitution replaces.
  func canApply(_ substitution: Substitution) -> Bool {
    allText.wholeWords.contains { $0 == substitution.from }
  }
}

extension String {
  /// The text's words, without whatever follows an apostrophe, such as a possessive `s`.
  var wholeWords: [Substring] {
    split { !$0.isLetter && !$0.isNumber && $0 != "_" }.filter {
      $0.startIndex == startIndex || !"'’".contains(self[index(before: $0.startIndex)])
    }
  }

  /// Returns the text with whole words replaced. A capitalized word stays capitalized.
  fileprivate func applying(_ substitutions: [Question.Substitution]) -> String {
    var result = ""
    var cursor = startIndex
    for word in wholeWords {
      let replacement =
        substitutions.first { $0.from == word }?.to
        ?? substitutions.first { word.count > 1 && $0.from.capitalizedFirst == word }?.to.capitalizedFirst
      result += String(self[cursor..<word.startIndex]) + (replacement ?? String(word))
      cursor = word.endIndex
    }
    return result + self[cursor...]
  }
}

extension LessonReader {
  /// The maximum number of words that one variant replaces.
  private static let maxSubstitutions = 12

  /// Parses the substitutions of a variant, such as `4 = 6, 2 = 3`.
  mutating func parseSubstitutions(_ text: String, at location: SourceLocation) -> [Question.Substitution]? {
    func isWord(_ text: String) -> Bool { text.wholeWords == [text[...]] && text.count <= 32 }
    var substitutions: [Question.Substitution] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let sides = part.split(separator: "=", omittingEmptySubsequences: false).map { $0.trimmed }
      guard sides.count == 2, sides.allSatisfy(isWord), sides[0] != sides[1] else {
        report(location, "a variant is written 4 = 6, 2 = 3: a word or number and its replacement")
        return nil
      }
      if substitutions.contains(where: { $0.from == sides[0] }) {
        report(location, "\(quotedForMessage(sides[0])) appears twice")
      }
      substitutions.append(Question.Substitution(from: sides[0], to: sides[1]))
    }
    if substitutions.count > Self.maxSubstitutions {
      report(location, "a variant has at most \(Self.maxSubstitutions) words")
    }
    return substitutions
  }

  /// Returns each variant's substitutions, reporting any that replace a word that isn't in the question.
  mutating func validatedVariants(
    _ variants: [([Question.Substitution], SourceLocation)], for question: Question
  ) -> [[Question.Substitution]] {
    for (substitutions, location) in variants {
      for substitution in substitutions where !question.canApply(substitution) {
        let suggestion = didYouMean(substitution.from, among: question.allText.wholeWords.map(String.init))
        report(location, "the question has no word \(quotedForMessage(substitution.from))\(suggestion)")
      }
    }
    return variants.map { substitutions, _ in substitutions }
  }
}

extension Lesson {
  /// Returns the quiz question with this id, or nil if there isn't one. Predictions don't count.
  package func quiz(_ id: String) -> Question? {
    for block in steps.flatMap(\.blocks) {
      if case .quiz(let question) = block.content, question.id == id { return question }
    }
    return nil
  }
}
