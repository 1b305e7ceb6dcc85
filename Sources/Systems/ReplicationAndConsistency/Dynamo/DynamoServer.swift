import Engine

extension Dynamo {
  /// One node of the ring: it keeps carts, and carries out the requests of the clients beside it.
  struct Server: Node {
    typealias Request = Dynamo.Request
    enum Message: NamedKinds {
      case get(key: String, op: Int)
      case getReply([Version], op: Int)
      /// `home` is the node for which the receiver stands in; nil if the receiver is a home.
      case put(key: String, [Version], home: NodeID?)
      /// The writes of a cart that the sender knows of now.
      case stored(key: String, KnownWrites, home: NodeID?)
    }
    enum Timer: Hashable, NamedKinds {
      /// Some nodes have not answered the request with this number.
      case timeout(Int)
      case retry
    }
    struct Cart: Sendable { let key: String, versions: [Version] }
    /// A cart that a home has not confirmed yet. It is a hint if another node wrote the cart, and this one
    /// stands in for the home.
    struct Owed: Equatable, Sendable { let key: String, home: NodeID, isHint: Bool }
    struct Disk: Sendable, Readable {
      fileprivate(set) var carts: [Cart] = []
      fileprivate(set) var owed: [Owed] = []
      /// The writes that this node made. It numbers them, and a copy of a request must not write twice.
      fileprivate(set) var written: [Version] = []
      func versions(of key: String) -> [Version] { carts.first { $0.key == key }?.versions ?? [] }
      var fields: [Field] {
        carts.map { Field(name: $0.key, value: .list($0.versions.map { .text($0.description) })) }
          + owed.filter(\.isHint).map { Field(name: "hint", value: .list([.text($0.key), .node($0.home)])) }
      }
    }
    /// A request that waits for other nodes: first for R that tell their versions, then for W that store one.
    fileprivate struct Open: Sendable {
      let call: CallID
      let request: Request
      /// The versions that were read; then the one that is written.
      var versions: [Version] = []
      var isWriting = false
      /// The nodes that were asked in this round, each with the home for which it stands in.
      var asked: [(node: NodeID, home: NodeID?)] = []
      /// The nodes that have answered in this round, each with the versions that it told.
      var answers: [(node: NodeID, versions: [Version])] = []
      func hasAnswer(of node: NodeID) -> Bool { answers.contains { $0.node == node } }
    }

    let id: NodeID
    let nodes: [NodeID]
    var settings: Dynamo
    private(set) var disk: Disk
    private let ring: HashRing
    private var open: [Open] = []
    private var isWaiting = false

    init(id: NodeID, nodes: [NodeID], settings: Dynamo, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      ring = HashRing(nodes: nodes, virtualNodes: 8)
    }
    /// The first N nodes of the preference list of a cart.
    func homes(of key: String) -> [NodeID] { Array(ring.nodes(after: key).prefix(settings.n)) }

    static let fields: [NodeField<Server>] = [
      NodeField("cart", .text, "the items under the key cart") { node in
        node.cartVersions.first.map { .text($0.content) } ?? .none
      },
      NodeField("siblings", .text, "the items in its sibling versions") { $0.otherCarts },
      NodeField("hints", .list(.node), "the replicas it's holding hints for") { node in
        .list(node.disk.owed.filter(\.isHint).map { .node($0.home) })
      },
      NodeField("clocks", .list(.text), "the version vectors of these versions") { node in
        .list(node.cartVersions.map { .text($0.clock.description) })
      },
    ]
    var badge: Badge {
      if disk.owed.contains(where: \.isHint) { return Badge("HINT", tone: .waiting) }
      return Badge(homes(of: "cart").contains(id) ? "HOME" : "")
    }
    private var cartVersions: [Version] { disk.versions(of: "cart") }
    private var otherCarts: Value {
      let others = cartVersions.dropFirst().map { "or \($0.content)" }
      return others.isEmpty ? .none : .text(others.joined(separator: " "))
    }

    mutating func start(_ io: inout Effects<Self>) { handOver(&io) }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .retry: handOver(&io)
      case .timeout(let number):
        guard let place = open.firstIndex(where: { $0.call.number == number }) else { return }
        replaceSilent(place, &io)
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard !open.contains(where: { $0.call.number == call.number }) else { return }
      guard !disk.written.contains(where: { $0.call == call.number }) else { return }
      open.append(Open(call: call, request: request))
      askHomes(open.count - 1, &io)
      proceed(&io)
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .get(let key, let number): io.send(.getReply(disk.versions(of: key), op: number), to: sender)
      case .getReply(let versions, let number):
        guard let place = open.firstIndex(where: { $0.call.number == number && !$0.isWriting }) else {
          return
        }
        hear(versions, from: sender, for: place)
      case .put(let key, let versions, let home):
        keep(versions, of: key, &io)
        if let home { owe(Owed(key: key, home: home, isHint: true), &io) }
        io.send(.stored(key: key, known(of: key), home: home), to: sender)
      case .stored(let key, let known, let home): confirm(key, known, home: home ?? sender, by: sender)
      }
      proceed(&io)
    }

    // MARK: Requests

    private mutating func askHomes(_ place: Int, _ io: inout Effects<Self>) {
      open[place].asked = []
      open[place].answers = []
      for home in homes(of: open[place].request.cart) { ask(home, standingInFor: nil, place, &io) }
      io.setTimer(.timeout(open[place].call.number), after: settings.timeout)
    }
    private mutating func ask(
      _ node: NodeID, standingInFor home: NodeID?, _ place: Int, _ io: inout Effects<Self>
    ) {
      let request = open[place]
      let key = open[place].request.cart
      open[place].asked.append((node, home))
      switch (request.isWriting, node == id) {
      case (false, true): hear(disk.versions(of: key), from: id, for: place)
      case (false, false): io.send(.get(key: key, op: request.call.number), to: node)
      case (true, true):
        if let home { owe(Owed(key: key, home: home, isHint: true), &io) }
        open[place].answers.append((id, []))
      case (true, false): io.send(.put(key: key, request.versions, home: home), to: node)
      }
    }
    /// Asks another node in place of each home that has not answered: the next one of the ring.
    private mutating func replaceSilent(_ place: Int, _ io: inout Effects<Self>) {
      let number = open[place].call.number
      let key = open[place].request.cart
      var isExhausted = false
      for home in homes(of: key) {
        let asked = open[place].asked.map(\.node)
        let last = open[place].asked.last { ($0.home ?? $0.node) == home }?.node ?? home
        if open[place].hasAnswer(of: last) { continue }
        if settings.handoff, let next = ring.nodes(after: key).first(where: { !asked.contains($0) }) {
          ask(next, standingInFor: home, place, &io)
        } else {
          isExhausted = true
          if !open[place].isWriting { io.send(.get(key: key, op: number), to: home) }
        }
      }
      io.setTimer(.timeout(number), after: isExhausted ? settings.retry : settings.timeout)
      proceed(&io)
    }
    private mutating func hear(_ versions: [Version], from node: NodeID, for place: Int) {
      guard !open[place].hasAnswer(of: node) else { return }
      open[place].answers.append((node, versions))
      open[place].versions = (open[place].versions + versions).latest
    }
    private mutating func proceed(_ io: inout Effects<Self>) {
      while let place = open.firstIndex(where: { !$0.isWriting && $0.answers.count >= settings.r }) {
        let request = open[place]
        let items = Set(request.versions.flatMap(\.items))
        repair(request, &io)
        if case .read = request.request {
          io.reply(.list(items.sorted().map(Value.text)), to: request.call)
          close(place, &io)
        } else {
          write(request.request.change(items), place, &io)
        }
      }
      while let place = open.firstIndex(where: { $0.isWriting && $0.answers.count >= settings.w }) {
        io.reply(.none, to: open[place].call)
        close(place, &io)
      }
    }
    private mutating func close(_ place: Int, _ io: inout Effects<Self>) {
      io.cancel(.timeout(open[place].call.number))
      open.remove(at: place)
    }
    private mutating func write(_ items: [String], _ place: Int, _ io: inout Effects<Self>) {
      let request = open[place]
      let key = request.request.cart
      var context = KnownWrites(nodes: nodes.count)
      if settings.context { for version in request.versions { context.formUnion(version.clock.known) } }
      let number = disk.written.count { $0.key == key } + 1
      let version = Version(
        key: key, items: items,
        clock: DottedVersionVector(dot: Dot(node: id, number: number), context: context),
        call: request.call.number)
      disk.written.append(version)
      keep([version], of: key, &io)
      for home in homes(of: key) where home != id { owe(Owed(key: key, home: home, isHint: false), &io) }
      open[place].versions = [version]
      open[place].isWriting = true
      askHomes(place, &io)
    }
    /// Sends the newest versions to the homes that told others (read repair).
    private mutating func repair(_ request: Open, _ io: inout Effects<Self>) {
      let key = request.request.cart
      let homes = homes(of: key)
      for (node, versions) in request.answers where homes.contains(node) && versions != request.versions {
        if node == id {
          keep(request.versions, of: key, &io)
        } else {
          io.send(.put(key: key, request.versions, home: nil), to: node)
        }
      }
    }

    // MARK: Carts

    private func known(of key: String) -> KnownWrites {
      disk.versions(of: key).reduce(into: KnownWrites(nodes: nodes.count)) { $0.formUnion($1.clock.known) }
    }
    private mutating func keep(_ versions: [Version], of key: String, _ io: inout Effects<Self>) {
      let old = disk.versions(of: key)
      let new = (old + versions).latest
      guard new != old else { return }
      disk.carts.removeAll { $0.key == key }
      disk.carts.append(Cart(key: key, versions: new))
      disk.carts.sort { $0.key < $1.key }
      if new.count > 1, new.count > old.count {
        io.note("keeps \(new.map(\.description).joined(separator: " and ")) as siblings: they're concurrent")
      }
    }

    // MARK: Handing over

    private mutating func owe(_ owed: Owed, _ io: inout Effects<Self>) {
      if !disk.owed.contains(owed) { disk.owed.append(owed) }
      if owed.isHint { io.note("stores \(owed.key) with a hint for \(owed.home), which isn't responding") }
      wait(&io)
    }
    private mutating func handOver(_ io: inout Effects<Self>) {
      isWaiting = false
      for owed in disk.owed {
        io.send(.put(key: owed.key, disk.versions(of: owed.key), home: nil), to: owed.home)
      }
      wait(&io)
    }
    private mutating func wait(_ io: inout Effects<Self>) {
      guard !isWaiting, !disk.owed.isEmpty else { return }
      isWaiting = true
      io.setTimer(.retry, after: settings.retry)
    }
    /// A home has a cart, or another node stands in for it.
    private mutating func confirm(_ key: String, _ known: KnownWrites, home: NodeID, by sender: NodeID) {
      for place in open.indices where open[place].isWriting && open[place].request.cart == key {
        if !open[place].hasAnswer(of: sender), known.contains(open[place].versions[0].clock.dot) {
          open[place].answers.append((sender, []))
        }
      }
      guard disk.versions(of: key).allSatisfy({ known.contains($0.clock.dot) }) else { return }
      disk.owed.removeAll { $0.key == key && $0.home == home && (!$0.isHint || home == sender) }
      let isNeeded = homes(of: key).contains(id) || disk.owed.contains { $0.key == key }
      if !isNeeded { disk.carts.removeAll { $0.key == key } }
    }
  }
}
