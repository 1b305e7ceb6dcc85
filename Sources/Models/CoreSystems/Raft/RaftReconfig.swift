import Engine

/// A Raft cluster that adds and removes servers and compacts its logs, without losing an acknowledged write.
///
/// The algorithm is in `RaftServer.swift`.
///
/// A membership is an entry in the log. Settings choose how the leader gets from one to the next, and can
/// turn off the rules that make that safe. PreVote and CheckQuorum are on by default, because a server that
/// never hears of its removal would otherwise keep deposing the leader.
struct RaftReconfig: RaftSystem {
  typealias Store = RaftStore<Request>
  typealias Process = Store

  var config = RaftConfig(preVote: true, checkQuorum: true, snapshotInterval: 20)
  var initialVoterCount = 3

  static let description = SystemDescription(
    name: "raft-membership", version: 2, title: "Raft membership changes",
    summary: "Three Raft servers keep serving writes while an operator adds and removes servers.",
    sources: [
      "Ongaro & Ousterhout, In Search of an Understandable Consensus Algorithm, USENIX ATC 2014, §6 and §7",
      "Ongaro, Consensus: Bridging Theory and Practice, Stanford University, 2014, chapters 4 and 5",
      "Ongaro, bug in single-server membership changes, raft-dev mailing list, 2015",
    ],
    omissions:
      "leadership transfer, promoting learners by hand, production defaults (ours have short timeouts, and "
      + "a snapshot every 20 entries), and the time that it takes to write and send a snapshot",
    algorithmFile: "CoreSystems/Raft/RaftServer.swift",
    nodes: ["n1", "n2", "n3", "n4", "n5"], accepts: .count(3...9),
    clients: [Client(name: "west", near: "n1", timeout: .milliseconds(500), maxAttempts: 4)],
    examples: ["write cart book", "read cart", "add n4 n5", "remove n4 n5"], epochField: "term",
    leaderRole: "leader", stripField: "log")

  static let parameters: [Parameter<Self>] =
    [
      .choice(
        "change", label: "Change method", \.config.changeMethod,
        "how the voters change: all at once, through joint consensus, or one server at a time"),
      .flag(
        "own_term", label: "Own term first", \.config.changesInOwnTerm,
        "whether a leader commits an entry from its own term before it changes the membership"),
      .flag("learners", \.config.usesLearners, "whether a new server catches up before it becomes a voter"),
      .count(
        "snapshot_after", \.config.snapshotInterval, 0...10_000,
        "how many entries a server applies between snapshots; 0 means no snapshots"),
      Parameter.count(
        "founders", label: "Initial voters", \.initialVoterCount, 1...9,
        "how many servers are voters at the start"
      )
      .fixedAfterStart
      .countingNodes(),
    ] + timingParameters + [noOpParameter] + stabilityParameters

  static let tables = [entriesTable]

  static let invariants =
    Store.invariants + [
      Invariant<Store>("servers that have applied the same entries hold the same values") { stores in
        stores.allSatisfy { store in
          stores.allSatisfy {
            $0.raft.lastApplied != store.raft.lastApplied || $0.state.values == store.state.values
          }
        }
      }
    ]

  static let eventualInvariants = [
    Invariant<Store>("there is one leader, and every member has its log") { stores in
      let leaders = stores.map(\.raft).filter { $0.role == .leader }
      return leaders.count == 1
        && stores.allSatisfy {
          !leaders[0].membership.isMember($0.raft.id)
            || $0.disk.log.lastPosition == leaders[0].disk.log.lastPosition
        }
    }
  ]

  func initialMembership(of nodes: [NodeID]) -> RaftMembership {
    RaftMembership(voters: Array(nodes.prefix(initialVoterCount)))
  }

  /// A client's request to the store, or an operator's request to change the membership.
  enum Request: RaftRequest {
    case store(KeyValueRequest)
    case change(isAddition: Bool, servers: [String])

    static let changesMembership = true

    static let usages =
      KeyValueRequest.usages + [
        Usage("add", ["SERVER", "[SERVER...]"], "makes one or more servers voters"),
        Usage("remove", ["SERVER", "[SERVER...]"], "takes one or more servers out of the cluster"),
      ]

    init?(words: [Word]) {
      if let request = KeyValueRequest(words: words) {
        self = .store(request)
      } else {
        guard words.count > 1, ["add", "remove"].contains(words[0].text) else { return nil }
        self = .change(isAddition: words[0].text == "add", servers: words.dropFirst().map(\.text))
      }
    }

    private var storeRequest: KeyValueRequest? { if case .store(let request) = self { request } else { nil } }

    var effect: Operation.Effect { storeRequest?.effect ?? .none }
    var key: String? { storeRequest?.key }
    var input: Value? { storeRequest?.input }

    var description: String {
      switch self {
      case .store(let request): request.description
      case .change(let isAddition, let servers):
        ([isAddition ? "add" : "remove"] + servers).joined(separator: " ")
      }
    }

    func change(resolvingNames node: (String) -> NodeID?) -> MembershipChange? {
      guard case .change(let isAddition, let names) = self else { return nil }
      let servers = names.compactMap(node)
      return servers.count == names.count ? MembershipChange(isAddition: isAddition, servers: servers) : nil
    }
  }
}
