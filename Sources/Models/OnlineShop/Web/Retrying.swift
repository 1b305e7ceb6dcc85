import Engine
import ServiceParts

extension Shop {
  /// Runs a procedure again from the start if it fails, so that procedure has to be idempotent.
  ///
  /// Each retry needs the server's `RetryBudget`, and follows an exponential backoff with full jitter.
  struct Retrying<Attempt: Procedure>: Procedure {
    private let original: Attempt
    private let tries: Int
    /// Nil while backing off.
    private var attempt: Attempt?
    private var retryCount = 0

    init(_ procedure: Attempt, tries: Int) {
      original = procedure
      self.tries = tries
    }

    mutating func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      if retryCount == 0 { host.retryBudget.deposit() }
      var fresh = original
      let instruction = fresh.begin(&host, &io)
      attempt = fresh
      return instruction
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      guard let instruction = attempt?.resume(with: answer, &host, &io) else { return begin(&host, &io) }
      guard case .finish(.failed) = instruction, retryCount + 1 < tries else { return instruction }
      guard !host.shop.web.hasRetryBudget || host.retryBudget.withdraw() else {
        host.telemetry.current.retries.denied += 1
        return instruction
      }
      host.telemetry.current.retries.made += 1
      let longestWait = host.shop.web.backoff * (1 << retryCount)
      retryCount += 1
      attempt = nil
      return longestWait > .zero ? .work(io.random.duration(Duration.zero...longestWait)) : begin(&host, &io)
    }
  }

  /// What retrying adds to a second of telemetry.
  struct RetryCounts: Sendable {
    var made = 0
    /// The retries that the budget couldn't pay for.
    var denied = 0

    var logLine: Note? {
      if denied > 0 { return "is over its retry budget: retried \(made), and gave up on \(denied)" }
      return made > 0 ? "retried \(counted(made, "time")) in the last second" : nil
    }
  }
}
