/// The workers of a server, each with what it works on.
struct Workers<Job: Sendable>: Sendable {
  /// Nil for a worker who rests.
  private var jobs: [Job?] = []
  private(set) var working = 0

  /// What is worked on, in the order of the workers.
  var current: [Job] { jobs.compactMap { $0 } }
  /// Gives a job to the first worker who rests, or to a new one. Returns the number of the worker.
  mutating func begin(_ job: Job) -> Int {
    working += 1
    if let free = jobs.firstIndex(where: { $0 == nil }) {
      jobs[free] = job
      return free
    }
    jobs.append(job)
    return jobs.count - 1
  }
  /// Returns the job that a worker has done; nil if it had none.
  mutating func finish(_ worker: Int) -> Job? {
    guard jobs.indices.contains(worker), let job = jobs[worker] else { return nil }
    (jobs[worker], working) = (nil, working - 1)
    return job
  }
}
