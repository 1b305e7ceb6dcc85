/// The pseudocode in the recap on Raft's elections, parsed so that `ElectionModel` can run it as printed.
///
/// Any phrase that isn't listed here is an error, so the recap can't change without being checked again.
struct ElectionPseudocode {
  /// The words that introduce a block of statements.
  enum Trigger: String, CaseIterable {
    case timeout = "on election timeout, unless we're the leader:"
    case higherTerm = "on any message, check its term first: higher:"
    case lowerTerm = "lower:"
    case heartbeat = "on a heartbeat for the current term:"
    case request = """
      on RequestVote for the current term: if we haven't voted for someone else in this term \
      and the candidate's log is at least as up to date as ours:
      """
    case majority = "on votes for the current term from a majority of servers, while still a candidate:"
    case restart = "on startup or restart:"
  }

  enum Statement: String, CaseIterable {
    case incrementTerm = "term += 1"
    case adoptTerm = "adopt that term"
    case becomeFollower = "become a follower"
    case becomeCandidate = "become a candidate"
    case becomeLeader = "become leader"
    case voteForSelf = "vote for self"
    case voteForSender = "vote for the candidate"
    case clearVote = "clear the vote"
    case saveTermAndVote = "save the term and the vote in one atomic write"
    case saveVote = "save the vote to disk"
    case load = "load the term and the vote from disk"
    case requestVotes = "send RequestVote(term, last log index, last log term) to all"
    case grantVote = "grant it"
    case sendHeartbeats = "send heartbeats until we step down"
    case rejectRequest = "reject it if it's a request"
    case ignoreReply = "ignore it if it's a reply"
    case restartTimer = "restart the election timer with a new random timeout"
    case resetTimer = "restart the election timer"
    case startTimer = "start the election timer"
    case startTimerIfLeader = "if we're the leader, start the election timer"
  }

  struct UnknownPhrase: Error { let text: String }

  private var blocks: [Trigger: [Statement]] = [:]

  init(_ text: String) throws(UnknownPhrase) {
    var rest = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")[...]
    func consume(_ phrase: String) -> Bool {
      guard rest.hasPrefix(phrase) else { return false }
      rest.removeFirst(phrase.count)
      return true
    }
    var current: Trigger?
    while !rest.isEmpty {
      if let trigger = Trigger.allCases.first(where: { consume($0.rawValue) }) {
        current = trigger
      } else if let current, let statement = Statement.allCases.first(where: { consume($0.rawValue) }) {
        blocks[current, default: []].append(statement)
      } else if ![" ", ",", ";", "and ", "then "].contains(where: consume) {
        throw UnknownPhrase(text: String(rest.prefix(60)))
      }
    }
  }

  subscript(trigger: Trigger) -> [Statement] { blocks[trigger] ?? [] }
}
