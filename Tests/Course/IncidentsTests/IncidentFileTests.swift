import Documents
import Engine
import Lessons
import Sampling
import TestSupport
import Testing

@testable import Incidents

@Suite struct IncidentFileTests {
  @Test func `every built-in incident belongs to its alert, and names real lessons`() throws {
    #expect(incidents.problems == [])
    #expect(incidentIDs.count == course.documents(withSuffix: DocumentKind.incident.suffix).count)
    var bestResponses: Set<[String]> = []
    for alert in incidents.alerts {
      for id in alert.causes {
        let incident = try incidents.incident(id: id, seed: 1)
        let isDistinct = bestResponses.insert(incident.best.moves.map(\.action).sorted()).inserted
        #expect(isDistinct, "\(id) has the same best response as another incident")
        #expect(incident.alert.id == alert.id)
        #expect(incident.changes.allSatisfy { !$0.diff.isEmpty }, "\(id)")
        #expect(incident.followUps.contains { $0.claim == .solves }, "\(id)")
        #expect(!incident.tempting.isEmpty, "\(id)")
        try incident.checkLessons(in: course)
      }
    }
  }

  @Test(arguments: [
    ("0s crash cache1", "0s crash cache9"), ("0s crash cache1", "soon crash cache1"),
    ("12s restart db2a", "9s restart db2a"), ("agent: discovery", "agent extra: discovery"),
    ("promote db2b", "promote db9b"),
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

  @Test(arguments: [
    ("0s escalate", "0s phone them", "restart worker1"), ("trigger: provider", "trigger: moon", "sale"),
    ("## tempting-1", "## wrong-1", "follow-up-NAME"), ("```firing", "```alarm", "firing"),
    ("action payments", "action bank", "worker1"), ("precaution", "scary", "disruptive"),
    ("log worker1", "log bank", "queue"), ("follow-up solves", "follow-up maybe", "limits"),
    ("20s set payment_time", "0s  set payment_time", "1s"), ("action-escalate", "action-redrive", "name"),
    ("payment_time 8s", "pay_time 8s", "inspect shop"), ("orders_on_time <", "on_time <", "inspect shop"),
    ("payment_time 8s", "paymnt_time 8s", "\"payment_time\""),
    ("orders_on_time <", "order_on_time <", "\"orders_on_time\""),
  ])
  func `a mistake in a one-file incident has its line and the choices`(
    original: String, mistake: String, choice: String
  ) throws {
    let lines = try starterText([]).split(separator: "\n", omittingEmptySubsequences: false)
    let index = try #require(lines.firstIndex { $0.contains(original) })
    let error = try #require(throws: IncidentError.self) { try starter([(original, mistake)]) }
    #expect(error.description.contains(".md:\(index + 1):") && error.description.contains(choice), "\(error)")
  }

  @Test func `a rollback undoes what the file says, and its log lines appear in time`() throws {
    let rollback = "```rollback\n5s set payment_time 200ms\n5s log web1 reverts\n500s log web1 naps\n```"
    let incident = try starter([("```timeline", rollback + "\n```timeline")])
    let shift = IncidentProof(incident).shift(after: [TimedAction(second: 0, action: "rollback")])
    #expect(shift.restoredSecond != nil)
    #expect(shift.logLines.map(\.service) == ["worker1", "web1"])
    #expect(shift.recentChanges.map { $0.diff.map(\.first) } == [[" ", "-", "+"]])
  }

  @Test func `a section and a node can be named in any case`() throws {
    let typed = try starter([("## best", "## Best"), ("origin: payments", "origin: Payments")])
    #expect(try typed.truth == starter().truth && typed.best.moves == starter().best.moves)
  }

  @Test func `an unknown lesson is an error`() throws {
    let incident = try starter([("origin:", "lessons: timeouts gremlins\norigin:")])
    #expect(throws: LessonFileError.self) { try incident.checkLessons(in: course) }
  }

  @Test func `an author's action is listed among the others`() throws {
    let ids = Shift(try starter()).actions(for: "payments").map(\.id)
    #expect(ids.dropFirst().dropLast().contains("escalate"))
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

  @Test(.long, arguments: incidentIDs) func `the guilty change isn't always the newest`(id: String) throws {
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
