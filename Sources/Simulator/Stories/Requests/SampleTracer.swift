import Engine
import Figures

/// Finds the calls of a sampled request, and the point at which it went wrong.
///
///     client ──call──► web ──call──► database
///     client ◄─answer─ web ◄─answer─ database
///
/// The calls form a tree, as spans do in Jaeger. The node where the request began says whether it failed. If
/// so, the search goes down the tree, always to the last call that a node made before it answered or gave up,
/// for as long as that call failed too. So it never stops at a node that passed the request on.
struct SampleTracer {
  private typealias Hop = RequestPath.Hop

  private struct Call {
    let request: Hop
    let reply: (hop: Hop, answer: RequestPath.Answer)?
    /// The index of the call that its sender was serving, or nil if the request began there.
    let parent: Int?

    func succeeded(by deadline: Int) -> Bool {
      reply.map { $0.answer.status == .ok && $0.hop.wasReceived(by: deadline) } ?? false
    }
  }

  /// How many records to read for an answer that comes after the request has ended, and for one that's open.
  private static let lateLookAhead = 20_000
  private static let openLookAhead = 200_000

  private let sample: SampledRequest
  private let world: any World
  private let faults: FaultHistory
  private var calls: [Call] = []

  init?(_ record: Int, in world: any World) {
    guard let source = world as? any MessageSource, let sample = source.samples.request(at: record) else {
      return nil
    }
    self.sample = sample
    self.world = world
    faults = FaultHistory(world)
    let limit = sample.end.map { $0.record + Self.lateLookAhead } ?? record + Self.openLookAhead
    for call in source.calls(for: sample, upTo: limit) { add(call, from: source) }
  }

  private mutating func add(_ call: TaggedCall, from source: any MessageSource) {
    guard let request = hop(sentAt: call.send, from: source) else { return }
    let name = request.transit.name
    let reply = call.answer.flatMap { hop(sentAt: $0, from: source) }.map { hop in
      let failure = source.callTag(ofRecord: hop.transit.sendIndex)?.failure
      let answer = RequestPath.Answer(
        node: name.to, status: failure == nil ? .ok : .other("error"), detail: failure.map { "\"\($0)\"" })
      return (hop: hop, answer: answer)
    }
    let parent = calls.lastIndex {
      $0.request.transit.name.to == name.from && $0.request.wasReceived(by: call.send)
    }
    calls.append(Call(request: request, reply: reply, parent: parent))
  }

  /// Returns a message, or if the network duplicated it, the first copy to arrive.
  private func hop(sentAt send: Int, from source: any MessageSource) -> Hop? {
    let events = ([send] + source.endings(ofSend: send)).map(world.traceEvent)
    let copies = world.transits(among: events).filter { $0.send != nil }
    let arrivals = copies.filter { $0.outcome == .received }
    guard let transit = arrivals.min(by: { $0.endIndex < $1.endIndex }) ?? copies.first else { return nil }
    return Hop(transit: transit, fate: faults.fate(of: transit), role: .other)
  }

  /// - Parameter choice: What the request is known as. One that the learner sent is also an operation.
  func path(_ choice: RequestChoice) -> RequestPath {
    let requests = calls.map { addingPause(to: $0.request, serving: $0.parent) }
    let replies = calls.indices.compactMap { index in
      calls[index].reply.map { addingPause(to: $0.hop, serving: index) }
    }
    let hops = requests + replies
    var path = RequestPath(
      choice: choice, client: sample.node, start: sample.start,
      hops: hops.sorted { $0.transit.sendIndex < $1.transit.sendIndex }, finish: finish, ending: ending)
    path.sample = sample
    path.isSettled = sample.end != nil && calls.allSatisfy { $0.reply != nil || $0.request.isLost }
    return path
  }

  /// Returns a message with what its sender was doing before it: waiting for a call that went unanswered, or
  /// else working, since whatever last arrived.
  private func addingPause(to hop: Hop, serving parent: Int?) -> Hop {
    let (start, record) = (hop.transit.start, hop.transit.sendIndex)
    let earlier = calls.filter { $0.parent == parent && $0.request.transit.start < start }
    let latest = earlier.filter { $0.request.transit.start == earlier.last?.request.transit.start }
    var hop = hop
    if let silent = latest.first(where: { $0.reply?.hop.wasReceived(by: record) != true })?.request.transit {
      hop.pause = (start - silent.start, silent.name.to)
    } else if let arrival = latest.compactMap(\.reply?.hop.transit.end).max()
      ?? parent.flatMap({ calls[$0].request.transit.end })
    {
      hop.pause = (start - arrival, nil)
    }
    return hop
  }

  private var finish: RequestPath.Finish? {
    guard let end = sample.end else { return faults.crash(of: sample.node, since: sample.record) }
    return .init(kind: end.outcome == .timedOut ? .timeout : .reply, time: end.time, record: end.record)
  }

  private var ending: RequestPath.Ending {
    let deadline = finish?.record ?? .max - 1
    let success = RequestPath.Ending.answered(.init(node: sample.node, status: .ok, detail: nil))
    switch sample.end?.outcome {
    case .served: return success
    case .degraded:
      // The part that it did without may have been followed by others that worked.
      return ending(under: nil, by: deadline) ?? firstSetback(by: deadline) ?? .unanswered([sample.node])
    case .timedOut, .failed, nil: return ending(under: nil, by: deadline) ?? .unanswered([sample.node])
    }
  }

  private func firstSetback(by deadline: Int) -> RequestPath.Ending? {
    calls.firstIndex { !$0.succeeded(by: deadline) }.map { ending(of: $0, by: deadline) }
  }

  /// Returns what went wrong with the last calls that a node made, or nil if nothing did.
  ///
  /// - Parameters:
  ///   - parent: The call that the node was serving.
  ///   - deadline: The record at which the node stopped waiting.
  private func ending(under parent: Int?, by deadline: Int) -> RequestPath.Ending? {
    let made = calls.indices.filter {
      calls[$0].parent == parent && calls[$0].request.transit.sendIndex <= deadline
    }
    guard let latest = made.last.map({ calls[$0].request.transit.start }) else { return nil }
    let failed = made.filter {
      calls[$0].request.transit.start == latest && !calls[$0].succeeded(by: deadline)
    }
    // In a fan-out, the calls that are merely on their way say the least.
    let worst = failed.first { calls[$0].request.fate.move != nil } ?? failed.first
    return worst.map { ending(of: $0, by: deadline) }
  }

  private func ending(of index: Int, by deadline: Int) -> RequestPath.Ending {
    let call = calls[index]
    guard call.request.wasReceived(by: deadline) else {
      return call.request.isLost ? .lost(call.request) : .held(call.request)
    }
    let node = call.request.transit.name.to
    guard let (reply, answer) = call.reply, reply.transit.sendIndex <= deadline else {
      if let outage = faults.outage(of: node, during: call.request.transit.endIndex...deadline) {
        return .stopped(outage)
      }
      if let deeper = ending(under: index, by: deadline) { return deeper }
      return call.reply.map { .replyMissed($0.answer, $0.hop) } ?? .unanswered([node])
    }
    if answer.status != .ok, let deeper = ending(under: index, by: reply.transit.sendIndex) { return deeper }
    return reply.wasReceived(by: deadline) ? .answered(answer) : .replyMissed(answer, reply)
  }
}

extension SampledRequest {
  /// Returns whether its user didn't get all that they asked for, or is still waiting after half a second.
  func hasFailed(at now: Instant) -> Bool {
    end.map { $0.outcome != .served } ?? (now - start > .milliseconds(500))
  }
}
