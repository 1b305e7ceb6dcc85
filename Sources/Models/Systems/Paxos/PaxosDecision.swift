import Engine
import Figures

/// The steps that a proposer or an acceptor reports, with their reasons.
enum PaxosDecision: Reportable {
  case prepare(Paxos.Proposal)
  /// The proposer keeps its own value. `accepted` is the highest-ballot proposal in the promises.
  case propose(Paxos.Proposal, promisers: [NodeID], accepted: Paxos.Proposal?)
  case adopt(Paxos.Proposal, ballot: Int, promisers: [NodeID])
  case resend
  case abandon(ballot: Int, rejecters: [NodeID], rival: Int)
  case learn(String, acceptors: [NodeID])
  case accept(Paxos.Proposal)
  case reject(ballot: Int, promised: Int)
  case restart(keeping: Paxos.Persistence)

  var note: Note? {
    switch self {
    case .adopt(let proposal, _, _):
      "adopts \(proposal.value): \(proposal) is the highest-ballot proposal in the promises"
    case .learn(let value, _): "learns that \(value) was chosen"
    case .reject(let ballot, let promised):
      "rejects ballot \(ballot): it has already promised ballot \(promised)"
    default: nil
    }
  }

  var telling: Telling? {
    switch self {
    case .prepare(let proposal):
      let value = quoted([proposal.value])
      return Telling(
        "got a request to propose \(value), and asked for promises for ballot \(proposal.ballot)",
        isDetail: true)
    case .propose(let proposal, let promisers, let accepted?) where accepted.value != proposal.value:
      let promises = promises(for: proposal.ballot, from: promisers, showing: accepted)
      return Telling(
        "\(promises), but it proposed \(quoted([proposal.value])) anyway",
        repeated: "ignored a value that had already been accepted {} times"
      ).skipping("adopt")
    case .propose(let proposal, let promisers, _):
      return Telling(
        "\(promises(for: proposal.ballot, from: promisers)), and proposed \(quoted([proposal.value]))",
        repeated: "got a majority of promises, and proposed its own value, {} times")
    case .adopt(let accepted, let ballot, let promisers):
      let promises = promises(for: ballot, from: promisers, showing: accepted)
      return Telling(
        "\(promises), so it proposed that instead of its own value",
        repeated: "adopted a value that had already been accepted {} times")
    case .resend:
      return Telling(
        "hadn't heard from a majority in time, and asked again",
        repeated: "hadn't heard from a majority in time, and asked again {} times", isDetail: true)
    case .abandon(let ballot, let rejecters, let rival):
      let promise = rival == ballot ? "it to the other proposer" : "a higher one"
      return Telling(
        "gave up on ballot \(ballot), because \(Note(rejecters)) had promised \(promise)",
        repeated: "gave up on {} ballots, because acceptors had promised higher ones")
    case .learn(let value, let acceptors):
      return Telling("learned that \(quoted([value])) was chosen, because \(Note(acceptors)) had accepted it")
    case .accept(let proposal):
      return Telling(
        "accepted \(quoted([proposal.value])) in ballot \(proposal.ballot)",
        repeated: "accepted \(quoted([proposal.value])) in ballot \(proposal.ballot) {} times", isDetail: true
      )
    case .reject: return nil
    case .restart(let persistence):
      let loss = persistence == .nothing ? "promises or accepted values" : "promises"
      return Telling(
        "came back with no memory of any \(loss), which aren't saved to disk",
        repeated: "came back with no memory of any \(loss) {} times"
      ).skipping("persists")
    }
  }

  private func promises(for ballot: Int, from promisers: [NodeID], showing accepted: Paxos.Proposal? = nil)
    -> Note
  {
    let news = accepted.map { ". They showed that \(quoted([$0.value])) had been accepted" } ?? ""
    return "got promises for ballot \(ballot) from \(Note(promisers))\(news)"
  }
}
