import Engine
import Sessions

/// A first-come, first-served queue with Poisson arrivals and identical servers: M/M/c, or M/D/c if the
/// service time is constant.
///
/// One node generates the jobs. The other serves them and records their arrival, service and departure times.
struct Station: System {
  /// The mean time between arrivals.
  var meanInterarrivalTime = Duration.seconds(2)

  /// The mean service time.
  var meanServiceTime = Duration.seconds(1)

  var hasConstantServiceTime = false
  var servers = 1
  var jobs = 100

  static let description = SystemDescription(
    name: "station", version: 1, title: "", summary: "", sources: [], omissions: "",
    nodes: ["source", "station"])

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> StationNode {
    StationNode(
      station: self, target: id == nodes[0] ? nodes[1] : nil,
      servers: Array(repeating: nil, count: servers))
  }

  func reconfigure(_ node: inout StationNode) {}

  struct StationNode: Node {
    enum Message: NamedKinds {
      case job(Int)
    }

    enum Timer: Hashable, NamedKinds {
      case next
      case done(server: Int)
    }

    typealias Request = Never

    let station: Station

    /// Where the source sends its jobs, or nil on the serving node.
    let target: NodeID?

    var sentCount = 0

    /// The job that each server is working on, or nil if it's idle.
    var servers: [Int?]

    /// The index of the first job that's still waiting.
    var nextJob = 0

    var arrivals: [Int64] = []
    var serviceTimes: [Int64] = []
    var departures: [Int64] = []
    var jobsInSystem: Int64 = 0

    /// The integral of the number of jobs in the system over time, in job-microseconds.
    var area: Int64 = 0

    var lastChangeTime: Int64 = 0

    static let fields: [NodeField<StationNode>] = [
      NodeField("arrivals", .list(.int), "arrival times, in microseconds") { list($0.arrivals) },
      NodeField("works", .list(.int), "service times") { list($0.serviceTimes) },
      NodeField("departures", .list(.int), "departure times") { list($0.departures) },
      NodeField("area", .int, "the jobs present, summed over every microsecond") { .int(Int($0.area)) },
      NodeField("present", .int, "the jobs waiting or in service") { .int(Int($0.jobsInSystem)) },
    ]

    var badge: Badge { Badge(target == nil ? "STAT" : "SRC") }
    private static func list(_ times: [Int64]) -> Value { .list(times.map { .int(Int($0)) }) }

    mutating func start(_ io: inout Effects<Self>) {
      if target != nil { scheduleNextArrival(&io) }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .next:
        if let target { io.send(.job(sentCount), to: target) }
        sentCount += 1
        scheduleNextArrival(&io)
      case .done(let server):
        guard let job = servers[server] else { return }
        departures[job] = io.clock.microseconds
        servers[server] = nil
        changeJobCount(-1, io)
        serveNext(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      arrivals.append(io.clock.microseconds)
      departures.append(-1)
      changeJobCount(1, io)
      serveNext(&io)
    }

    private func scheduleNextArrival(_ io: inout Effects<Self>) {
      if sentCount < station.jobs {
        io.setTimer(.next, after: io.random.exponential(mean: station.meanInterarrivalTime))
      }
    }

    private mutating func serveNext(_ io: inout Effects<Self>) {
      guard nextJob < arrivals.count, let server = servers.firstIndex(of: nil) else { return }
      let work =
        station.hasConstantServiceTime
        ? station.meanServiceTime : io.random.exponential(mean: station.meanServiceTime)
      serviceTimes.append(work.inMicroseconds)
      servers[server] = nextJob
      nextJob += 1
      io.setTimer(.done(server: server), after: work)
    }

    private mutating func changeJobCount(_ change: Int64, _ io: Effects<Self>) {
      area += jobsInSystem * (io.clock.microseconds - lastChangeTime)
      lastChangeTime = io.clock.microseconds
      jobsInSystem += change
    }
  }
}
