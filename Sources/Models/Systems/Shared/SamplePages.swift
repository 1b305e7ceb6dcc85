/// A short page about one topic in distributed systems.
struct SamplePage: Sendable {
  let title: String
  let text: String

  fileprivate init(_ title: String, _ text: String) {
    self.title = title
    self.text = text
  }
}

/// A small corpus for the systems that search, count or store text.
///
/// Changing a single word changes those systems' recorded runs.
enum SamplePages {
  static let all =
    messages + time + failure + replication + consensus + scaling + data + services + security

  private static let messages = [
    SamplePage(
      "Distributed systems",
      "Three nodes look like one system. They share no memory. They can only send each other a message."),
    SamplePage(
      "Unreliable networks",
      "A network can delay a message, repeat it, or lose it. Nobody is told that a message was lost."),
    SamplePage(
      "Missing answers",
      "No answer came. The request was lost, the answer was lost, the server has crashed, or it is slow."),
    SamplePage(
      "Timeouts",
      "A timeout is a guess. If it is short, a slow node is taken for a dead one. If it is long, everybody "
        + "waits."),
    SamplePage(
      "Idempotency",
      "A client that tries again can pay twice. With a key for each payment, the server knows a request "
        + "that it has seen."),
    SamplePage(
      "Retry storms",
      "Clients that try again add load to a server that is full. The queue grows, and each retry makes it "
        + "worse."),
    SamplePage(
      "Two generals",
      "Two generals want to attack together. Each message can be lost, so the last message is never "
        + "certain."),
  ]

  private static let time = [
    SamplePage(
      "Clock drift",
      "Each node has a clock of its own, and clocks drift. So the time of two nodes cannot be compared."),
    SamplePage(
      "Clock synchronization",
      "A node asks a server for the time. The answer is old when it arrives, and nobody knows how old."),
    SamplePage(
      "Happens-before",
      "An event happened before another one if a chain of messages leads from the first to the second."),
    SamplePage(
      "Lamport clocks",
      "A counter travels with each message. A cause always has a smaller number than its effect."),
    SamplePage(
      "Vector clocks",
      "One counter for each node tells whether two writes knew of each other, or were concurrent."),
    SamplePage(
      "Snapshots",
      "Money is on its way while you count it. A snapshot counts the accounts, and the messages between "
        + "them."),
    SamplePage(
      "TrueTime",
      "A clock that knows its largest error can wait until the doubt is over. Then the order of writes is "
        + "certain."),
  ]

  private static let failure = [
    SamplePage(
      "Partial failure",
      "One service has failed, and the others work. With fault tolerance, the page shows what is left."),
    SamplePage(
      "Fencing tokens",
      "A node sleeps, its lock expires, and it writes all the same. A growing token lets the store refuse "
        + "the old writer."),
    SamplePage(
      "Gossip",
      "Many nodes watch each other in turns. That a node has crashed spreads as a rumour, and a living node "
        + "can contradict."),
  ]

  private static let replication = [
    SamplePage(
      "Race conditions",
      "Two people look at the last free seat, and both book it. To look and to book must be one step."),
    SamplePage(
      "Primary-backup",
      "The primary said yes, and crashed before the backup had the order. So a confirmed order was lost."),
    SamplePage(
      "Linearizability",
      "Clients write down what they asked, and which answer came. Is there an order in which one copy would "
        + "answer so?"),
    SamplePage(
      "Eventual consistency",
      "A near copy answers fast, and its answer can be old. An answer that is surely new needs a majority of "
        + "the copies."),
    SamplePage(
      "Dynamo",
      "A shop takes each order, even when copies cannot reach each other. Later it finds two carts, and has "
        + "to merge them."),
    SamplePage(
      "CRDTs",
      "Some types of data can always be merged. In whatever order messages come, all copies become equal."),
    SamplePage(
      "The CAP theorem",
      "The network is cut. Now a copy can answer, and perhaps be wrong, or it can refuse to answer."),
  ]

  private static let consensus = [
    SamplePage(
      "Split brain",
      "The backup hears nothing and takes over, but the old primary is alive. Now two nodes take orders, and "
        + "one order is lost."),
    SamplePage(
      "Raft elections",
      "A node becomes leader with the votes of a majority. Each node has one vote in a term, so a term has "
        + "one leader."),
    SamplePage(
      "The Raft log",
      "The leader writes each order to its log, and sends the log to the others. A majority makes an entry "
        + "safe."),
    SamplePage(
      "Raft commits",
      "An old entry on a majority of the nodes can still be lost. The leader must first commit an entry of "
        + "its own term."),
    SamplePage(
      "Paxos",
      "A majority promises to ignore older proposals. So a value that was chosen once stays chosen."),
    SamplePage(
      "FLP",
      "If a message can take any time, and one node can crash, no rule makes sure that the nodes ever "
        + "decide."),
    SamplePage(
      "Two-phase commit",
      "All branches vote, and the coordinator decides. If the coordinator crashes after the vote, the "
        + "accounts stay locked."),
  ]

  private static let scaling = [
    SamplePage(
      "Bottlenecks",
      "More servers help until another part is full. The part that is full decides how fast the system is."),
    SamplePage(
      "Load balancing",
      "A balancer shares the requests among the servers. If it only takes turns, a slow server makes many "
        + "users wait."),
    SamplePage(
      "Consistent hashing",
      "Keys and servers stand on a ring. A new server takes over a few keys, and all others stay where they "
        + "are."),
    SamplePage(
      "Coordination",
      "A vote costs messages. So a group with more members decides more slowly, and many small groups are "
        + "faster."),
    SamplePage(
      "Data locality",
      "The posts of your friends are on many servers. Data that is read together should be stored together."),
  ]

  private static let data = [
    SamplePage(
      "Web search",
      "A search asks all index servers at once, and waits for the last answer. So one slow server makes the "
        + "search slow."),
    SamplePage(
      "GFS",
      "With thousands of disks, one fails each day. The system stores three copies, and replaces a lost copy "
        + "at once."),
    SamplePage(
      "Bigtable",
      "A server keeps its log in a shared file system. When the server crashes, another one reads the log "
        + "and goes on."),
    SamplePage(
      "MapReduce",
      "A large job is cut into small tasks. A task on a slow computer is given to a second one, and the "
        + "first result counts."),
    SamplePage(
      "Durability",
      "Copies fail, and new copies replace them. Data is lost only if all copies fail before the repair is "
        + "done."),
    SamplePage(
      "Kafka",
      "Messages are written to a log that many can read. Each part of the log keeps its order."),
    SamplePage(
      "Consumer offsets",
      "A reader notes how far it has read. If it crashes, a message is read twice, or it is lost."),
  ]

  private static let services = [
    SamplePage(
      "CDNs",
      "Light needs time to cross an ocean. A copy of a film near its viewers starts sooner."),
    SamplePage(
      "Service discovery",
      "Services come and go. A registry knows their addresses, and what it knows is always a little old."),
    SamplePage(
      "Circuit breakers",
      "A slow service keeps its callers busy, until they are slow too. A breaker stops the calls for a "
        + "while."),
    SamplePage(
      "Chaos engineering",
      "A team crashes servers on purpose, by day, while everybody is awake. So it finds a weak place before "
        + "the users do."),
  ]

  private static let security = [
    SamplePage(
      "Secure channels",
      "Somebody on the way reads a message, and sends it a second time. Encryption hides it, and a number "
        + "stops the copy."),
    SamplePage(
      "Service identity",
      "A service trusts a caller, and the caller acts for a stranger. So each request must say for whom it "
        + "is made."),
    SamplePage(
      "Byzantine faults",
      "One general tells each of the others something else. Four generals can agree although one of them "
        + "lies, and three cannot."),
    SamplePage(
      "Heterogeneity",
      "Old sensors and new servers speak different languages. A gateway translates, and keeps data while the "
        + "network is cut."),
    SamplePage(
      "Noisy neighbors",
      "Many customers share one large computer. Without limits, a busy customer makes all others slow."),
    SamplePage(
      "System design",
      "You choose the copies, the timeouts and the votes. Then servers crash, messages are lost, and users "
        + "go on shopping."),
  ]
}
