import Engine

@testable import Systems

extension SeatBooking: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} active ticket|tickets") { said, evidence in
        evidence.certainTickets.count <= said.counts[0] && said.counts[0] <= evidence.possibleTickets.count
      },
      Fact("{n} seat|seats sold twice") { said, evidence in
        evidence.certainTickets.repeatedSeats.count <= said.counts[0]
          && said.counts[0] <= evidence.possibleTickets.repeatedSeats.count
      },
      Fact("both checks found {word} free") { $1.hasKnowinglyResold($0.words[0]) },
      Fact("two replicas each found {word} free") { said, evidence in
        let isRegional = evidence.modeChanges.contains {
          $0.command == .set(parameter: "mode", to: .text("per_region"))
        }
        return isRegional && evidence.possibleTickets.repeatedSeats.contains(said.words[0])
          && !evidence.hasKnowinglyResold(said.words[0])
      },
      Fact("{node} lost its record of {word}") { $1.wipedNodes.contains($0.nodes[0]) },
      Fact("{node} passenger has {word}") { said, evidence in
        evidence.possibleTickets.contains { $0.client == said.nodes[0] && $0.key == said.words[0] }
      },
    ]
  }

  static var scripts: [[String]] {
    let race = ["set workload off", "op ana book 12A", "op ben book 12A", "wait 2s"]
    let sale = ["set workload off", "op ana book 12A", "wait 1s"]
    let wipe = ["crash dublin wipe", "restart dublin", "wait 100ms"]
    return [
      sale + wipe + ["op ben book 12A", "wait 1s"],
      sale + wipe + ["op ana cancel 12A", "wait 1s", "op ben book 12A", "wait 1s"],
      sale + ["op ben cancel 12A", "wait 1s"],
      sale + wipe + ["set mode per_region", "op ana cancel 12A", "wait 1s", "op ben book 12A", "wait 1s"],
      // Changing the mode afterward doesn't change what happened.
      ["set mode per_region"] + race + ["set mode check_then_write", "wait 10ms"],
      ["set mode check_then_write"] + race + ["set mode per_region", "wait 10ms"],
    ]
  }
}

extension Evidence {
  fileprivate var modeChanges: [TraceEntry] {
    trace(.command).filter { if case .set("mode", _)? = $0.command { true } else { false } }
  }

  fileprivate func hasKnowinglyResold(_ seat: String) -> Bool {
    trace(.note).contains { $0.noteWords.starts(with: ["sells", seat]) }
  }

  /// The confirmed bookings that no cancellation can have affected.
  fileprivate var certainTickets: [Operation] {
    let history = world.history
    return history.filter { booking in
      booking.kind == "book" && booking.isAcknowledged
        && !history.contains {
          $0.kind == "cancel" && $0.key == booking.key
            && (!$0.isAcknowledged || $0.returned ?? now >= booking.invoked)
        }
    }
  }

  /// The bookings that weren't refused, and weren't followed by a confirmed cancellation. After a change of
  /// mode, another passenger's cancellation may go to a node that doesn't know about the booking.
  fileprivate var possibleTickets: [Operation] {
    let history = world.history
    let changes = modeChanges.map(\.time)
    return history.filter { booking in
      booking.kind == "book" && booking.status != .refused
        && !history.contains { cancellation in
          guard cancellation.kind == "cancel", cancellation.key == booking.key, cancellation.isAcknowledged,
            booking.isAcknowledged, let end = cancellation.returned,
            cancellation.invoked > booking.returned ?? now
          else { return false }
          return cancellation.client == booking.client
            || !changes.contains { booking.invoked <= $0 && $0 <= end }
        }
    }
  }
}

extension [Operation] {
  fileprivate var repeatedSeats: [String?] {
    Dictionary(grouping: self, by: \.key).filter { $1.count > 1 }.map(\.key)
  }
}
