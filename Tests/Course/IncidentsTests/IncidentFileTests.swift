import Documents
import Engine
import Lessons
import TestSupport
import Testing

@testable import Incidents

@Suite struct IncidentFileTests {
  @Test func `every built-in incident belongs to its alert, and names real lessons`() throws {
    #expect(incidents.problems == [])
    #expect(incidentIDs.count == course.documents(withSuffix: DocumentKind.incident.suffix).count)
    let lessons = course.entries.compactMap(\.header?.id)
    for alert in incidents.alerts {
      for id in alert.causes {
        let incident = try incidents.incident(id: id, seed: 1)
        #expect(incident.alert.id == alert.id)
        #expect(!incident.tempting.isEmpty, "\(id)")
        #expect(incident.lessons.filter { !lessons.contains($0) } == [], "\(id)")
      }
    }
  }

  @Test(arguments: [
    ("0s crash cache1", "0s crash cache9"), ("0s crash cache1", "soon crash cache1"),
    ("11s tries 1", "9s tries 1"), ("agent: discovery", "agent extra: discovery"),
  ])
  func `a mistake is reported with its file and line`(original: String, mistake: String) throws {
    let source = try #require(course.documents(withSuffix: "/cold-cache.incident.md").first)
    let text = try LessonLibrary.text(at: source)
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    let index = try #require(lines.firstIndex { $0.hasPrefix(original) })
    let folder = try TemporaryFolder()
    try folder.write("mine.incident.md", text.replacing(original, with: mistake))
    let path = "\(folder.path)/mine.incident.md"
    let error = #expect(throws: IncidentError.self) { try incidents.incident(subject: path, seed: 1) }
    #expect(error?.description.hasPrefix("\(path):\(index + 1):") == true)
    #expect(LessonLibrary.filePaths(in: folder.path, suffixes: [DocumentKind.incident.suffix]) == [path])
  }

  @Test func `seeds pick the causes evenly`() {
    for alert in incidents.alerts {
      let picks = (0..<3_000).map { alert.cause(seed: $0) }
      for cause in alert.causes {
        #expect(abs(picks.count { $0 == cause } - picks.count / alert.causes.count) < 100, "\(cause)")
      }
      #expect(alert.cause(seed: alert.seed(after: 1)) != alert.cause(seed: 1))
    }
  }

  @Test(arguments: incidentIDs) func `the guilty change isn't always the newest`(id: String) throws {
    let variants = try (1...12).map { try incidents.incident(id: id, seed: $0) }
    let innocent = variants[0].alert.innocentChanges.flatMap { $0.changes(from: .zero) }.map(\.text)
    let newest = variants.compactMap { incident in
      incident.changes.last { $0.time <= incident.triggerTime + .seconds(2) }
    }
    #expect(newest.count { innocent.contains($0.text) } >= 2)
  }

  @Test func `an unknown alert is reported even if another alert lists the incident`() throws {
    let alert = try incidents.incident(id: "cold-cache", seed: 1).alert
    let source = try #require(course.documents(withSuffix: "/cold-cache.incident.md").first)
    let text = try LessonLibrary.text(at: source).replacing("alert: \(alert.id)", with: "alert: gremlins")
    let folder = try TemporaryFolder()
    try folder.write("mine.incident.md", text)
    let drafts = IncidentLibrary(library: course, drafts: ["\(folder.path)/mine.incident.md"])
    let error = #expect(throws: IncidentError.self) {
      try drafts.incident(id: "cold-cache", of: alert, seed: 1)
    }
    #expect(error?.description.contains("gremlins") == true)
  }
}
