import DequeModule
import Engine

extension Shop {
  /// Application code that makes one blocking call after another, such as a request handler.
  ///
  /// It's a state machine: each step returns what to do next, and is resumed with the outcome.
  protocol Procedure: Sendable {
    mutating func begin(_ host: inout Host, _ io: inout IO) -> Instruction

    /// Continues with the answer to the last call, or with `done` after `work`.
    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction
  }

  enum Instruction: Sendable {
    /// Makes a call and waits for its answer. `Routes` decides where it goes.
    case call(Body, timeout: Duration)
    /// Keeps the thread busy for a while.
    case work(Duration)
    case finish(Answer)
  }

  /// A pool of threads that run procedures. A thread stays busy while it waits for a call, so one slow
  /// dependency can use up the whole pool.
  struct Threads<Context: Sendable>: Sendable {
    /// A procedure, with whatever its owner needs when it finishes.
    struct Task: Sendable {
      let procedure: any Procedure
      /// The header of the call that the task serves, if any.
      let header: Header
      let context: Context
      /// The task fails without running if it's still queued at this time, on the monotonic clock.
      var deadline: Instant?
    }

    private(set) var station = Station<Task>()
    var routes = Routes()
    /// The context of a call is the thread that made it.
    private(set) var calls = Calls<Int>()
    /// The state of each busy thread's procedure.
    private var running: [(any Procedure)?] = []
    private var finished = Deque<(task: Task, answer: Answer)>()

    /// Queues a task, or returns false if `capacity` tasks are already waiting.
    mutating func submit(_ task: Task, capacity: Int) -> Bool { station.enqueue(task, capacity: capacity) }

    /// Starts as many queued tasks as it can, and returns a task that has finished. Call this until it
    /// returns nil, at the end of every handler.
    mutating func nextFinished(threadCount: Int, _ host: inout Host, _ io: inout IO)
      -> (task: Task, answer: Answer)?
    {
      while let (thread, task) = station.startNext(workerCount: threadCount, at: io.monotonic) {
        var procedure = task.procedure
        let isLate = task.deadline.map { $0 <= io.monotonic } ?? false
        let instruction = isLate ? Instruction.finish(.failed(.overloaded)) : procedure.begin(&host, &io)
        if thread == running.count { running.append(procedure) } else { running[thread] = procedure }
        perform(instruction, on: thread, &host, &io)
      }
      return finished.popFirst()
    }

    /// Handles a `response` message.
    mutating func receive(_ answer: Answer, _ header: Header, _ host: inout Host, _ io: inout IO) {
      guard let call = calls.complete(header, answer, &host, &io) else { return }
      guard case .moved(let map) = answer else { return resume(call.context, answer, &host, &io) }
      if routes.reroutes(call.message.body, refusedBy: call.target, with: map, &host, &io) {
        perform(.call(call.message.body, timeout: header.timeout), on: call.context, &host, &io)
      } else {
        resume(call.context, .failed(.misrouted), &host, &io)
      }
    }

    /// Handles the `done` and `timeout` timers.
    mutating func wake(_ timer: Timer, _ host: inout Host, _ io: inout IO) {
      if case .done(let thread) = timer { resume(thread, .done, &host, &io) }
      guard timer == .timeout else { return }
      while let call = calls.nextExpired(&host, &io) { resume(call.context, .failed(.timeout), &host, &io) }
    }

    mutating func measure(threadCount: Int, _ host: inout Host, _ io: inout IO) {
      station.measure(into: &host.telemetry.current, workerCount: threadCount, at: io.monotonic)
    }

    private mutating func resume(_ thread: Int, _ answer: Answer, _ host: inout Host, _ io: inout IO) {
      guard let instruction = running[thread]?.resume(with: answer, &host, &io) else { return }
      perform(instruction, on: thread, &host, &io)
    }

    private mutating func perform(
      _ instruction: Instruction, on thread: Int, _ host: inout Host, _ io: inout IO
    ) {
      switch instruction {
      case .call(let body, let timeout):
        guard let target = routes.target(of: body, from: host), let task = station.workers[thread] else {
          return resume(thread, .failed(.unavailable), &host, &io)
        }
        calls.send(body, to: target, timeout: timeout, for: task.header, thread, &host, &io)
      case .work(let duration): io.setTimer(.done(thread), after: duration)
      case .finish(let answer):
        running[thread] = nil
        if let task = station.finish(thread, at: io.monotonic) { finished.append((task, answer)) }
      }
    }
  }

  /// A procedure that makes one call, and finishes with its answer.
  struct SingleCall: Procedure {
    let body: Body
    let timeout: Duration

    func begin(_ host: inout Host, _ io: inout IO) -> Instruction { .call(body, timeout: timeout) }
    func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction { .finish(answer) }
  }
}
