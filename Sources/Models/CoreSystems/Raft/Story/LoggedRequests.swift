import Engine
import Figures

/// The numbers of the requests among a log's entries. A story asks for them at every sample, by when the log
/// has usually only grown a little.
private struct LoggedRequests: Sendable {
  var numbers: Set<Int> = []
  var compactedCount: Int = 0
  var landmarkCount: Int = 0
  /// How much of the log has been read.
  var prefix: LogPrefix?
}

extension Simulation where S: RaftSystem {
  /// Returns the numbers of the requests in a server's log, except for those that its snapshot covers.
  func requestNumbers(in log: RaftLog<S.Request>, of server: NodeID) -> Set<Int> {
    RunMemo.consult("log \(server.index)", blank: LoggedRequests()) { known in
      // After a wipe, a log can have the same entries again, but for other requests.
      if let read = known.prefix, log.starts(with: read), known.compactedCount == log.compactedCount,
        known.landmarkCount == landmarkCount
      {
        if read.index < log.count {
          known.numbers.formUnion(log.entries(after: read.index).compactMap(\.serial))
        }
      } else {
        known = LoggedRequests(
          numbers: Set(log.entries.compactMap(\.serial)), compactedCount: log.compactedCount,
          landmarkCount: landmarkCount)
      }
      known.prefix = log.prefix(through: log.count)
      return known.numbers
    }
  }
}
