import Foundation
import Sampling
import TestSupport
import Testing
@testable import EndToEndTests

/// Runs one trial of each part of the `Tests/Scripts/storm` stress test.
@Suite(
  .tooSlowForCI("runs six stress tests on the real program"),
  .enabled(if: isLinux, "Tests/Scripts/storm needs /proc and GNU coreutils"))
struct StormTests {
  @Test(arguments: ["kills", "keys", "drills", "files", "plans", "pairs"])
  func `netsplit survives a stress test`(_ part: String) throws {
    let script = projectRoot.appending(path: "Tests/Scripts/storm").path
    let storm = try ProcessRun(
      ["/usr/bin/env", "bash", script, "1", part],
      environment: ["NETSPLIT": BuiltProgram.path("netsplit"), "PATH": "/usr/bin:/bin"], seconds: 600)
    #expect(storm.status == .exited(0), "\(storm.output)\(storm.errors)")
  }
}
