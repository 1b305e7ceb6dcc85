import Diagrams
import Engine

extension WordFlow {
  /// Follows a few of a job's words from the map tasks' input to the index.
  ///
  /// - Parameter cards: Every node's card, with the workers first.
  init(of run: Simulation<MapReduce>, cards: [Card]) {
    let workers = run.replicas.dropLast(2)
    let attempts = run.taskAttempts.filter { !$0.attempt.isLost }
    let mapped = Set(attempts.filter(\.attempt.isFinished).map(\.attempt.task))
    let mappers = zip(workers, cards).map { worker, card in
      let last = attempts.last { $0.worker == worker.id && $0.attempt.task.isMap }?.attempt
      // The first round of tasks is dealt out in order, so there's something to show before the job starts.
      let upcoming = run.now < .zero + MapReduce.stepTime * 20 ? MapReduce.TaskID(index: worker.id.index) : nil
      var mapper = Mapper(card)
      guard let task = last?.task ?? upcoming, task.isMap else { return mapper }
      mapper.task = task.description
      mapper.pairs = WordSample.excerpts[task.index].map { Pair($0.word, $0.count) }
      mapper.excerpt = mapper.pairs.map(\.key)
      mapper.state = last?.isFinished == false ? .strong : .muted
      return mapper
    }
    let isHashed = run.system.partitioner == .hash
    let index = run.index ?? MapReduce.Index()
    let groups = zip(MapReduce.TaskID.reduces, WordSample.all).map { task, sample in
      let isRunning = attempts.contains { $0.attempt.task == task && !$0.attempt.isOver }
      return Group(
        key: sample.word, values: sample.counts.filter { mapped.contains($0.task) }.map(\.count),
        task: isHashed ? task.description : "sum", result: sample.result(in: index, isReducing: isRunning))
    }
    self.init(
      mappers: mappers, groups: groups, others: Array(cards.dropFirst(workers.count)),
      shuffleTitle: Caption(isHashed ? "Shuffle by key" : "Shuffle by clock", or: "Shuffle"))
  }
}

/// A word that the diagram follows through the job.
private struct WordSample {
  let word: String

  /// The map tasks whose input has the word, and how often.
  let counts: [(task: MapReduce.TaskID, count: Int)]

  /// One word from each hash partition. Each is short enough to draw, and occurs in as many map tasks as
  /// there's room for.
  static let all: [WordSample] = {
    var counts: [String: [(task: MapReduce.TaskID, count: Int)]] = [:]
    for task in MapReduce.TaskID.maps {
      for entry in task.counts { counts[entry.word, default: []].append((task, entry.count)) }
    }
    return MapReduce.Partitioner.hash.partitions(of: MapReduce.Index.referenceCounts, at: .zero).compactMap { words in
      words.map { WordSample(word: $0.word, counts: counts[$0.word] ?? []) }
        .filter { (5...6).contains($0.word.count) && $0.counts.count <= 4 }
        .max { $0.total < $1.total }
    }
  }()

  /// For each map task, a few consecutive words of its input with their counts, starting with a sampled word
  /// if it has one.
  static let excerpts: [[WordCount]] = MapReduce.TaskID.maps.map { task in
    let words = InvertedIndex.words(in: task.input)
    let start = words.firstIndex { word in all.contains { $0.word == word } } ?? 0
    return words[start...].prefix(8).compactMap { word in task.counts.first { $0.word == word } }
  }

  private var total: Int { counts.reduce(0) { $0 + $1.count } }

  func result(in index: MapReduce.Index, isReducing: Bool) -> Caption {
    guard let count = index.count(of: word) ?? (index.completionTime == nil ? nil : 0) else {
      return isReducing ? Caption("summing", state: .waiting) : Caption("waiting", state: .muted)
    }
    let pair = "(\(word), \(count))"
    if count == total { return Caption(pair, state: .good) }
    if count < total, index.completionTime == nil { return Caption(pair, state: .waiting) }
    return Caption("\(pair), not \(total)", or: "\(count), not \(total)", state: .bad)
  }
}
