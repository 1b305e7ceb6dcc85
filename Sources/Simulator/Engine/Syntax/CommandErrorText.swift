extension CommandError {
  /// Returns the error message for someone who didn't type the command, such as a reader of the trace.
  ///
  /// The message names the command if it would otherwise be unclear: `nothing to drop: ...`.
  public func message(in roster: Roster, of command: Command) -> String {
    guard case .notInFlight = self else { return message(in: roster) }
    return "nothing to \(command.name): \(message(in: roster))"
  }

  /// Returns one sentence that explains why the command was refused, often with a suggested fix.
  public func message(in roster: Roster) -> String {
    func name(_ id: NodeID) -> String { roster.name(id) }
    let printer = CommandText(roster: roster)
    switch self {
    case .isUp(let id): return "\(name(id)) is up: only a crashed node can be restarted"
    case .isDown(let id): return "\(name(id)) is down: restart it first"
    case .isFrozen(let id): return "\(name(id)) is already frozen"
    case .isNotFrozen(let id): return "\(name(id)) is not frozen"
    case .clientHasNoDisk(let id): return "\(name(id)) is a client and has no disk: use crash \(name(id))"
    case .notANode(let id): return "\(name(id)) is a client: choose one of the nodes"
    case .noTimer(let id, let timer, let runningTimers):
      let list = runningTimers.isEmpty ? "none" : runningTimers.joined(separator: ", ")
      return "\(name(id)) has no timer \(quotedForMessage(timer)) running (running: \(list))"
    case .nodeNotInPartition(let id):
      return "\(name(id)) isn't on any side of the partition: add it, or use rest"
    case .invalidSideCount(let count): return "a partition needs 2 to 64 sides, not \(count)"
    case .sameNode(let id): return "a link can't connect \(name(id)) to itself"
    case .notInFlight(let message):
      return "\(printer.print(message)) is no longer in flight: it arrived or was lost"
    case .unknownKind(let kind, let kinds):
      return "no message of kind \(quotedForMessage(kind)) exists here"
        + didYouMean(kind, among: kinds) + " (kinds: \(kinds.joined(separator: ", ")))"
    case .alreadyHeld(let message): return "\(printer.print(message)) is already held: release it"
    case .notHeld(let message): return "\(printer.print(message)) is not held"
    case .alreadyCorrupt(let message): return "\(printer.print(message)) is already corrupted"
    case .corruptionUnsupported(let message, let system):
      return "\(system) can't corrupt \(printer.print(message)): drop or duplicate it instead"
    case .tornWritesUnsupported(let id, let system):
      return "\(system) doesn't model torn writes: use crash \(name(id)), alone or with wipe or unsynced"
    case .badRequest(let request, let usages):
      let hint = usages.isEmpty ? "this system takes none" : "it takes: " + usages.joined(separator: "; ")
      return "\(quotedForMessage(request)) is not a valid request here; \(hint)"
    case .noSuchParameter(let name, let names):
      let list = names.isEmpty ? "it has none" : "it has " + names.joined(separator: ", ")
      return "no setting \(quotedForMessage(name))\(didYouMean(name, among: names)) (\(list))"
    case .badValue(let parameter, let value, let range):
      return "\(parameter) cannot be \(quotedForMessage(value.description)): it takes \(range)"
    case .fixedNodeCount(let parameter, let value):
      return "\(parameter) is \(value) for this whole run: start a new run to change it"
    case .fixedAfterStart(let parameter):
      return "\(parameter) can't change mid-run: go back to the start and set it there"
    case .runTooLarge(let stopTime, let defaults):
      let hint = defaults.isEmpty ? "" : ", or set " + alternatives(defaults)
      let time = abbreviated(stopTime - .zero)
      return "nothing happens after \(time), because the run became too large: end it earlier" + hint
    case .halted(let stopTime, let reason):
      return "nothing happens after \(abbreviated(stopTime - .zero)), because \(reason)"
    }
  }
}
