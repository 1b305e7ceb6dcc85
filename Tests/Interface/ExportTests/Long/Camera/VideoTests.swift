import Export
import Foundation
import Sampling
import TestSupport
import Testing

/// The formats that go through ffmpeg. Only the long tests need the real one.
@Suite(.long) struct VideoTests {
  private let studio: Studio
  private static let clip = "raft --until 600ms --speed 1/2"

  init() throws { studio = try Studio() }

  /// Exports over an existing GIF, with a script in ffmpeg's place, or with no ffmpeg at all.
  private func export(withFFmpeg script: String?, after setup: String = ":") throws -> ProcessRun {
    try studio.shell("\(setup); \(command(withFFmpeg: script)) export \(Self.clip) --force -o clip.gif")
  }

  /// Returns the start of a shell command that runs netsplit with such a script.
  private func command(withFFmpeg script: String?) throws -> String {
    try studio.write("precious", to: "clip.gif")
    try studio.write(script.map { "#!/bin/sh\n\($0)\n" } ?? "", to: "script")
    let install = script == nil ? "rm script" : "mv script state/ffmpeg && chmod +x state/ffmpeg"
    return "mkdir -p state/tmp && \(install) && PATH=$HOME/state TMPDIR=$HOME/state/tmp "
      + "exec \"$netsplit\""
  }

  private func expectNoTrace() throws {
    #expect(try studio.fileNames == ["clip.gif"] && studio.read("clip.gif") == "precious")
    #expect(try FileManager.default.contentsOfDirectory(atPath: studio.folder + "/state/tmp") == [])
  }

  @Test(
    arguments: [
      (nil, "apt install ffmpeg"), ("echo png gif", "brew install librsvg"),
      ("echo librsvg; case $* in *-decoders*) ;; *) echo half >clip.gif; exit 1 ;; esac", "ffmpeg failed"),
      ("echo librsvg", "wrote nothing"),
    ] as [(String?, String)])
  func `a missing or failing ffmpeg is explained, and replaces nothing`(script: String?, advice: String)
    throws
  {
    let run = try export(withFFmpeg: script)
    #expect(run.status == .exited(66) && run.errors.contains(advice), "\(run.errors)")
    try expectNoTrace()
  }

  /// Starts netsplit with an ffmpeg that sends it a signal, and then hangs. A `Pty` resets ignored signals.
  private func launch(_ arguments: String, sending signal: Int32) throws -> Pty {
    let start = try command(
      withFFmpeg: "echo librsvg; case $* in *-decoders*) ;; *) echo $$ >$HOME/state/pid; "
        + "kill -\(signal) $PPID; exec /bin/sleep 600 ;; esac")
    return try Pty(
      ["/bin/sh", "-c", "cd && \(start) \(arguments)"],
      environment: studio.environment.merging(["netsplit": BuiltProgram.path("netsplit")]) { $1 })
  }

  private func expectFFmpegIsGone() throws {
    #expect(try studio.shell("pid=$(cat state/pid) && ! kill $pid").status == .exited(0))
  }

  @Test(arguments: [SIGINT, SIGTERM, SIGHUP])
  func `a signal stops ffmpeg, and replaces nothing`(signal: Int32) throws {
    let pty = try launch("export token-ring --until 100ms --force -o clip.gif", sending: signal)
    #expect(try pty.exitStatus() == .killed(by: signal), "\(pty.screenshot)")
    try expectFFmpegIsGone()
    try expectNoTrace()
  }

  @Test(arguments: [SIGTERM, SIGHUP], ["", "--plain"])
  func `a signal also stops an export from inside a run`(signal: Int32, option: String) throws {
    let pty = try launch("play token-ring \(option)", sending: signal)
    try pty.wait(forText: "help")
    pty.send(":seek 300ms\r:export other.gif\r")
    #expect(try pty.exitStatus() == .killed(by: signal))
    try expectFFmpegIsGone()
    try expectNoTrace()
  }

  @Test func `an export that's told to ignore SIGHUP carries on`() throws {
    let run = try export(
      withFFmpeg: "echo librsvg; kill -HUP $PPID; echo new >clip.gif", after: "trap '' HUP")
    #expect(try run.status == .exited(0) && studio.read("clip.gif") == "new\n", "\(run.errors)")
  }

  @Test func `a failing rsvg-convert is named, and replaces nothing`() throws {
    let run = try export(withFFmpeg: "echo png", after: "mkdir state && ln -s /bin/false state/rsvg-convert")
    #expect(run.status == .exited(66) && run.errors.contains("rsvg-convert couldn't"), "\(run.errors)")
    try expectNoTrace()
  }

  /// Acts like an ffmpeg that was built without librsvg.
  private static let ffmpegWithoutSVG = """
    PATH=/usr/bin:/bin
    case $* in *-decoders*) echo png; exit ;; *.svg*) exit 1 ;; esac
    ! grep -qs svg stills.txt && exec ffmpeg "$@"
    """

  @Test(arguments: [(ExportFormat.gif, "gif"), (.mp4, "h264"), (.png, "png")], [true, false])
  func `each format decodes, lasts as long as the film, and shows its text`(
    example: (format: ExportFormat, codec: String), readsSVG: Bool
  ) throws {
    let (format, codec) = example
    let name = "clip.\(format.fileExtension)"
    let arguments = "\(format == .png ? "raft --at 600ms" : Self.clip) --force -o \(name)"
    let run =
      if readsSVG {
        try studio.export(arguments)
      } else {
        try studio.shell(
          "mkdir state && ln -s /usr/bin/rsvg-convert state/ && "
            + "\(command(withFFmpeg: Self.ffmpegWithoutSVG)) export \(arguments)")
      }
    try #require(run.status == .exited(0), "\(run.errors)")
    let probe = try studio.shell(
      "ffprobe -v error -count_frames -of default=nw=1 "
        + "-show_entries stream=codec_name,nb_read_frames:format=duration \(name)")
    func number(_ key: String) -> Double {
      probe.output.split(separator: "\n").first { $0.hasPrefix(key) }.flatMap {
        Double($0.dropFirst(key.count))
      } ?? 0
    }
    #expect(probe.errors.isEmpty && probe.output.contains("codec_name=\(codec)"), "\(probe.output)")
    if format != .png {
      // That's 600 ms at half speed, and then the last frame for two seconds.
      #expect(abs(number("duration=") - 3.2) < 0.15 && number("nb_read_frames=") > 20, "\(probe.output)")
    }
    // The title is bold and nearly white, so without a font the top row would be dark.
    let title = try studio.shell(
      "ffmpeg -v error -i \(name) -vf crop=iw/8:ih/16:0:0,format=gray -frames:v 1 -f rawvideo - "
        + "| od -An -v -tu1 | tr -s ' ' '\\n' | awk '$1 > 180' | wc -l")
    #expect(Int(title.output.filter(\.isNumber)) ?? 0 > 100)
  }
}
