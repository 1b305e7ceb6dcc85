import Engine

/// An invalid seed range or shard. `description` is the message for the user.
package struct SeedError: Error, Equatable, Sendable, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}

extension Range<UInt64> {
  /// Parses `0..<1000`, `0...999` or a single seed. The range can't be empty.
  package init(seeds text: String) throws(SeedError) {
    let quotedInput = quotedForMessage(text)
    func number(_ text: some StringProtocol) throws(SeedError) -> UInt64 {
      guard let number = UInt64(text), number < .max else {
        throw SeedError("expected seeds such as 0...999 or '0..<1000', found \(quotedInput)")
      }
      return number
    }
    guard let dots = text.firstRange(of: "..") else {
      let seed = try number(text)
      self = seed..<(seed + 1)
      return
    }
    let first = try number(text[..<dots.lowerBound])
    let rest = text[dots.upperBound...]
    guard let operatorSuffix = rest.first, operatorSuffix == "." || operatorSuffix == "<" else {
      // If the range isn't quoted, the shell treats `<1000` as a redirection and passes only `0..`.
      throw SeedError("expected seeds such as 0...999 or, with the quotes, '0..<1000', found \(quotedInput)")
    }
    let last = try number(rest.dropFirst())
    if first > last { throw SeedError("the seeds \(quotedInput) are reversed: put the smaller one first") }
    let end = operatorSuffix == "." ? last + 1 : last
    if first == end { throw SeedError("the range \(quotedInput) is empty: \(first) is excluded") }
    self = first..<end
  }
}

/// One process's share of a seed range that's split across several processes. Each shard takes every
/// `count`th seed.
package struct Shard: Equatable, Sendable {
  /// This shard's number, starting at 1.
  package let number: UInt64
  /// The total number of shards.
  package let count: UInt64
  package static let unsharded = Shard(number: 1, count: 1)

  private init(number: UInt64, count: UInt64) {
    self.number = number
    self.count = count
  }

  package var text: String { "\(number)/\(count)" }

  /// Parses `2/8`, `auto` or `auto/8`.
  ///
  /// `auto` reads the shard from the job scheduler's environment variables. Use `auto/8` with a scheduler
  /// that doesn't provide the total.
  package init(parsing text: String, environment: [String: String] = [:]) throws(SeedError) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    if parts[0] == "auto", parts.count <= 2 {
      let count = try parts.count == 2 ? Shard.parseCount(parts[1], in: text) : nil
      self = try Shard.fromScheduler(count, environment)
      return
    }
    guard parts.count == 2, let number = UInt64(parts[0]) else {
      throw SeedError("expected a shard such as 2/8, auto or auto/8, found \(quotedForMessage(text))")
    }
    let count = try Shard.parseCount(parts[1], in: text)
    guard (1...count).contains(number) else {
      throw SeedError("there is no shard \(number) of \(count): they are numbered from 1 to \(count)")
    }
    self.init(number: number, count: count)
  }

  private static func parseCount(_ word: String, in text: String) throws(SeedError) -> UInt64 {
    guard let count = UInt64(word), (1...1_000_000).contains(count) else {
      throw SeedError(
        "expected 1 to 1000000 shards, as in 2/8 or auto/8, found \(quotedForMessage(text))")
    }
    return count
  }

  /// Determines the shard from a Slurm job array or a Kubernetes indexed Job. Slurm task IDs can have any
  /// start and step. Kubernetes counts from 0 and doesn't provide the total.
  private static func fromScheduler(
    _ count: UInt64?, _ environment: [String: String]
  ) throws(SeedError) -> Shard {
    func number(_ name: String) throws(SeedError) -> UInt64? {
      guard let text = environment[name] else { return nil }
      guard let number = UInt64(text), number < 1 << 32 else {
        throw SeedError("\(name) is \(quotedForMessage(text)), expected a number")
      }
      return number
    }
    if let task = try number("SLURM_ARRAY_TASK_ID") {
      guard let first = try number("SLURM_ARRAY_TASK_MIN"), let last = try number("SLURM_ARRAY_TASK_MAX"),
        let taskCount = try number("SLURM_ARRAY_TASK_COUNT"), taskCount > 0, first <= last
      else {
        throw SeedError(
          "SLURM_ARRAY_TASK_ID is set, but not _MIN, _MAX and _COUNT: name the shard, as in 2/8")
      }
      let step = taskCount == 1 ? 1 : (last - first) / (taskCount - 1)
      guard task >= first, task <= last, step > 0, (task - first) % step == 0,
        first + step * (taskCount - 1) == last
      else {
        throw SeedError("the Slurm array has gaps: give it a range, as in --array=1-8")
      }
      guard count == nil || count == taskCount else {
        throw SeedError(
          "the Slurm array has \(taskCount) tasks, not \(count ?? 0): name the shard, as in 2/\(count ?? 0)")
      }
      return Shard(number: (task - first) / step + 1, count: taskCount)
    }
    guard let index = try number("JOB_COMPLETION_INDEX") else {
      throw SeedError(
        "auto found no scheduler: neither SLURM_ARRAY_TASK_ID nor JOB_COMPLETION_INDEX is set")
    }
    guard let count else {
      throw SeedError(
        "a Kubernetes Job doesn't tell its pods the pod count: specify it, as in --shard auto/8")
    }
    guard index < count else {
      throw SeedError("JOB_COMPLETION_INDEX is \(index), but there are \(count) shards, indexed from 0")
    }
    return Shard(number: index + 1, count: count)
  }

  /// Returns how many of `total` seeds belong to this shard.
  package func seedCount(outOf total: UInt64) -> UInt64 {
    total >= number ? (total - number) / count + 1 : 0
  }

  /// Returns the seed at a zero-based index within this shard's share of `seeds`.
  package func seed(_ index: UInt64, of seeds: Range<UInt64>) -> UInt64 {
    seeds.lowerBound + number - 1 + index * count
  }
}
