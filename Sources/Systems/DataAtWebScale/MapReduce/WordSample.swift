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
      let own = attempts.filter { $0.worker == worker.id && $0.attempt.task.isMap }.map(\.attempt)
      // Prefer a task whose pairs can be followed into the shuffle.
      let last =
        own.last { WordSample.isSampled(WordSample.excerpts[$0.task.index].counts.first?.word ?? "") }
        ?? own.last
      // The first round of tasks is dealt out in order, so there's something to show before the job starts.
      let upcoming =
        run.now < .zero + MapReduce.stepTime * 20 ? MapReduce.TaskID(index: worker.id.index) : nil
      var mapper = Mapper(card)
      guard let task = last?.task ?? upcoming, task.isMap else { return mapper }
      mapper.task = task.description
      mapper.excerpt = WordSample.excerpts[task.index].words
      mapper.pairs = WordSample.excerpts[task.index].counts.map { Pair($0.word, $0.count) }
      mapper.state = last?.isFinished == false ? .strong : .muted
      return mapper
    }
    let isVisible = { (task: MapReduce.TaskID) in mappers.contains { $0.task == task.description } }
    let isHashed = run.system.partitioner == .hash
    let index = run.index ?? MapReduce.Index()
    let groups = WordSample.all.map { sample in
      let task = sample.reducer
      let isRunning = attempts.contains { $0.attempt.task == task && !$0.attempt.isOver }
      return Group(
        key: sample.word,
        values: sample.counts.filter { mapped.contains($0.task) || isVisible($0.task) }.map(\.count),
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

  /// The reduce task that the word hashes to.
  let reducer: MapReduce.TaskID

  /// The map tasks whose input has the word, and how often.
  let counts: [(task: MapReduce.TaskID, count: Int)]

  /// Nouns that make good keys to watch, because they're short and mean something by themselves.
  private static let candidates: Set<String> = [
    "answer", "cache", "client", "clock", "clocks", "copies", "copy", "data", "disk", "event", "file", "key",
    "keys",
    "leader", "lease", "load", "lock", "log", "memory", "name", "node", "nodes", "order", "page", "queue",
    "ring",
    "server", "system", "task", "time", "token", "value", "vote", "word", "worker", "write", "writes",
  ]

  /// One word from each hash partition, with at most as many values as there's room for. Words from the first
  /// tasks are preferred, so that the shuffle has something to show from the start.
  static let all: [WordSample] = {
    let known = MapReduce.Index.referenceCounts.filter { candidates.contains($0.word) }
    let partitions = MapReduce.Partitioner.hash.partitions(of: known, at: .zero)
    return zip(MapReduce.TaskID.reduces, partitions).compactMap { reducer, words in
      words.map { WordSample($0.word, reducer: reducer) }
        .filter { $0.word.count + 2 * $0.counts.count <= 16 }
        .max { ($0.earlyTaskCount, $0.total) < ($1.earlyTaskCount, $1.total) }
    }
  }()

  /// For each map task, a few consecutive words of one sentence, and their counts. If the task has a sampled
  /// word, that's the first or second word, and its count comes first.
  static let excerpts: [(words: [String], counts: [WordCount])] = MapReduce.TaskID.maps.map { task in
    let sentences = task.input.split(separator: ".").map { InvertedIndex.words(in: String($0)) }
    let sentence = sentences.first { $0.contains(where: isSampled) } ?? sentences[0]
    let focus = sentence.firstIndex(where: isSampled) ?? min(1, sentence.count - 1)
    let start = focus > 0 && sentence[focus - 1].count <= 5 ? focus - 1 : focus
    let words = Array(sentence[start...].prefix(8))
    var keys = [sentence[focus]]
    for word in words where !keys.contains(word) { keys.append(word) }
    return (words, keys.compactMap { word in task.counts.first { $0.word == word } })
  }

  static func isSampled(_ word: String) -> Bool { all.contains { $0.word == word } }

  private init(_ word: String, reducer: MapReduce.TaskID) {
    self.word = word
    self.reducer = reducer
    counts = MapReduce.TaskID.maps.compactMap { task in
      task.counts.first { $0.word == word }.map { (task, $0.count) }
    }
  }

  /// How many of the tasks in the first round have the word.
  private var earlyTaskCount: Int { counts.count { $0.task.index < 6 } }

  private var total: Int { counts.reduce(0) { $0 + $1.count } }

  func result(in index: MapReduce.Index, isReducing: Bool) -> Caption {
    guard let count = index.count(of: word) ?? (index.completionTime == nil ? nil : 0) else {
      return isReducing ? Caption("summing", state: .waiting) : Caption("waiting", state: .muted)
    }
    let pair = "(\(word), \(count))"
    if count == total { return Caption(pair, state: .good) }
    if count < total, index.completionTime == nil { return Caption(pair, state: .waiting) }
    return Caption(
      "\(pair), not \(total)", or: "sum \(count), not \(total)", "\(count), not \(total)", state: .bad)
  }
}
