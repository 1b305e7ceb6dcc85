import Foundation
import Sampling
import TestSupport
import Testing

/// One trial of each kind that `Tests/storm` plays by the thousand.
@Suite(.enabled(if: isLinux, "Tests/storm needs /proc and GNU coreutils"))
struct StormTests {
  @Test(.long, arguments: ["kills", "keys", "files", "plans", "pairs"])
  func `the program keeps its promises in a storm`(_ part: String) throws {
    let script = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
      .appending(path: "storm").path
    let storm = try ProcessRun(
      ["/usr/bin/env", "bash", script, "1", part],
      environment: ["NETSPLIT": BuiltProgram.path("netsplit"), "PATH": "/usr/bin:/bin"], seconds: 600)
    #expect(storm.status == .exited(0), "\(storm.output)\(storm.errors)")
  }
}
