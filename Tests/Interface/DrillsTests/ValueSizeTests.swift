import Incidents
import Interviews
import Lessons
import Panels
import Sessions
import Testing

@testable import App
@testable import Drills

/// Large values slow down the build; `Boxed` explains why.
@Suite struct ValueSizeTests {
  private func size<Value>(of type: Value.Type) -> Int { MemoryLayout<Value>.size }

  @Test func `the types that hold the program's state take at most 2 KB`() {
    let types: [Any.Type] = [
      App.self, PlainMode.self, PlainRun.self, PlayScreen.self, RunController.self, Menu.self,
      Review.self, ViewContext.self, LessonRun.self, Session.self, OnCallDrill.self, Debrief.self,
      Postmortem.self, TestRun.self,
    ]
    for type in types {
      let byteCount = size(of: type)
      #expect(byteCount <= 2_048, "Mark the largest properties of \(type) with @Boxed.")
    }
  }
}
