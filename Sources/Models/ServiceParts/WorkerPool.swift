/// A server's workers and the job that each one is running. The pool grows on demand.
package struct WorkerPool<Job: Sendable>: Sendable {
  /// Each worker's job, or nil if the worker is idle.
  private var jobs: [Job?] = []
  package private(set) var busyCount = 0

  package init() {}

  /// The running jobs, in worker order.
  package var activeJobs: [Job] { jobs.compactMap { $0 } }

  /// A worker's job, or nil if the worker is idle.
  package subscript(worker: Int) -> Job? { jobs[worker] }

  /// Assigns a job to the first idle worker, adding one if necessary, and returns the worker's index.
  package mutating func start(_ job: Job) -> Int {
    busyCount += 1
    if let idleWorker = jobs.firstIndex(where: { $0 == nil }) {
      jobs[idleWorker] = job
      return idleWorker
    }
    jobs.append(job)
    return jobs.count - 1
  }

  /// Marks a worker as idle and returns the job it was running, or nil if it had none.
  package mutating func finish(_ worker: Int) -> Job? {
    guard jobs.indices.contains(worker), let job = jobs[worker] else { return nil }
    jobs[worker] = nil
    busyCount -= 1
    return job
  }
}
