import Engine
import Figures

extension Shop {
  /// The order in which fills and invalidations reach the cache, and what that leaves the lamp's price at.
  enum FillRaceDiagram {
    private static let lamp = Product(rank: 0)

    static func diagram(of run: Simulation<Shop>) -> Diagram {
      let topology = run.topology
      let servers = topology.nodes(.web)
      var nodes: [NodeID] = [servers[0], topology.nodes(.cache)[0], topology.nodes(.database)[0]]
      nodes += servers.dropFirst().prefix(1)
      var events = SequenceEvents(of: run, labeledBy: Labeler(topology: topology))
      events.messages.removeAll {
        $0.label.text.isEmpty || !nodes.contains($0.name.from) || !nodes.contains($0.name.to)
      }
      events.marks.removeAll { !nodes.contains($0.node) }
      let count = run.staleCachedProducts.count
      let headline = Headline(count: count, "cached price", "out of date", state: count > 0 ? .bad : .normal)
      return Diagram(
        headlines: [headline],
        SequenceFigure(nodes.map { lifeline($0, in: run) }, events: events, remark: nil))
    }

    private static func lifeline(_ node: NodeID, in run: Simulation<Shop>) -> SequenceFigure.Lifeline {
      var lifeline = SequenceFigure.Lifeline(Card(node, run.roleLines(of: node)))
      if let database = run.stored(Database.self, at: node) {
        let price = database.tables.price(of: lamp)
        lifeline.status = Caption("lamp costs \(price)", or: "\(price)")
      } else if let cache = run.liveCache(at: node) {
        lifeline.status = Caption("no lamp", or: "empty", state: .muted)
        guard let price = cache.price(of: lamp) else { return lifeline }
        lifeline.status = Caption("lamp at \(price)", or: "\(price)")
        if run.stalePrices.isStale(price, of: lamp) {
          lifeline.hindsight = Caption("lamp at \(price), stale", or: "\(price) stale", "stale", state: .bad)
        }
      }
      return lifeline
    }

    /// Leaves the messages that don't matter to the race unlabeled, and those aren't drawn.
    private struct Labeler: SequenceLabeler {
      typealias Process = Machine

      let topology: Topology

      func label(of message: Message, named name: MessageName) -> Caption {
        switch message.body {
        case .get(let product), .recheck(let product): return Caption("get \(product)", or: "get")
        case .select(.price(let product)): return Caption("read \(product)", or: "read")
        case .commit(.price(_, let dollars, _)): return Caption("write $\(dollars)", or: "write")
        case .fill(_, let price, let lease):
          return Caption("fill \(price)\(lease == 0 ? "" : " + lease")", or: "fill", state: .strong)
        case .invalidate(let product):
          return Caption("invalidate \(product)", or: "invalidate", state: .strong)
        case .repriced(let batch) where !batch.prices.isEmpty: return Caption("log of changes", or: "log")
        case .response(let answer): return label(of: answer, from: topology.role(of: name.from))
        default: return .unlabeled
        }
      }

      private func label(of answer: Answer, from role: Role?) -> Caption {
        switch answer {
        case .price(let price): return Caption(role == .cache ? "hit: \(price)" : "\(price)")
        case .miss: return Caption("miss")
        case .lease: return Caption("miss + lease", or: "miss")
        case .beingFilled: return Caption("wait", state: .waiting)
        case .notStored: return Caption("fill refused", or: "refused", state: .good)
        case .done where role == .database: return Caption("committed", or: "ok")
        default: return .unlabeled
        }
      }

      func annotations(for event: TraceEvent, content: TypedContent<Machine>?) -> [LifelineAnnotation] { [] }
    }
  }
}
