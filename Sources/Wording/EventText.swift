import Engine

/// The text of trace records. All parts of the program that describe an event take their text from here.
extension TraceView {
  /// The description without the time and the nodes. Times in it are exact: `answer t1=1500ms`.
  package var text: String { text { $0.description } }
  /// The same description with rounded times: `answer t1=1.5 s`.
  package var words: String { text(readable) }

  /// The whole sentence for the status line, such as `n2 receives from n1: vote epoch=2.`
  package var sentence: String {
    let name = node.map(roster.name) ?? ""
    let peer = other.map(roster.name) ?? ""
    return switch kind {
    case .send: "\(name) sends to \(peer): \(words)."
    case .receive: "\(name) receives from \(peer): \(words)."
    case .lost: "\(name) to \(peer): \(words)."
    case .command: "Command: \(text)."
    case .timer: "\(name): \(text) fires."
    default: name.isEmpty ? "\(words)." : "\(name) \(words)."
    }
  }

  private func text(_ value: (Value) -> String) -> String {
    switch content {
    case .command(let command): CommandText(roster: roster).print(command)
    case .refusal(let error, let command): error.sentence(in: roster, of: command)
    case .boot: "starts"
    case .message(let payload): payload.text(value)
    case .loss(let payload, let reason): "\(payload.text(value)) is lost: \(text(reason))"
    case .damage(let name, let old, let new):
      "\(CommandText(roster: roster).print(name)) is corrupted: \(old.text(value)) became \(new.text(value))"
    case .timer(let name): "timer \(name)"
    case .request(let words): text(words)
    case .note(let note): note.text(in: roster, value)
    case .retry(let asked, let waited, let next):
      "no answer from \(roster.name(asked)) in \(value(.time(waited))): tries \(roster.name(next))"
    case .violation(let promise): "guarantee violated: \(promise)"
    case .outcome(let words, let status, let answer, let time):
      "\(text(words)): " + outcome(status, answer ?? .none, time.map { value(.time($0)) } ?? "-", value)
    }
  }

  private func text(_ words: [Word]) -> String { words.map(\.text).joined(separator: " ") }

  private func outcome(
    _ status: Operation.Status, _ answer: Value, _ took: String, _ value: (Value) -> String
  ) -> String {
    let hasAnswer = answer != .none
    return switch status {
    case .ok: "ok\(hasAnswer ? " \(value(answer))" : "") after \(took)"
    case .timeout: "no answer in \(took), gives up"
    default: "\(status.text)\(hasAnswer ? " (\(value(answer)))" : "") after \(took)"
    }
  }

  /// Why the message of this record was lost, such as `a partition parts n2 and n1`; nil for other records.
  package var lossText: String? { loss.map(text) }

  private func text(_ reason: LossReason) -> String {
    let from = node.map(roster.name) ?? "?"
    let to = other.map(roster.name) ?? "?"
    return switch reason {
    case .chance: "the network lost it"
    case .cut: "the link \(from)>\(to) is cut"
    case .kindCut: "the link \(from)>\(to) is cut for \(message?.kind ?? "it")"
    case .partition: "partition between \(from) and \(to)"
    case .receiverDown: "\(to) is down"
    case .receiverCrashed: "\(to) crashed before handling it"
    case .dropped: "it was dropped"
    case .damaged: "\(to) detected corruption"
    }
  }
}

extension LossReason {
  /// The reason in one or two words, for labels.
  package var label: String {
    switch self {
    case .chance: "at random"
    case .cut, .kindCut: "cut"
    case .partition: "partition"
    case .receiverDown: "down"
    case .receiverCrashed: "crashed"
    case .dropped: "dropped"
    case .damaged: "corrupt"
    }
  }
}

extension Payload {
  /// The content of the message with rounded times.
  package var words: String { text(readable) }
}

extension Payload.Part {
  /// The value with rounded times.
  package var words: String {
    if case .bool(let flag) = value { flag ? "yes" : "no" } else { readable(value) }
  }
}

extension Note {
  fileprivate func text(in roster: Roster, _ value: (Value) -> String) -> String {
    parts.map { part in
      switch part {
      case .text(let text): text
      case .value(.node(let id)): roster.name(id)
      case .value(let other): value(other)
      }
    }.joined()
  }
}

/// A value for a sentence. Times are rounded, but keep enough digits to be compared.
private func readable(_ value: Value) -> String {
  switch value {
  case .time(let time): precise(time)
  case .list(let values): "[" + values.map(readable).joined(separator: " ") + "]"
  default: value.description
  }
}
