import App
import Documents
import Engine
import Incidents
import Lessons
import Sessions

/// The alerts that a learner can be paged for.
package struct OnCallSeries: DrillSeries {
  package let kind = DrillRecord.Kind.onCall
  private let library: LessonLibrary
  private let incidents: IncidentLibrary

  package init(library: LessonLibrary) {
    self.library = library
    incidents = IncidentLibrary(library: library)
  }

  package var problems: [String] { incidents.problems }

  package var subjects: [DrillSubject] {
    incidents.alerts.map { DrillSubject(id: $0.id, title: $0.title, summary: $0.page) }
  }

  package func resume(_ record: DrillRecord) throws(DrillError) -> any Drill {
    try OnCallDrill(incident(in: record), record: record, library: library)
  }

  package func play(_ record: DrillRecord, into replayed: inout ReplayedDrill) throws(DrillError) -> [UInt64]
  {
    var duty = try OnCallDrill(incident(in: record), record: record).duty
    try duty.play(into: &replayed)
    if !library.withholdsSolutions, !replayed.isWithheld {
      replayed.debrief = duty.shift.incident.briefPostmortem
    }
    return duty.digest.map { [$0] } ?? []
  }

  /// A record without documents has only the seed, which picks another cause if the list has changed.
  package func interpretations(of record: DrillRecord) -> [DrillRecord] {
    guard record.documents.isEmpty, let alert = incidents.alert(record.subject) else { return [record] }
    let causes = ([alert.cause(seed: record.seed)] + alert.causes).uniqued()
    return [record]
      + causes.compactMap { cause in
        guard let incident = try? incidents.incident(id: cause, of: alert, seed: record.seed) else {
          return nil
        }
        var other = record
        other.documents = Release1.incidentDocuments(incident.documents)
        return other
      }
  }

  private func incident(in record: DrillRecord) throws(DrillError) -> Incident {
    do {
      return try incidents.incident(in: record)
    } catch { throw DrillError(error.description) }
  }
}

extension Incident {
  /// The part of a postmortem that's the same whatever the learner did.
  fileprivate var briefPostmortem: ReferenceCard {
    ReferenceCard(
      title: "Postmortem: \(title)",
      lines: chain.map { .item("**\($0.service):** \($0.text)") }
        + [.text(""), .text("**The fix: \(best.title).** \(best.explanation)")])
  }
}
