import Engine
import Figures
import Sessions

extension World {
  /// Returns what the system says about recognizing a harm, if anything.
  package func check(for harm: ClientHarm) -> HarmSchema? { narrated?.harms.first { $0.harm == harm } }

  /// Returns the concern that tells of a harm, unless the system's story leaves it out.
  package func declaredConcern(for harm: ClientHarm) -> ConcernSchema? {
    let name: String? = check(for: harm)?.concern ?? harm.historyGuarantee?.summary
    return Concerns(of: self).all.first { $0.name == name }
  }

  /// Describes a harm that the run has had, by the system's own check or else the engine's.
  package func symptom(of harm: ClientHarm) -> Symptom? {
    if check(for: harm)?.hasReport == true { return narrated?.report(on: harm) }
    switch harm.historyGuarantee.flatMap(violation)?.cause {
    case .lostWrite(let write, _):
      return Symptom(
        fact: "\(name(write.client)) was told that \(write.quotedInput) was saved, but it was lost.",
        about: [write.client])
    case .staleRead(let read, _, _):
      return Symptom(fact: RequestSentence(read, in: self).staleRead, about: [read.client])
    default: return nil
    }
  }
}

extension ClientHarm {
  /// The engine's own check for it, if there is one.
  package var historyGuarantee: HistoryGuarantee? {
    switch self {
    case .lost: .lostAcked
    case .stale: .staleReads
    case .overwritten, .twice, .down, .rules: nil
    }
  }
}
