import Diagrams
import Engine

extension SecureChannel: Illustrated {
  static func diagram(of run: Simulation<SecureChannel>, topics: [String]) -> Diagram {
    let picture = Picture(run: run)
    var diagram = Diagram(headlines: picture.headlines, picture.flow)
    diagram.messages = MessageCaptions(areShownWhilePlaying: true) { _ in "order" }
    return diagram
  }

  /// Describes one moment of a run.
  private struct Picture {
    let run: Simulation<SecureChannel>

    private var ids: [NodeID] { run.replicas.map(\.id) }
    private var bankID: NodeID { NodeID(run.roster.nodes.count - 1) }
    private var bank: Party? { run.latestProcess(at: bankID) }
    /// A lower bound, because the bank's counts overlap when a copy is both altered and replayed.
    private var fraudCount: Int { max(bank?.disk.alteredCount ?? 0, bank?.disk.replayedCount ?? 0) }
    private var isNumbered: Bool { run.system.protection == .numbered }

    private var protection: Caption {
      switch run.system.protection {
      case .plain: Caption("plaintext", or: "plain", state: .waiting)
      case .encrypted: Caption("encrypted, no MAC", or: "encrypted", state: .muted)
      case .mac: Caption("encrypted + MAC", or: "with MAC", state: .muted)
      case .numbered: Caption("encrypted + MAC + seq", or: "MAC + seq", state: .muted)
      }
    }

    var headlines: [Headline] {
      let defenses = ["encryption", "MAC", "sequence number"]
      let level = Protection.allCases.firstIndex(of: run.system.protection) ?? 0
      return [
        Headline(
          "\(fraudCount)", fraudCount == 1 ? "fraudulent payment" : "fraudulent payments",
          state: fraudCount > 0 ? .bad : .normal),
        Headline(
          "\(level)", unit: "of 3", "defenses", detail: defenses.prefix(level).joined(separator: ", "),
          state: level < 3 ? .waiting : .normal),
      ]
    }

    var flow: Flow {
      let tiers = ids.map { id in
        let title = id == bankID ? "receiver" : id.index == 0 ? "sender" : "man in the middle"
        return Flow.Tier(
          [Flow.Station(card(of: id))], title: Caption(title, or: ""), textWidth: 16,
          labelWidth: id.index == 0 ? 0 : 6)
      }
      return Flow(tiers: tiers, links: zip(ids, ids.dropFirst()).map { Flow.Link($0, $1) }, remarks: remarks)
    }

    private func card(of id: NodeID) -> Card {
      guard let party = run.latestProcess(at: id) else { return Card(id) }
      if id == bankID { return bankCard(party) }
      guard id.index == 0 else { return attackerCard(id, party) }
      let order = party.lastAmount.map { Card.Line("orders $\($0)", or: "$\($0)") }
      return Card(
        id,
        [
          order ?? Card.Line("no order yet", or: "idle", state: .muted), bitsLine(party.lastAmount),
          Card.Line(protection), sequenceLine("seq", party.highestSequenceNumber),
        ])
    }

    private func attackerCard(_ id: NodeID, _ party: Party) -> Card {
      let tag = Caption("attacker", or: "", state: .waiting)
      guard let order = party.capturedOrder else {
        return Card(id, tag: tag, [Card.Line("no copy yet", or: "idle", state: .muted), "", "", ""])
      }
      let reading =
        order.isEncrypted
        ? Card.Line("copy reads ???", or: "???")
        : Card.Line("copy reads $\(order.bits)", or: "$\(order.bits)", state: .waiting)
      let isAltered =
        run.system.open(order) != order.intent.amount || order.sequenceNumber != order.intent.number
      let status = Card.Line(
        isAltered ? "tampered with" : "exact copy", or: "", state: isAltered ? .bad : .muted)
      return Card(
        id, tag: tag, [reading, bitsLine(order.bits), status, sequenceLine("seq", order.sequenceNumber)])
    }

    private func bankCard(_ party: Party) -> Card {
      let amounts = party.disk.paid.suffix(3).map { "$\($0)" }
      let paid =
        amounts.last.map { last in
          let recent = amounts.joined(separator: " ")
          return Caption(
            "paid \(recent)", or: recent, "paid \(last)", last, state: fraudCount > 0 ? .bad : .normal)
        } ?? Caption("nothing paid", or: "idle", state: .muted)
      let verdict: Card.Line =
        switch party.verdict {
        case .ok: Card.Line("order accepted", or: "ok", state: fraudCount > 0 ? .bad : .good)
        case .forged: Card.Line("rejects forgery", or: "forged", state: .good)
        case .replayed: Card.Line("rejects replay", or: "replay", state: .good)
        case nil: ""
        }
      let lines = [
        Card.Line(paid), bitsLine(party.lastAmount), verdict,
        sequenceLine("highest seq", party.highestSequenceNumber),
      ]
      return Card(bankID, lines, state: fraudCount > 0 ? .bad : .normal)
    }

    private func bitsLine(_ bits: UInt8?) -> Card.Line {
      guard let text = bits.map({ binaryValue($0).description }) else { return "" }
      return Card.Line(Caption("bits \(text)", or: text, "", state: .muted))
    }

    private func sequenceLine(_ label: String, _ number: Int) -> Card.Line {
      isNumbered && number > 0 ? Card.Line("\(label) \(number)", or: "#\(number)", state: .muted) : ""
    }

    private var remarks: [Flow.Remark] {
      guard let bank else { return [] }
      let caption: Caption? =
        if bank.verdict == .forged {
          Caption("The MAC doesn't match, so the order is rejected", or: "Bad MAC", state: .good)
        } else if bank.verdict == .replayed {
          Caption("The sequence number is old, so it's a replay", or: "Replay rejected", state: .good)
        } else if bank.disk.alteredCount > 0 {
          Caption("The bank paid an amount that the attacker altered", or: "Altered amount paid", state: .bad)
        } else if bank.disk.replayedCount > 0 {
          Caption("Replay attack: the bank paid the same order again", or: "Paid twice", state: .bad)
        } else {
          nil
        }
      return caption.map { [Flow.Remark(at: bankID, $0)] } ?? []
    }
  }
}
