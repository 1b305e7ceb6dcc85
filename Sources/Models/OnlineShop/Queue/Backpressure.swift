import Engine

extension Shop {
  /// Runs a procedure that produces an event, unless the queue is bounded and says that it's full.
  ///
  /// Once an order is saved, it's too late to refuse it, and a full queue only moves the backlog to the
  /// outbox. If the queue doesn't answer, the procedure runs anyway, since the outbox can do without it.
  struct Backpressure<Producer: Procedure>: Procedure {
    private var producer: Producer
    private var isAsking = false

    init(_ producer: Producer) { self.producer = producer }

    mutating func begin(_ host: inout Host, _ io: inout IO) -> Instruction {
      isAsking = host.shop.queue.capacity > 0 && host.shop.queue.checkoutHeedsCapacity
      return isAsking ? .call(.hasRoom, timeout: host.shop.web.timeout) : producer.begin(&host, &io)
    }

    mutating func resume(with answer: Answer, _ host: inout Host, _ io: inout IO) -> Instruction {
      guard isAsking else { return producer.resume(with: answer, &host, &io) }
      isAsking = false
      guard answer.failure == .overloaded else { return producer.begin(&host, &io) }
      host.log("refuses an order, because the queue is full", &io)
      return .finish(answer)
    }
  }
}
