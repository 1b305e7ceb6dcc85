import Engine

extension Lesson {
  /// The lesson with each question's options shuffled, using the scenario's seed.
  ///
  /// Authors tend to put the correct option in the same position every time. After the shuffle, each position
  /// is correct about equally often, so learners can't guess from an option's position.
  var withShuffledOptions: Lesson {
    var random = Random(seed: scenario.seed, stream: "options \(header.id)")
    var correctCounts: [Int] = []
    var lesson = self
    for step in lesson.steps.indices {
      for block in lesson.steps[step].blocks.indices {
        lesson.steps[step].blocks[block].content.question?.shuffleOptions(
          balancing: &correctCounts, using: &random)
      }
    }
    return lesson
  }
}

extension Question {
  /// Shuffles the options, putting the correct one in a position that has been correct least often.
  ///
  /// - Parameter correctCounts: How often each position has been correct so far. It's updated in place.
  fileprivate mutating func shuffleOptions(balancing correctCounts: inout [Int], using random: inout Random) {
    if !refersToOptionOrder, let correctOption = options.first(where: \.isCorrect) {
      correctCounts += Array(repeating: 0, count: max(0, options.count - correctCounts.count))
      let minCount = correctCounts.prefix(options.count).min() ?? 0
      let candidates = options.indices.filter { correctCounts[$0] == minCount }
      let index = candidates[Int(random.below(Int64(candidates.count)))]
      options.removeAll(where: \.isCorrect)
      options.permute(with: &random)
      options.insert(correctOption, at: index)
    }
    if let index = options.firstIndex(where: \.isCorrect), correctCounts.indices.contains(index) {
      correctCounts[index] += 1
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
    Renaming.words(of: allText).contains { Self.positionWords.contains($0.text.lowercased()) }
  }

  private static let positionWords: Set = [
    "above", "below", "former", "latter", "option", "options", "oben", "unten",
  ]
}

extension Array {
  /// Performs a Fisher-Yates shuffle. Unlike the standard library's, its results are the same in every Swift
  /// version.
  mutating func permute(with random: inout Random) {
    for index in indices.dropFirst().reversed() {
      swapAt(index, Int(random.below(Int64(index + 1))))
    }
  }
}
