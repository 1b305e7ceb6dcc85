import Engine

extension Shop {
  struct Message: Envelope, CallTagged {
    let body: Body
    let header: Header

    init(_ body: Body, _ header: Header = Header()) {
      self.body = body
      self.header = header
    }

    static let isUnderLoad = true
    static let sampling: RequestSampling = .only("the requests that the shop traces")

    /// Only a request that's being traced can be followed from one service to the next.
    var callTag: CallTag? {
      guard let traceID = header.traceID else { return nil }
      guard case .response(let answer) = body else { return .call(header.callID, traceID: traceID) }
      return .answer(header.callID, failure: answer.failure?.rawValue)
    }
  }

  /// What a call carries besides its arguments. A response echoes its call's header.
  struct Header: Sendable {
    /// Tells the sender's calls apart, and identifies the call's span. It's 0 if no response is expected.
    var callID = 0
    /// How long the sender will wait for a response.
    var timeout = Duration.zero
    /// The ID of the user's request that led to this call, if that request is being traced.
    var traceID: Int?
  }

  /// A call that has arrived, and that hasn't been answered yet.
  struct Incoming: Sendable {
    let node: NodeID
    let header: Header
    /// On the receiver's monotonic clock.
    let arrival: Instant

    init(_ message: Message, from node: NodeID, _ io: IO) {
      self.node = node
      header = message.header
      arrival = io.monotonic
    }

    /// Returns whether the caller has stopped waiting.
    func isExpired(at now: Instant) -> Bool { now - arrival >= header.timeout }

    /// Returns whether the call has been queued for too long to be worth starting.
    ///
    /// Under overload, every call starts at the last moment that this allows, so the margin has to cover slow
    /// work and not just the `typical` kind. It's capped so that an idle server always tries.
    func isHopeless(at now: Instant, taking typical: Duration) -> Bool {
      isExpired(at: now + min(typical * 2, header.timeout / 2))
    }
  }

  /// The kinds of message. Every message of a run is kept, so an associated value should be small.
  enum Body: NamedKinds {
    /// The answer to any call.
    case response(Answer)

    // To a load balancer or a web server.
    case request(UserRequest)
    case check
    /// Tells a balancer that a web server is restarting, or is back, without waiting for its next check.
    case serving(Bool)

    // To and from the deployer.
    indirect case release(ReleaseRequest, CallID)
    indirect case assign(Installation.Assignment)
    indirect case running(Installation.Report)

    // To the rate limiter's store, which answers `done` if the customer has a request left, or else `miss`.
    case take(customer: Int)

    // To a cache.
    case get(Product)
    /// Asks again after `beingFilled`.
    case recheck(Product)
    /// The lease is 0 if the reader wasn't given one.
    case fill(Product, Price, lease: Int)
    case invalidate(Product)
    /// Deletes one key, or all of them.
    case purge(Product?)

    // Between a cache and a database.
    case tailPrices(PriceFeed.Cursor)
    indirect case repriced(PriceFeed.Batch)

    // To a database.
    case select(Query)
    case commit(Change)
    /// Passes on an operator's request, which the database answers itself.
    case takeOver(CallID)

    // From a database.
    indirect case replicate(Shipment)
    indirect case replicaStatus(ReplicaStatus)
    case advertise(epoch: Int)

    // To and from the controller.
    indirect case reshard(MoveRequest, CallID)
    case shardMap(ShardMap)

    // To and from the queue.
    case publish(Event)
    case hasRoom
    /// The queue holds on to this until it has an event to deliver, or a few seconds have passed.
    case poll
    case ack(offset: Int)
    /// Passes on an operator's request, which the queue answers itself.
    case requeue(CallID)

    // To the payment provider.
    case charge(Order)
    case refund(Order)

    // To the warehouse.
    case reserve(Order)

    // From the relay to a database.
    case tail(shard: Int, OutboxCursor)
  }

  enum Answer: Equatable, Sendable {
    case failed(Failure)
    case done
    case price(Price)
    /// The cache doesn't have the key, or the queue has nothing to deliver.
    case miss
    /// The cache doesn't have the key, and will accept a fill with this token.
    case lease(Int)
    /// The cache doesn't have the key, but another reader is fetching it.
    case beingFilled
    /// The cache refused a fill, because its lease had ended.
    case notStored
    case orders(count: Int, hasNewFormat: Bool)
    indirect case someOrders(count: Int, buckets: [Int], hasNewFormat: Bool)
    /// The shard doesn't own the bucket, according to this map. `Threads` deals with it.
    case moved(ShardMap)
    indirect case batch(Export.Batch)
    case status(Order.Status)
    case soldOut
    case outbox([Event], next: OutboxCursor)
    case event(Event, offset: Int)

    var failure: Failure? { if case .failed(let failure) = self { failure } else { nil } }
  }

  enum Failure: String, Equatable, Sendable {
    /// The caller gave up. This is never sent.
    case timeout
    /// The server's queue is full.
    case overloaded
    /// The bucket's writes are frozen for a move.
    case frozen
    /// The shard doesn't own the bucket, and knows of no other owner.
    case misrouted
    /// The customer is over their rate limit.
    case rateLimited = "429"
    /// The web server's own code threw an error.
    case serverError = "500"
    /// There's no server to send the call to.
    case unavailable
    /// The call needs a shard's primary, and reached a replica.
    case notPrimary = "not the primary"
  }

  enum Timer: Hashable, NamedKinds {
    /// The worker with this index has finished a piece of work.
    case done(Int)
    /// The earliest deadline of a node's calls.
    case timeout
    case second
    case resumeMove
    /// The earliest visibility timeout of a queue's events.
    case redeliver
    /// A worker has waited too long for its poll.
    case pollAgain
    /// A web server has had the time to restart.
    case restarted
    /// The deployer has collected a round of reports.
    case judge
    /// A web server has finished collecting garbage.
    case unpause
    case arrive
    /// The heavy customer's next request.
    case heavy
  }
}
