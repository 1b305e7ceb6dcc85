import Engine
import Figures

extension Shop {
  /// An order's calls as a sequence diagram, which shows what a crash came between.
  enum OrdersDiagram {
    static func diagram(of run: Simulation<Shop>, showsCheckout: Bool) -> Diagram {
      // Without an outbox, the relay has nothing to do, so the payment provider gets its column.
      let checkout: [Role] =
        run.system.usesOutbox
        ? [.users, .web, .database, .relay, .queue, .worker]
        : [.users, .web, .database, .queue, .worker, .payments]
      let roles: [Role] =
        showsCheckout ? checkout : [.database, .relay, .queue, .worker, .payments, .warehouse]
      let nodes = roles.flatMap { run.topology.nodes($0) }
      let entries = Reconciliation(run).entries
      var events = SequenceEvents(of: run, labeledBy: Labeler())
      events.messages.removeAll {
        $0.label == .unlabeled || !nodes.contains($0.name.from) || !nodes.contains($0.name.to)
      }
      let lifelines = nodes.map { node in
        SequenceFigure.Lifeline(Card(node, [line(for: node, latest: entries.last, in: run)]))
      }
      let figure = SequenceFigure(lifelines, events: events, detail: .arrivalOrder, remark: nil)
      let captions = MessageCaptions { view in Shop.message(in: view).map { label(of: $0.body) } }
      return Diagram(headlines: headlines(for: entries), figure, messages: captions)
    }

    private static func headlines(for entries: [Reconciliation.Entry]) -> [Headline] {
      let openCount = entries.count(where: \.isOpen)
      let strandedCount = entries.count { $0.isOpen && $0.isLost }
      let owedCount = entries.reduce(0) { $0 + $1.owedCount }
      let isWrong = entries.contains { $0.isRefundLost || $0.chargeCount > 1 }
      return [
        Headline(
          count: openCount, "order", "to fulfill",
          detail: strandedCount == 0 ? "" : "\(strandedCount) without an event",
          state: strandedCount > 0 ? .bad : openCount > 0 ? .waiting : .normal),
        Headline(
          count: owedCount, "charge", "to give back",
          state: owedCount == 0 ? .normal : isWrong ? .bad : .waiting),
      ]
    }

    /// Returns what a node has on record, about the latest order if that's all there's room for.
    private static func line(for node: NodeID, latest entry: Reconciliation.Entry?, in run: Simulation<Shop>)
      -> Card.Line
    {
      switch run.topology.role(of: node) {
      case .database:
        let status = entry.flatMap { run.stored(Database.self, at: node)?.tables.status(of: $0.order) }
        guard let status else { return Card.Line("no row", state: .muted) }
        return Card.Line(status.rawValue, state: status == .placed ? .waiting : .normal)
      case .relay: return Card.Line(run.system.usesOutbox ? "tailing" : "no outbox", state: .muted)
      case .queue:
        let count = run.stored(Broker.self, at: node)?.heldEvents.count ?? 0
        return Card.Line(
          "\(count) held", state: count == 0 ? .muted : .waiting)
      case .payments:
        guard let entry, entry.chargeCount > 0 else { return Card.Line("unpaid", state: .muted) }
        if entry.refundCount == entry.chargeCount { return Card.Line("refunded") }
        return entry.chargeCount == 1
          ? Card.Line("paid") : Card.Line("paid \(entry.chargeCount)×", state: .bad)
      case .warehouse:
        let isReserved = entry.flatMap { run.stored(Warehouse.self, at: node)?.isReserved[$0.order.id] }
        guard let isReserved else { return Card.Line("not asked", state: .muted) }
        return isReserved ? Card.Line("reserved") : Card.Line("sold out", state: .waiting)
      case .web: return Card.Line("checkout", state: .muted)
      case .worker: return Card.Line("consumer", state: .muted)
      default: return Card.Line("browser", state: .muted)
      }
    }

    /// Returns `unlabeled` for a message that says nothing about an order, such as an empty poll.
    private static func label(of body: Body) -> Caption {
      switch body {
      case .request(let request):
        guard case .buy(let product) = request.action else { return .unlabeled }
        return Caption("buy \(product)", or: "buy")
      case .commit(.order(let order)):
        let verb = order.status == .placed ? "order" : order.status == .canceled ? "cancel" : "confirm"
        return order.writesOutbox ? Caption("\(verb) + event", or: "\(verb)+event", "+event") : Caption(verb)
      case .select(.status): return Caption("status?")
      case .publish: return Caption("publish")
      case .ack: return Caption("ack")
      case .charge: return Caption("charge")
      case .refund: return Caption("refund")
      case .reserve: return Caption("reserve")
      case .response(let answer): return label(of: answer)
      default: return .unlabeled
      }
    }

    private static func label(of answer: Answer) -> Caption {
      switch answer {
      case .done: Caption("ok", state: .muted)
      case .failed: Caption("error", state: .bad)
      case .soldOut: Caption("sold out", state: .waiting)
      case .status(let status): Caption(status.rawValue)
      case .event: Caption("event")
      case .outbox(let events, _) where !events.isEmpty: Caption("event")
      default: .unlabeled
      }
    }

    private struct Labeler: SequenceLabeler {
      typealias Process = Machine

      func label(of message: Message, named name: MessageName) -> Caption {
        OrdersDiagram.label(of: message.body)
      }
      func annotations(for event: TraceEvent, content: TypedContent<Machine>?) -> [LifelineAnnotation] { [] }
    }
  }
}
