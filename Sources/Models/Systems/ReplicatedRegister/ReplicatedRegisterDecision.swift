import Engine

/// What the register's replicas decide, as the trace and the story word it.
enum ReplicatedRegisterDecision: Reportable {
  case read(StampedValue, from: [NodeID], writesBack: Bool, CallID)
  case readLocally(at: NodeID, CallID)
  case store(StampedValue, replacing: StampedValue, ReplicatedRegister.Mode)

  var note: Note? {
    guard case .store(let version, let previous, _) = self else { return nil }
    let reason = previous.value == nil ? "" : ", which has a higher timestamp than \(previous)"
    return "stores \(version)\(reason)"
  }

  var telling: Telling? {
    switch self {
    case .read(let version, let responders, let writesBack, let call):
      let next = writesBack ? "and began to write it back" : "but didn't write it back"
      return Telling(
        "found that \(version.quotedValue) was the newest value on \(Note(responders)), \(next)",
        scope: .request(call.number))
    case .readLocally(let id, let call):
      return Telling(.answer(from: [id], at: id), scope: .request(call.number)).skipping("mode")
    case .store(let version, let previous, let mode):
      guard mode == .local, previous.callNumber ?? 0 > version.callNumber ?? 0 else { return nil }
      return Telling(
        "replaced \(previous.quotedValue) with \(version.quotedValue), which had a higher timestamp",
        repeated: "replaced a value with one that had a higher timestamp {} times")
    }
  }
}
