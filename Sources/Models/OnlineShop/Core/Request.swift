import Engine

extension Shop {
  /// What the learner can ask for, as a customer or as an operator.
  enum Request: Sendable {
    case visit(Action)
    /// Many views at once, through the balancer with this number, or through all of them if it's 0.
    case burst(size: Int, balancer: Int)
    /// A purchase whose address has no house number, which hangs the workers' parser.
    case poison(Product)
    case operate(OperatorRequest)
  }

  /// A command from an operator, which doesn't have to get through the shop's front door.
  enum OperatorRequest: Sendable {
    /// Deletes one key from the caches, or all of them.
    case flush(Product?)
    /// Moves the dead letters back to the queue.
    case redrive
    /// Makes the database with this name the primary of its shard.
    case promote(String)
    case reshard(MoveRequest)
    case release(ReleaseRequest)

    /// Passes the request from whichever node got it to the component that it's for.
    func forward(call: CallID, from host: Host, _ io: inout IO) {
      switch self {
      case .flush(let product):
        io.broadcast(Message(.purge(product)), to: host.shop.topology.nodes(.cache))
        io.reply(.none, to: call)
      case .redrive: Broker.requestRedrive(call: call, from: host, &io)
      case .promote(let name): Database.requestPromotion(of: name, call: call, from: host, &io)
      case .reshard(let request): ShardController.forward(request, call: call, from: host, &io)
      case .release(let request): Deployer.forward(request, call: call, from: host, &io)
      }
    }
  }
}

extension Shop.Request: ClientRequest {
  static var usages: [Usage] {
    [
      Usage("view", ["PRODUCT"], "shows the price of the \(alternatives(Shop.Product.names))"),
      Usage("burst", ["COUNT", "[BALANCER]"], "views the lamp up to \(Shop.Bursts.maxSize) times at once"),
      Usage("price", ["PRODUCT", "DOLLARS"], "changes a product's price"),
      Usage("flush", ["PRODUCT"], "deletes a product from the caches, or empties them if it's `all`"),
      Usage("buy", ["PRODUCT", "[ADDRESS]"], "places an order"),
      Usage("poison", [], "places an order that the workers can't process"),
      Usage("redrive", [], "moves the dead letters back to the queue", mayBeRefused: true),
      Usage("orders", [], "counts your orders"),
      Usage("promote", ["DATABASE"], "fails over to a replica, such as db1b"),
    ] + Shop.MoveRequest.usages + Shop.ReleaseRequest.usages
  }

  init?(words: [Word]) {
    let product = words.count > 1 ? Shop.Product(name: words[1].text) : nil
    switch (words.first?.text, words.count, product) {
    case ("view", 2, let product?): self = .visit(.view(product))
    case ("price", 3, let product?):
      guard let dollars = Int(words[2].text), (1...9_999).contains(dollars) else { return nil }
      self = .visit(.setPrice(product, dollars: dollars))
    case ("buy", 2, let product?): self = .visit(.buy(product))
    case ("buy", 3, let product?):
      self = words[2].text.contains(where: \.isNumber) ? .visit(.buy(product)) : .poison(product)
    case ("orders", 1, _): self = .visit(.listOrders)
    case ("burst", _, _): self.init(burst: words)
    case ("poison", 1, _): self = .poison(Shop.Product(rank: 0))
    case ("flush", 2, _) where product != nil || words[1].text == "all": self = .operate(.flush(product))
    case ("redrive", 1, _): self = .operate(.redrive)
    case ("promote", 2, _): self = .operate(.promote(words[1].text))
    default:
      let release = Shop.ReleaseRequest(words: words).map(Shop.OperatorRequest.release)
      guard let request = release ?? Shop.MoveRequest(words: words).map(Shop.OperatorRequest.reshard) else {
        return nil
      }
      self = .operate(request)
    }
  }

  var effect: Operation.Effect {
    switch self {
    case .visit(.view): .read
    case .visit(.setPrice): .write
    default: .none
    }
  }

  var key: String? {
    switch self {
    case .visit(.view(let product)), .visit(.setPrice(let product, _)): product.description
    default: nil
    }
  }

  var input: Value? { if case .visit(.setPrice(_, let dollars)) = self { .int(dollars) } else { nil } }
}
