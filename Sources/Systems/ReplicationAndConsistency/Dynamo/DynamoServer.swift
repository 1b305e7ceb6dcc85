import Engine

extension Dynamo {
  /// A node on the ring. It stores carts and coordinates the requests that clients send to it.
  struct Server: Node {
    typealias Request = Dynamo.Request

    enum Message: NamedKinds {
      case get(key: String, op: Int)
      case getReply([Version], op: Int)
      /// `home` is the replica that the receiver is substituting for, or nil if the receiver is itself a
      /// home.
      case put(key: String, [Version], home: NodeID?)
      /// Acknowledges a `put` with all the writes to the cart that the sender now knows about.
      case stored(key: String, KnownWrites, home: NodeID?)
    }

    enum Timer: Hashable, NamedKinds {
      /// Some nodes haven't responded to the operation with this number.
      case timeout(Int)
      case retry
    }

    /// A cart's current versions. If there are several, they're concurrent siblings.
    struct Cart: Sendable {
      let key: String
      let versions: [Version]
    }

    /// A cart that still has to be delivered to one of its homes.
    struct Owed: Equatable, Sendable {
      let key: String
      let home: NodeID
      /// True if this node is substituting for the home, and false if it coordinated the write.
      let isHint: Bool
    }

    /// A node's durable state.
    struct Disk: Sendable, Readable {
      fileprivate(set) var carts: [Cart] = []
      fileprivate(set) var owed: [Owed] = []
      /// The writes that this node coordinated, used to assign sequence numbers and to drop duplicate
      /// requests.
      fileprivate(set) var written: [Version] = []
      func versions(of key: String) -> [Version] { carts.first { $0.key == key }?.versions ?? [] }

      var fields: [Field] {
        carts.map { Field(name: $0.key, value: .list($0.versions.map { .text($0.description) })) }
          + owed.filter(\.isHint).map { Field(name: "hint", value: .list([.text($0.key), .node($0.home)])) }
      }
    }

    /// A client operation in progress. It waits for R nodes to return their versions, and then, if it's a
    /// write, for W nodes to store the new one.
    fileprivate struct Open: Sendable {
      let call: CallID
      let request: Request
      /// In the read phase, the versions read so far. In the write phase, the new version.
      var versions: [Version] = []
      var isWriting = false
      /// The nodes contacted in this phase, each with the home that it substitutes for, if any.
      var asked: [(node: NodeID, home: NodeID?)] = []
      /// The nodes that have responded in this phase, each with the versions it returned.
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

    /// Returns the first N nodes of the cart's preference list.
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
        guard let index = open.firstIndex(where: { $0.call.number == number }) else { return }
        replaceSilent(index, &io)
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
        guard let index = open.firstIndex(where: { $0.call.number == number && !$0.isWriting }) else {
          return
        }
        hear(versions, from: sender, for: index)
      case .put(let key, let versions, let home):
        keep(versions, of: key, &io)
        if let home { owe(Owed(key: key, home: home, isHint: true), &io) }
        io.send(.stored(key: key, known(of: key), home: home), to: sender)
      case .stored(let key, let history, let home): confirm(key, history, home: home ?? sender, by: sender)
      }
      proceed(&io)
    }

    // MARK: Coordinating requests

    /// Starts the current phase of the pending operation at `index`.
    private mutating func askHomes(_ index: Int, _ io: inout Effects<Self>) {
      open[index].asked = []
      open[index].answers = []
      for home in homes(of: open[index].request.cart) { ask(home, standingInFor: nil, index, &io) }
      io.setTimer(.timeout(open[index].call.number), after: settings.timeout)
    }

    private mutating func ask(
      _ node: NodeID, standingInFor home: NodeID?, _ index: Int, _ io: inout Effects<Self>
    ) {
      let operation = open[index]
      let key = open[index].request.cart
      open[index].asked.append((node, home))
      switch (operation.isWriting, node == id) {
      case (false, true): hear(disk.versions(of: key), from: id, for: index)
      case (false, false): io.send(.get(key: key, op: operation.call.number), to: node)
      case (true, true):
        if let home { owe(Owed(key: key, home: home, isHint: true), &io) }
        open[index].answers.append((id, []))
      case (true, false): io.send(.put(key: key, operation.versions, home: home), to: node)
      }
    }

    /// Contacts the next unused node on the ring for each home that hasn't responded.
    private mutating func replaceSilent(_ index: Int, _ io: inout Effects<Self>) {
      let number = open[index].call.number
      let key = open[index].request.cart
      var isExhausted = false
      for home in homes(of: key) {
        let contactedNodes = open[index].asked.map(\.node)
        let lastTried = open[index].asked.last { ($0.home ?? $0.node) == home }?.node ?? home
        if open[index].hasAnswer(of: lastTried) { continue }
        if settings.handoff, let next = ring.nodes(after: key).first(where: { !contactedNodes.contains($0) })
        {
          ask(next, standingInFor: home, index, &io)
        } else {
          isExhausted = true
          if !open[index].isWriting { io.send(.get(key: key, op: number), to: home) }
        }
      }
      io.setTimer(.timeout(number), after: isExhausted ? settings.retry : settings.timeout)
      proceed(&io)
    }

    private mutating func hear(_ versions: [Version], from node: NodeID, for index: Int) {
      guard !open[index].hasAnswer(of: node) else { return }
      open[index].answers.append((node, versions))
      open[index].versions = (open[index].versions + versions).latest
    }

    /// Moves every operation that has reached its quorum to the next phase, or completes it.
    private mutating func proceed(_ io: inout Effects<Self>) {
      while let index = open.firstIndex(where: { !$0.isWriting && $0.answers.count >= settings.r }) {
        let operation = open[index]
        let items = Set(operation.versions.flatMap(\.items))
        repair(operation, &io)
        if case .read = operation.request {
          io.reply(.list(items.sorted().map(Value.text)), to: operation.call)
          close(index, &io)
        } else {
          write(operation.request.change(items), index, &io)
        }
      }
      while let index = open.firstIndex(where: { $0.isWriting && $0.answers.count >= settings.w }) {
        io.reply(.none, to: open[index].call)
        close(index, &io)
      }
    }

    private mutating func close(_ index: Int, _ io: inout Effects<Self>) {
      io.cancel(.timeout(open[index].call.number))
      open.remove(at: index)
    }

    private mutating func write(_ items: [String], _ index: Int, _ io: inout Effects<Self>) {
      let operation = open[index]
      let key = operation.request.cart
      var context = KnownWrites(nodes: nodes.count)
      if settings.context {
        for version in operation.versions { context.formUnion(version.clock.known) }
      }
      let number = disk.written.count { $0.key == key } + 1
      let version = Version(
        key: key, items: items,
        clock: DottedVersionVector(dot: Dot(node: id, number: number), context: context),
        call: operation.call.number)
      disk.written.append(version)
      keep([version], of: key, &io)
      for home in homes(of: key) where home != id { owe(Owed(key: key, home: home, isHint: false), &io) }
      open[index].versions = [version]
      open[index].isWriting = true
      askHomes(index, &io)
    }

    /// Sends the newest versions to the homes that returned different ones.
    private mutating func repair(_ operation: Open, _ io: inout Effects<Self>) {
      let key = operation.request.cart
      let homes = homes(of: key)
      for (node, versions) in operation.answers where homes.contains(node) && versions != operation.versions {
        if node == id {
          keep(operation.versions, of: key, &io)
        } else {
          io.send(.put(key: key, operation.versions, home: nil), to: node)
        }
      }
    }

    // MARK: Storing carts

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

    // MARK: Handoff

    private mutating func owe(_ handoff: Owed, _ io: inout Effects<Self>) {
      if !disk.owed.contains(handoff) { disk.owed.append(handoff) }
      if handoff.isHint {
        io.note("stores \(handoff.key) with a hint for \(handoff.home), which isn't responding")
      }
      wait(&io)
    }

    private mutating func handOver(_ io: inout Effects<Self>) {
      isWaiting = false
      for handoff in disk.owed {
        io.send(.put(key: handoff.key, disk.versions(of: handoff.key), home: nil), to: handoff.home)
      }
      wait(&io)
    }

    private mutating func wait(_ io: inout Effects<Self>) {
      guard !isWaiting, !disk.owed.isEmpty else { return }
      isWaiting = true
      io.setTimer(.retry, after: settings.retry)
    }

    /// Counts an acknowledgment from a home or its substitute toward pending writes, and clears the handoffs
    /// that it completes. A substitute deletes its copy once it has nothing left to hand off.
    private mutating func confirm(_ key: String, _ history: KnownWrites, home: NodeID, by sender: NodeID) {
      for index in open.indices where open[index].isWriting && open[index].request.cart == key {
        if !open[index].hasAnswer(of: sender), history.contains(open[index].versions[0].clock.dot) {
          open[index].answers.append((sender, []))
        }
      }
      guard disk.versions(of: key).allSatisfy({ history.contains($0.clock.dot) }) else { return }
      disk.owed.removeAll { $0.key == key && $0.home == home && (!$0.isHint || home == sender) }
      let isNeeded = homes(of: key).contains(id) || disk.owed.contains { $0.key == key }
      if !isNeeded { disk.carts.removeAll { $0.key == key } }
    }
  }
}
