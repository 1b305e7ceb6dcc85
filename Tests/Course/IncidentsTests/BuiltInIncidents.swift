import Engine
import Incidents
import Lessons
import OnlineShop

let course = LessonLibrary(
  LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true), systems: Catalog([.shop]),
  panels: [])
let incidents = IncidentLibrary(library: course)
let incidentIDs = incidents.alerts.flatMap(\.causes)

/// Returns the command that reproduces a failure.
func command(_ id: String) -> String {
  "netsplit prove lessons/on-call/\(id).incident.md --seeds 1 --verbose"
}

extension Shift {
  /// Plays a built-in incident up to its page.
  init(pagedBy id: String, seed: UInt64 = 1) throws {
    self.init(try incidents.incident(id: id, seed: seed))
    for _ in 0..<150 where phase == .quiet { advance() }
  }
}
