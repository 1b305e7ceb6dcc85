import Engine
import Sessions

/// A run as a log with vector clocks, which ShiViz draws as a space-time diagram.
///
/// The first two lines configure ShiViz's parser, so the file can be uploaded as is. Each event then takes
/// two lines:
///
///     n2 {"n1":3,"n2":2}
///     4.182 receives from n1: vote term=2
///
/// ShiViz requires every event to tick its host's clock, starting from 1. So these clocks count from the
/// start of the range, and unlike the engine's, they also tick for notes and faults. Losses, network faults
/// and settings belong to an extra host, which never sends, and so adds no causality between nodes.
///
/// Source: Beschastnikh et al., Visualizing Distributed System Executions, TOSEM 2020.
package struct ShiVizLog: Sendable {
  /// The most events in a log. ShiViz draws all of them at once, and bogs down with more.
  package static let maxEventCount = 5_000
  private static let parserPattern = #"(?<host>\S*) (?<clock>{.*})\n(?<time>\S+) (?<event>.*)"#

  package let text: String
  /// Says where the log stops, if the whole range didn't fit.
  package let warning: String?

  /// Creates the log of the events in `range`, given the world at the end of the run.
  package init(_ world: any World, _ range: ClosedRange<Instant>) {
    let excerpt = TraceExcerpt(world, range)
    var hosts = Hosts(world.roster)
    // ShiViz rejects an empty log, so the title is an event too.
    var entries = [hosts.entry(excerpt.title, at: excerpt.range.lowerBound, on: nil)]
    var warning: String?
    for event in excerpt {
      guard entries.count < Self.maxEventCount - 1 else {
        let text = excerpt.warning(
          that: "log", stopsAt: event.time, because: "ShiViz bogs down beyond \(Self.maxEventCount) events")
        entries.append(hosts.entry(text, at: event.time, on: nil))
        warning = text
        break
      }
      entries.append(hosts.entry(for: event))
    }
    // The second line would be the pattern that separates several runs.
    text = "\(Self.parserPattern)\n\n" + entries.joined()
    self.warning = warning
  }
}

/// The hosts of a log and their vector clocks.
private struct Hosts {
  /// A count for each host that has one above zero, keyed by its index in `names`.
  typealias Clock = [Int: Int]

  private let roster: Roster
  /// The nodes, the clients and the extra host. A roster's names are identifiers, so they need no escaping
  /// and can't collide with the last one.
  private let names: [String]
  private var clocks: [Clock]
  private var sendClocks: [MessageName: Clock] = [:]

  init(_ roster: Roster) {
    self.roster = roster
    names = roster.names + ["(environment)"]
    clocks = Array(repeating: [:], count: names.count)
  }

  /// Advances the clocks past an event, and returns its two lines.
  mutating func entry(for event: TraceExcerpt.Event) -> String {
    switch event.kind {
    case .send(let name):
      let entry = entry("sends to \(roster.name(name.to)): \(event.text)", at: event.time, on: name.from)
      sendClocks[name] = clocks[name.from.index]
      return entry
    case .receive(let name):
      return entry(ending: name, "receives from \(roster.name(name.from))", event)
    case .loss(let name, _):
      return entry(ending: name, "\(roster.name(name.from)) to \(roster.name(name.to))", event)
    default: return entry(event.text, at: event.time, on: event.node)
    }
  }

  /// Ticks the clock of a node, or of the extra host if `node` is nil, and returns the event's two lines.
  mutating func entry(_ text: String, at time: Instant, on node: NodeID?) -> String {
    let host = index(of: node)
    clocks[host][host, default: 0] += 1
    let counts = clocks[host].sorted { $0.key < $1.key }.map { "\"\(names[$0.key])\":\($0.value)" }
    // ShiViz puts this text in a web page, and has no syntax for escaping it.
    let harmlessText = text.unicodeScalars.map { $0 == "<" ? #"\u003C"# : String($0) }.joined()
    return "\(names[host]) {\(counts.joined(separator: ","))}\n\(timestampText(time)) \(harmlessText)\n"
  }

  /// Returns the lines for the delivery or loss of a message, which happens after the message's send.
  private mutating func entry(ending name: MessageName, _ lead: String, _ event: TraceExcerpt.Event) -> String
  {
    let sendClock = sendClocks[name.original]
    let host = index(of: event.node)
    clocks[host].merge(sendClock ?? [:], uniquingKeysWith: max)
    let remark = sendClock == nil ? " (sent before this log starts)" : ""
    return entry("\(lead): \(event.annotatedText)\(remark)", at: event.time, on: event.node)
  }

  private func index(of node: NodeID?) -> Int { node?.index ?? roster.count }
}
