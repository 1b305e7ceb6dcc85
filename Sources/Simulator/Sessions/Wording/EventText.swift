import Engine

/// Descriptions of trace records. Everything that displays an event gets its text from here.
extension TraceEntry {
  /// A description of the event that omits when and where it happened. Durations are exact:
  /// `answer t1=1500ms`.
  package var text: String { text(formattingValuesWith: \.description, labels: .verbatim) }

  /// Like `text`, but with labels and rounded durations: `answer t1=1.5 s`.
  package var roundedText: String { text(formattingValuesWith: readableText, labels: labels) }

  /// A full sentence for the status line, such as `n2 receives from n1: vote epoch=2.`
  package var sentence: String {
    if case .set(let name, let value) = command { return labels.change(ofSetting: name, to: value) + "." }
    let name = node.map(roster.name) ?? ""
    let peerName = peer.map(roster.name) ?? ""
    return switch kind {
    case .send: "\(name) sends to \(peerName): \(roundedText)."
    case .receive: "\(name) receives from \(peerName): \(roundedText)."
    case .lost: "\(name) to \(peerName): \(roundedText)."
    case .command: "Command: \(text)."
    case .timer: "\(name): \(roundedText) fires."
    default: name.isEmpty ? "\(roundedText)." : "\(name) \(roundedText)."
    }
  }

  /// Returns how a request ended in plain words, or nil if the record isn't about that.
  ///
  /// - Parameter label: Returns what the action bar calls a request, if it has a name of its own.
  package func responseSentence(label: (Command) -> String?) -> String? {
    guard case .outcome(let request, let status, let response, let latency) = content, let node else {
      return nil
    }
    var answer = response.flatMap { $0 == .none ? nil : "\"\(readableText($0))\"" }
    // The reason for a refusal is a phrase, such as "ask n1", whereas a result can really be a list.
    if case .refused = status, case .list(let words)? = response {
      answer = "\"\(words.map(readableText).joined(separator: " "))\""
    }
    if response == .list([]) { answer = "an empty list" }
    let detail = answer.map { " (\($0))" } ?? ""
    let result =
      switch status {
      case .ok: answer ?? "an OK"
      case .timeout, .pending: "no answer"
      case .refused: "a refusal\(detail)"
      case .unknown: "no clear result\(detail)"
      case .other(let word): "\"\(word)\"\(detail)"
      }
    let delay = latency.flatMap { $0 > .zero ? " after \(abbreviated($0))" : nil } ?? ""
    guard let title = label(.call(node, request)) else {
      return "\(roster.name(node)) got \(result) to its \"\(request[0].text)\" request\(delay)."
    }
    return "\(title): \(roster.name(node)) got \(result)\(delay)."
  }

  private func text(formattingValuesWith format: (Value) -> String, labels: Labels) -> String {
    func text(of payload: Payload) -> String { labels.applied(to: payload).text(format) }
    return switch content {
    case .command(let command): CommandText(roster: roster).print(command)
    case .refusal(let error, let command): error.message(in: roster, of: command)
    case .boot: "starts"
    case .message(let payload): text(of: payload)
    case .loss(let payload, let reason): "\(text(of: payload)) is lost: \(explanation(for: reason))"
    case .corruption(let name, let old, let new):
      "\(CommandText(roster: roster).print(labels.applied(to: name))) is corrupted: "
        + "\(text(of: old)) became \(text(of: new))"
    case .timer(let name): "timer \(labels[.timer(name)])"
    case .request(let request): requestText(request)
    case .note(let note): note.text(in: roster, format)
    case .retry(let previous, let timeout, let next):
      "no answer from \(roster.name(previous)) in \(format(.time(timeout))): tries \(roster.name(next))"
    case .violation(let guarantee): "guarantee violated: \(guarantee)"
    case .outcome(let request, let status, let response, let latency):
      "\(requestText(request)): "
        + outcomeText(status, response ?? .none, latency.map { format(.time($0)) } ?? "-", format)
    }
  }

  private func requestText(_ request: [Word]) -> String { request.map(\.text).joined(separator: " ") }

  private func outcomeText(
    _ status: Operation.Status, _ response: Value, _ latencyText: String, _ format: (Value) -> String
  ) -> String {
    let hasResponse = response != .none
    return switch status {
    case .ok: "ok\(hasResponse ? " \(format(response))" : "") after \(latencyText)"
    case .timeout: "no answer in \(latencyText), gives up"
    default: "\(status.text)\(hasResponse ? " (\(format(response)))" : "") after \(latencyText)"
    }
  }

  /// What the screen calls the kind of message that the record is about, if any.
  package var messageLabel: String? { message.map { labels[.message($0.kind)] } }

  /// Why the message was lost, such as `partition between n2 and n1`, or nil if this isn't a loss record.
  package var lossText: String? { lossReason.map(explanation(for:)) }

  private func explanation(for reason: LossReason) -> String {
    let from = node.map(roster.name) ?? "?"
    let to = peer.map(roster.name) ?? "?"
    return switch reason {
    case .random: "the network lost it"
    case .cut: "the link \(from)>\(to) is cut"
    case .messageKindCut: "the link \(from)>\(to) is cut for \(messageLabel ?? "it")"
    case .partition: "partition between \(from) and \(to)"
    case .receiverDown: "\(to) is down"
    case .receiverCrashed: "\(to) crashed before handling it"
    case .dropped: "it was dropped"
    case .corrupted: "\(to) detected corruption"
    }
  }
}

extension LossReason {
  /// The reason in one or two words, for labels.
  package var label: String {
    switch self {
    case .random: "at random"
    case .cut, .messageKindCut: "cut"
    case .partition: "partition"
    case .receiverDown: "down"
    case .receiverCrashed: "crashed"
    case .dropped: "dropped"
    case .corrupted: "corrupt"
    }
  }
}

extension Payload {
  /// The payload as text, with rounded durations.
  package var roundedText: String { text(readableText) }
}

extension Payload.Part {
  /// The value as text, with rounded durations.
  package var roundedText: String {
    if case .bool(let flag) = value { flag ? "yes" : "no" } else { readableText(value) }
  }
}

extension Note {
  /// Returns the note with its nodes' names, and with rounded durations.
  package func roundedText(in roster: Roster) -> String { text(in: roster, readableText) }

  fileprivate func text(in roster: Roster, _ format: (Value) -> String) -> String {
    parts.map { part in
      switch part {
      case .text(let text), .problem(let text): text
      case .log(let line): "logs: \(line)"
      case .value(.node(let id)): roster.name(id)
      case .value(let value): format(value)
      }
    }.joined()
  }
}

/// Formats a value for use in a sentence. Durations are rounded, but keep enough digits to be compared.
package func readableText(_ value: Value) -> String {
  switch value {
  case .time(let time): preciseText(time)
  case .list(let values): "[" + separated(values.map(readableText)) + "]"
  default: value.description
  }
}
