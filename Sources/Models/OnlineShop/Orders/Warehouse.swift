import Engine

extension Shop {
  /// A service with a database of its own, which reserves a product for an order unless it's sold out.
  struct Warehouse: Component {
    struct Storage: Sendable, Inspectable {
      /// Refusals are kept too, so that a retry gets the same answer even if the product is back in stock.
      var decisions = ChunkedArray<(orderID: Int, isReserved: Bool)>()

      var fields: [Field] { [Field(name: "decisions", value: .int(decisions.count))] }
    }

    static let role: Role? = .warehouse

    var host: Host
    private(set) var storage = Storage()
    /// An index of the decisions, by order ID.
    private(set) var isReserved: [Int: Bool] = [:]

    init(_ host: Host, _ power: PowerOn<Disk>) {
      self.host = host
      if case .restart(.warehouse(let saved)) = power { storage = saved }
      for decision in storage.decisions { isReserved[decision.orderID] = decision.isReserved }
    }

    var disk: Disk { .warehouse(storage) }

    static let parameters: [Parameter<Shop>] = [
      .count(
        "sold_out", \.orders.soldOutPercent, 0...100,
        "the percentage of products that are sold out, starting with the sofa"),
      .flag(
        "durable_refunds", \.orders.refundsAreDurable,
        "whether the transaction that cancels an order also puts its refund in the outbox"),
    ]

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout IO) {
      guard case .reserve(let order) = message.body else { return }
      if isReserved[order.id] == nil {
        // This scatters the ranks over 0..<100, and gives the sofa 0.
        let isInStock = (order.product.rank * 37 + 89) % 100 >= host.shop.orders.soldOutPercent
        isReserved[order.id] = isInStock
        storage.decisions.append((order.id, isInStock))
      }
      let answer: Answer = isReserved[order.id] == true ? .done : .soldOut
      host.respond(answer, to: Incoming(message, from: sender, io), &io)
    }
  }
}
