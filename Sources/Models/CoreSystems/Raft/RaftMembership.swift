import Engine

/// The servers that make up a Raft cluster, which the paper calls a configuration (§6).
struct RaftMembership: Equatable, CustomStringConvertible, Sendable {
  private(set) var voters: [NodeID]
  /// During joint consensus, the voters from before the change. Otherwise it's empty.
  private(set) var oldVoters: [NodeID] = []
  /// The servers that receive the log, but don't count toward any majority.
  private(set) var learners: [NodeID] = []

  init(voters: [NodeID]) { self.voters = voters }

  var isJoint: Bool { !oldVoters.isEmpty }

  /// The sets of voters that each have to supply a majority.
  var voterSets: [[NodeID]] { isJoint ? [oldVoters, voters] : [voters] }
  var allVoters: [NodeID] { isJoint ? Set(oldVoters + voters).sorted() : voters }
  var members: [NodeID] { (allVoters + learners).sorted() }

  func isVoter(_ id: NodeID) -> Bool { voters.contains(id) || oldVoters.contains(id) }
  func isMember(_ id: NodeID) -> Bool { isVoter(id) || learners.contains(id) }

  /// Whether the servers that pass a test are enough to elect a leader or commit an entry.
  ///
  /// Servers learn of a change at different times. If {1,2,3} became {1,2,3,4,5} in one step, 1 and 2 could
  /// elect one leader while 3, 4 and 5 elected another. Joint consensus requires a majority of both sets.
  func hasQuorum(where isIncluded: (NodeID) -> Bool) -> Bool {
    func isMajority(of set: [NodeID]) -> Bool { 2 * set.count(where: isIncluded) > set.count }
    return isMajority(of: voters) && (!isJoint || isMajority(of: oldVoters))
  }

  /// Counts the voters that pass a test. During joint consensus, it counts a set that falls short, if any.
  func tally(where isIncluded: (NodeID) -> Bool) -> (count: Int, size: Int) {
    let tallies = voterSets.map { (count: $0.count(where: isIncluded), size: $0.count) }
    return tallies.first { 2 * $0.count <= $0.size } ?? tallies[0]
  }

  /// Returns the highest value that a quorum has reached.
  func quorumValue(of value: (NodeID) -> Int) -> Int {
    func median(of set: [NodeID]) -> Int { set.map(value).sorted(by: >)[set.count / 2] }
    return isJoint ? min(median(of: voters), median(of: oldVoters)) : median(of: voters)
  }

  /// The membership that ends joint consensus.
  var leavingJoint: Self {
    var next = self
    next.oldVoters = []
    return next
  }

  /// Returns the next membership on the way to `change`, or nil if it's done or has to wait for a learner.
  func step(toward change: MembershipChange, _ config: RaftConfig, isCaughtUp: (NodeID) -> Bool) -> Self? {
    if change.isDone(in: self) { return nil }
    var next = self
    var moving = change.servers.filter { voters.contains($0) != change.isAddition }
    // A new server catches up as a learner first, because a voter that's far behind could stall commits.
    if change.isAddition, config.usesLearners {
      next.learners = Set(learners + moving).sorted()
      if next != self { return next }
      guard moving.allSatisfy(isCaughtUp) else { return nil }
    }
    if config.changeMethod == .single { moving = Array(moving.prefix(1)) }
    next.voters = Set(voters).symmetricDifference(moving).sorted()
    next.learners.removeAll(where: (change.isAddition ? moving : change.servers).contains)
    if config.changeMethod == .joint, !moving.isEmpty { next.oldVoters = voters }
    return next.voters.isEmpty ? nil : next
  }

  /// The voters by number: `{1,2,3}`, or `{1,2,3}&{1,2,3,4,5}` during joint consensus.
  var votersText: String { voterSets.map(Self.text).joined(separator: "&") }

  var description: String { votersText + (learners.isEmpty ? "" : "+learner" + Self.text(of: learners)) }

  static func text(of servers: [NodeID]) -> String {
    "{" + servers.map { "\($0.index + 1)" }.joined(separator: ",") + "}"
  }
}

/// An operator's request to add some voters, or to remove some servers.
struct MembershipChange: Sendable {
  /// How a leader gets from one set of voters to another.
  enum Method: String, CaseIterable, Sendable {
    /// With a single entry, however much the sets differ. This isn't safe (Figure 10).
    case direct
    /// Through a membership that needs a majority of both sets (§6).
    case joint
    /// One server at a time, so that any old majority overlaps any new one (§4.1 of the dissertation).
    case single
  }

  let isAddition: Bool
  let servers: [NodeID]

  func isDone(in membership: RaftMembership) -> Bool {
    !membership.isJoint
      && servers.allSatisfy { isAddition ? membership.isVoter($0) : !membership.isMember($0) }
  }
}
