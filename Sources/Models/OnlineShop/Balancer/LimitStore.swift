import Engine

extension Shop {
  /// Keeps the rate limit's counts for all the balancers, like Redis with a script that checks and counts a
  /// request in one atomic step. They're only in memory, so a crash gives everyone a new allowance.
  struct LimitStore: Component {
    static let role: Role? = .limitStore
    /// How long a balancer waits for the store.
    static let timeout = Duration.milliseconds(50)

    var host: Host
    private var counts: Allowances

    init(_ host: Host, _ power: PowerOn<Disk>) {
      self.host = host
      counts = Allowances(host.shop.balancer.limit)
    }

    var allowances: Allowances { counts.adopting(host.shop.balancer.limit) }

    mutating func tick(_ io: inout IO) {
      counts = allowances
      counts.evictIdleCustomers(at: io.monotonic)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout IO) {
      guard case .take(let customer) = message.body else { return }
      counts = allowances
      let isAllowed = counts.take(for: customer, at: io.monotonic)
      host.respond(isAllowed ? .done : .miss, to: Incoming(message, from: sender, io), &io)
    }
  }
}
