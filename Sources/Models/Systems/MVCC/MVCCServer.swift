import Engine

extension MVCC {
  /// The database server, which runs a session's statements when a client asks for them.
  ///
  /// Snapshots, versions and locks are in `MVCCDatabase.swift`, and serializable's check for cycles is in
  /// `MVCCDependencies.swift`. `MVCCSessions.swift` feeds each program's statements to the database.
  struct Server: Node {
    typealias Request = MVCC.Request
    enum Message: NamedKinds {}
    enum Timer: Hashable, NamedKinds {}

    struct Disk: Sendable, Inspectable {
      var sessions: Sessions
      /// The call numbers of the requests so far, so that a duplicate doesn't run a second statement.
      var handledCalls = CallSet()
      /// Those that committed a transaction. Only the story uses them.
      var commitCalls = CallSet()

      var fields: [Field] { [Field(name: "table", value: sessions.committedRows)] }
    }

    var level: MVCCDatabase.Level
    var disk: Disk
    /// The sessions whose transactions were open when the server last crashed.
    var interrupted: [String] = []
    var isWiped = false

    mutating func start(_ io: inout Effects<Self>) {
      if isWiped { io.report(MVCCDecision.startOver) }
      if !interrupted.isEmpty {
        io.report(MVCCDecision.rollBack(interrupted))
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard disk.handledCalls.insert(call.number) else { return }
      switch request {
      case .next(let name), .finish(let name), .retry(let name):
        guard let index = disk.sessions.all.firstIndex(where: { $0.name == name }) else {
          return io.reply(.text("there's no \(name)"), to: call, .refused)
        }
        let isAccepted = perform(request, in: index)
        if isAccepted {
          if disk.sessions.status(of: disk.sessions.all[index]) == .committed {
            disk.commitCalls.insert(call.number)
          }
          for session in disk.sessions.aborted(by: index) {
            io.report(MVCCDecision.abort(session, in: disk.sessions, during: call))
          }
        }
        let news = disk.sessions.news(of: disk.sessions.all[index])
        io.reply(.text(news), to: call, isAccepted ? .ok : .refused)
      case .reset:
        disk.sessions = Sessions(disk.sessions.application)
        io.reply(.none, to: call)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {}

    /// Returns false if the session is in no state to do what's asked.
    private mutating func perform(_ request: Request, in index: Int) -> Bool {
      if case .retry = request {
        guard disk.sessions.status(of: disk.sessions.all[index]) == .aborted else { return false }
        disk.sessions.rewind(index)
        return true
      }
      guard disk.sessions.canAdvance(index) else { return false }
      disk.sessions.advance(index, level: level)
      while case .finish = request, disk.sessions.canAdvance(index) {
        disk.sessions.advance(index, level: level)
      }
      return true
    }
  }
}
