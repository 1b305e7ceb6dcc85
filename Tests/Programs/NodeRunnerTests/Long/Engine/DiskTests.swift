import Engine
import Maelstrom
import Platform
import Sampling
import Sessions
import TestSupport
import Testing

@testable import NodeRunner

@Suite(.long, .serialized) final class DiskTests {
  /// Appends each request to a file on its disk and to one that came with it, and answers with both files.
  private static let diary = """
    from sibling import NAME
    def handle(m, body):
        paths = [os.environ["NETSPLIT_DISK"] + "/diary", NAME]
        if body["echo"] == "where":
            return reply(m, echo=paths[0])
        for path in paths:
            with open(path, "a") as file:
                file.write(body["echo"])
                if body["echo"] == "flood":
                    file.truncate(40 << 20)
        if body["echo"] in ("quit", "flood"):
            sys.exit()
        reply(m, echo=" ".join(open(path).read() for path in paths))
    serve(handle)
    """

  private let project = FileManager.default.temporaryDirectory.appending(path: "project-\(UUID())").path

  init() throws {
    try FileManager.default.createDirectory(atPath: project + "/data", withIntermediateDirectories: true)
    try FilePath(project + "/sibling.py").replaceFile(with: "NAME = 'data/diary'")
    try FilePath(project + "/data/diary").replaceFile(with: "+")
  }

  deinit { try? FileManager.default.removeItem(atPath: project) }

  private func makeCluster(nodes: Int = 1) -> ScriptedCluster {
    var program = ScriptedCluster.program(Self.diary)
    program.workingDirectory = project
    return ScriptedCluster(program, ClusterOptions(workload: .echo, nodeCount: nodes))
  }

  private func write(_ text: String, to cluster: inout ScriptedCluster, as client: String = "c1") throws
    -> String?
  {
    try cluster.ask(client, "echo \(text)")?["echo"]?.string
  }

  @Test(.needsVirtualTime)
  func `files are private, survive a crash or an exit, and are lost in a wipe`() throws {
    var cluster = makeCluster(nodes: 2)
    #expect(try write("a", to: &cluster) == "a +a")
    #expect(try write("b", to: &cluster, as: "c2") == "b +b")
    try cluster.run("crash n0", "crash n1 wipe")
    try cluster.run("restart n0", "restart n1")
    #expect(try write("c", to: &cluster) == "ac +ac")
    #expect(try write("d", to: &cluster, as: "c2") == "d +d")
    try cluster.run("op c1 echo quit", for: .seconds(10))
    try cluster.run("restart n0")
    #expect(try write("e", to: &cluster) == "acquite +acquite")
    #expect(cluster.cluster.verifyRepeatability() == nil)
    #expect(FilePath(project + "/data/diary").metadata?.size == 1)
  }

  @Test(.needsVirtualTime) func `a branch has the disk of its own past`() throws {
    var cluster = makeCluster()
    _ = try write("a", to: &cluster)
    // Both restarts happen at the same time and with the same seed, so only their disks tell them apart.
    // A seek includes the commands at its time, so the second branch has to start earlier.
    for (text, time) in [("b", 100), ("c", 90)] {
      cluster.session.seek(to: .zero + .milliseconds(time))
      try cluster.run("op c1 echo \(text)", for: .milliseconds(300 - time))
      try cluster.run("crash n0")
      try cluster.run("restart n0")
      #expect(try write("x", to: &cluster) == "a\(text)x +a\(text)x")
    }
    cluster.session.seek(to: .zero + .milliseconds(600))
    #expect(try write("y", to: &cluster) == "acy +acy")
    // No process is at this point any more, so the disk has to come from a replay.
    cluster.session.seek(to: .zero + .milliseconds(50))
    try cluster.run("crash n0")
    try cluster.run("restart n0")
    #expect(try write("z", to: &cluster) == "az +az")
    #expect(cluster.problemKinds == [])
  }

  @Test(.needsVirtualTime, arguments: [("crash n0", "<><>"), ("crash n0 torn", "<><")])
  func `only a torn crash loses what came after the last message`(crash: String, kept: String) throws {
    let script = """
      file = open(os.environ["NETSPLIT_DISK"] + "/marks", "ab", buffering=0)
      loaded = open(file.name).read()
      def handle(m, body):
          file.write(b"<")
          reply(m, echo=loaded)
          file.write(b">")
          send("netsplit", type="state")
      serve(handle)
      """
    var cluster = ScriptedCluster(script, .echo)
    for text in ["a", "b"] { _ = try write(text, to: &cluster) }
    try cluster.run(crash)
    try cluster.run("restart n0")
    #expect(try write("c", to: &cluster) == kept)
  }

  @Test func `a disk is removed with its process`() throws {
    var cluster = makeCluster()
    let path = FilePath(try #require(try write("where", to: &cluster))).removingLastComponent()
    #expect(path.metadata != nil)
    cluster.cluster.stop()
    #expect(path.removingLastComponent().metadata == nil)
  }

  @Test func `a full disk stops its node, and does so again after a restart`() throws {
    var cluster = makeCluster()
    try cluster.run("op c1 echo flood", for: .seconds(10))
    try cluster.run("restart n0")
    #expect(cluster.problemKinds == [.diskFull, .diskFull])
  }
}
