import DequeModule
import Engine
import ServiceParts

extension Shop {
  /// A server's workers, and the queue of jobs that are waiting for one.
  struct Station<Job: Sendable>: Sendable {
    private var queue = Deque<Job>()
    private(set) var workers = WorkerPool<Job>()
    /// The workers' total busy time since the last measurement, in microseconds.
    private var busyTime: Int64 = 0
    private var lastUpdate: Instant?
    private var lastMeasurement: Instant?

    var queueLength: Int { queue.count }

    /// Adds a job to the queue, or returns false if `capacity` jobs are waiting. With 0, there's no limit.
    mutating func enqueue(_ job: Job, capacity: Int) -> Bool {
      guard capacity == 0 || queue.count < capacity else { return false }
      queue.append(job)
      return true
    }

    /// Gives the oldest job to a worker. Returns nil if they're all busy, or if there's no job.
    mutating func startNext(workerCount: Int, at now: Instant) -> (worker: Int, job: Job)? {
      guard workers.busyCount < workerCount, let job = queue.popFirst() else { return nil }
      accumulateBusyTime(until: now)
      return (workers.start(job), job)
    }

    /// Frees a worker and returns its job, or nil if it had none.
    mutating func finish(_ worker: Int, at now: Instant) -> Job? {
      accumulateBusyTime(until: now)
      return workers.finish(worker)
    }

    /// Reports the utilization since the last measurement, and the length of the queue.
    mutating func measure(into sample: inout Telemetry.Sample, workerCount: Int, at now: Instant) {
      accumulateBusyTime(until: now)
      let elapsed = lastMeasurement.map { now - $0 } ?? .seconds(1)
      let available = max(1, elapsed.inMicroseconds * Int64(workerCount))
      sample.busyPercent = Int(min(100, (busyTime * 100 + available / 2) / available))
      sample.queueLength = queue.count
      busyTime = 0
      lastMeasurement = now
    }

    private mutating func accumulateBusyTime(until now: Instant) {
      busyTime += Int64(workers.busyCount) * (now - (lastUpdate ?? now)).inMicroseconds
      lastUpdate = now
    }
  }
}
