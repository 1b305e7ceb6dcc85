import Engine

extension Lesson {
  /// The lesson with each question's options shuffled, using the scenario's seed.
  ///
  /// Authors tend to put the correct option in the same position every time. Each question gets a uniform
  /// shuffle of its own, because evening out the positions would let earlier answers give away later ones.
  var withShuffledOptions: Lesson {
    var lesson = self
    for step in lesson.steps.indices {
      for block in lesson.steps[step].blocks.indices {
        lesson.steps[step].blocks[block].content.question?.shuffleOptions(seed: scenario.seed, in: header.id)
      }
    }
    return lesson
  }
}

extension Question {
  fileprivate mutating func shuffleOptions(seed: UInt64, in lesson: String) {
    var random = Random(seed: seed, stream: "options \(lesson) \(id)")
    shuffleOptions(using: &random)
  }

  /// Shuffles the options. If they're all numbers, though, someone who means 3 will press 3, so a number that
  /// has a key goes there.
  mutating func shuffleOptions(using random: inout Random) {
    guard !refersToOptionOrder else { return }
    options = random.permutation(of: options)
    guard Set(options.compactMap(\.soleNumber)).count == options.count else { return }
    for place in options.indices {
      if let index = options.firstIndex(where: { $0.soleNumber == place + 1 }) {
        options.swapAt(place, index)
      }
    }
  }

  /// Returns the on-screen number of an answer's option, counting from 1, or nil if the option no longer
  /// exists.
  package func displayNumber(of answer: LessonRun.Answer) -> Int? {
    options.firstIndex { $0.number == answer.option }.map { $0 + 1 }
  }

  /// Whether the text might refer to an option by its position, in which case the options mustn't be
  /// shuffled.
  var refersToOptionOrder: Bool {
    let words = allText.wholeWords.map { $0.lowercased() }
    // By itself, "above" usually compares two numbers.
    return words.contains(where: Self.positionWords.contains) || words.contains(["the", "above"])
  }

  private static let positionWords: Set = ["former", "latter", "option", "options"]
}

extension Question.Option {
  /// The number in the text, if it has exactly one. Without digits, that can be a word, as in "None of them".
  fileprivate var soleNumber: Int? {
    let words = text.wholeWords
    let digits = words.compactMap { Int($0) }
    let numbers =
      digits.isEmpty ? words.compactMap { Self.numberWords.firstIndex(of: $0.lowercased()) } : digits
    return numbers.count == 1 ? numbers[0] : nil
  }

  private static let numberWords: [String] = [
    "none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten",
  ]
}
