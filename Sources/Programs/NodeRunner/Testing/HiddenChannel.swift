import Engine
import Figures
import Maelstrom

/// Finds a reply that shows a write which no chain of messages could have told its node about.
///
/// The nodes must then have shared something else, such as a file, which no fault affects. This goes only by
/// who heard from whom and when, so it works on every system, and whatever the messages say.
struct HiddenChannel {
  /// Something that a request writes, and a reply can show.
  private struct Fact: Hashable {
    var key: JSON?
    let value: JSON
  }

  /// For each node, the latest trace index at which it sent something that has led to a certain other node.
  private typealias Knowledge = [Int]

  private let workload: Workload
  private let roster: Roster
  private var knowledge: [Knowledge]
  private var writers: [Fact: [Operation]] = [:]
  /// For each node, the sums of the negative and of the positive deltas that it had been sent by each start.
  private var sums: [[(start: Int, low: Int, high: Int)]]

  /// Returns why a run proves nothing, or nil if its messages can account for every reply.
  static func explanation(of world: any World, workload: Workload) -> String? {
    guard let run = world as? Simulation<ProgramSystem>, ![.echo, .uniqueIDs].contains(workload) else {
      return nil
    }
    var search = HiddenChannel(world, workload: workload)
    guard let (operation, evidence) = search.firstUnexplainedReply(in: run, history: Array(world.history))
    else { return nil }
    return "At \(preciseText((operation.returned ?? operation.invoked) - .zero)), "
      + "\(world.roster.name(operation.node)) answered with \(evidence), which no chain of messages could "
      + "have told it. The nodes must be sharing something else, such as a file, or guessing. Faults don't "
      + "affect that, so the run proves nothing. Send everything as messages."
  }

  private init(_ world: any World, workload: Workload) {
    self.workload = workload
    roster = world.roster
    let count = roster.nodes.count
    knowledge = (0..<count).map { node in (0..<count).map { $0 == node ? .max : -1 } }
    sums = Array(repeating: [(-1, 0, 0)], count: count)
    for operation in world.history {
      guard let request = workload.request(from: operation.words) else { continue }
      for fact in Self.facts(writtenBy: request) { writers[fact, default: []].append(operation) }
      if let delta = request["delta"]?.int, let last = sums[operation.node.index].last {
        sums[operation.node.index].append(
          (operation.startTraceIndex, last.low + min(delta, 0), last.high + max(delta, 0)))
      }
    }
  }

  private mutating func firstUnexplainedReply(in run: Simulation<ProgramSystem>, history: [Operation])
    -> (Operation, String)?
  {
    let transits = run.transits(among: (0..<run.traceCount).map(run.traceEvent)).filter {
      $0.outcome == .received && !roster.isClient($0.name.from) && !roster.isClient($0.name.to)
    }
    let sends = Dictionary(grouping: transits.indices) { transits[$0].sendIndex }
    let receives = Dictionary(grouping: transits.indices) { transits[$0].endIndex }
    let replies = Dictionary(grouping: history.filter(\.isAcknowledged)) { $0.endTraceIndex ?? .max }
    var carried: [Int: Knowledge] = [:]
    for index in 0...run.traceCount {
      for number in sends[index] ?? [] {
        let sender = transits[number].name.from.index
        carried[number] = knowledge[sender]
        carried[number]?[sender] = index
      }
      for number in receives[index] ?? [] {
        guard let news = carried.removeValue(forKey: number) else { continue }
        let receiver = transits[number].name.to.index
        knowledge[receiver] = zip(knowledge[receiver], news).map(max)
      }
      for operation in replies[index] ?? [] {
        if let evidence = unexplainedPart(ofReplyTo: operation, at: index) { return (operation, evidence) }
      }
    }
    return nil
  }

  private func unexplainedPart(ofReplyTo operation: Operation, at index: Int) -> String? {
    guard let request = workload.request(from: operation.words), case .text(let text)? = operation.output,
      let reply = try? JSON(parsing: text)
    else { return nil }
    // Any node that the request could have been passed on to may be the one that answered.
    let known = knowledge.filter { $0[operation.node.index] >= operation.startTraceIndex }
      .reduce(knowledge[operation.node.index]) { zip($0, $1).map(max) }
    func isKnown(_ write: Operation) -> Bool {
      write.startTraceIndex <= index && known[write.node.index] >= write.startTraceIndex
    }
    if [.gCounter, .pnCounter].contains(workload), let total = reply["value"]?.int {
      let parts = zip(sums, known).map { sums, latest in
        sums[sums.partitioningIndex { $0.start > min(latest, index) } - 1]
      }
      let range = parts.reduce(0) { $0 + $1.low }...parts.reduce(0) { $0 + $1.high }
      return range.contains(total) ? nil : "the total \(total)"
    }
    // A value that nobody wrote is the checker's business.
    let fact = Self.facts(shownBy: reply, to: request).first {
      writers[$0]?.contains(where: isKnown) == false
    }
    return fact.map { "the value \($0.value.excerpt(limit: 40))" }
  }

  private static func facts(writtenBy request: JSON) -> [Fact] {
    if let steps = request["txn"]?.array {
      return steps.filter { $0[0] != "r" }.map { Fact(key: $0[1], value: $0[2] ?? .null) }
    }
    return ["message", "element", "value", "to", "msg"].compactMap { field in
      request[field].map { Fact(key: request["key"], value: $0) }
    }
  }

  private static func facts(shownBy reply: JSON, to request: JSON) -> [Fact] {
    func facts(in value: JSON?, key: JSON?) -> [Fact] {
      (value?.list ?? [value].compactMap(\.self)).map { Fact(key: key, value: $0) }
    }
    let reads = (reply["txn"]?.array ?? []).filter { $0[0] == "r" }.flatMap { facts(in: $0[2], key: $0[1]) }
    let polled = (reply["msgs"]?.members ?? []).flatMap { key, entries in
      (entries.list ?? []).flatMap { facts(in: $0[1], key: .string(key)) }
    }
    return reads + polled + facts(in: reply["messages"] ?? reply["value"], key: request["key"])
  }
}
