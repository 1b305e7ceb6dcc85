import Engine
import Platform
import Sessions

/// The optional program that turns a film's SVG stills into a GIF, a video or a PNG.
///
/// It works in a temporary folder, so a failure can't leave a partial file anywhere that matters.
///
/// Source: https://ffmpeg.org/ffmpeg-formats.html#concat-1
package struct FFmpeg: Sendable {
  /// Receives the completed fraction, from 0 to 1, and returns false to cancel.
  package typealias Progress = (Double) -> Bool

  /// The concat demuxer rounds an image's duration to 40 ms. So we multiply each one by this, and divide the
  /// timestamps again afterward, which keeps them exact to 10 ms.
  private static let stretch = 4
  private static let logName = "ffmpeg.log"
  private static let pngOptions: [String] = ["-pix_fmt", "rgb24", "-update", "1"]

  private let path: String
  private let environment: [String: String]
  /// The path of rsvg-convert, if it has to draw the stills because ffmpeg can't read SVG.
  private var converter: String?

  /// Looks for the program on the environment's `PATH`.
  ///
  /// - Throws: `missing`. Whether it can read SVG only shows once it's used.
  package init(environment: [String: String]) throws(FFmpegError) {
    guard let found = FilePath.program(named: "ffmpeg", in: environment) else { throw .missing }
    path = found.string
    // Level 16 logs only errors.
    self.environment = environment.merging(["FFREPORT": "file=\(Self.logName):level=16"]) { $1 }
  }

  /// Finds a way to draw SVG. Call it first, so that nobody waits for a film that can't be used.
  package mutating func prepare() throws(FFmpegError) {
    var decoders = ""
    try inTemporaryFolder { folder throws(FFmpegError) in
      try run(["-decoders"], in: folder) {
        decoders += $0
        return true
      }
    }
    if decoders.contains("librsvg") { return }
    guard let found = FilePath.program(named: "rsvg-convert", in: environment) else { throw .cannotReadSVG }
    converter = found.string
  }

  /// Returns the contents of the file. A PNG shows the film's last frame.
  ///
  /// - Precondition: The format is one that `needsFFmpeg`.
  package func encode(_ film: Film, as format: ExportFormat, progress: Progress) throws(FFmpegError)
    -> [UInt8]
  {
    precondition(format.needsFFmpeg, "We write the other formats ourselves.")
    let output = "clip.\(format.fileExtension)"
    return try inTemporaryFolder { folder throws(FFmpegError) in
      // A GIF has to stay small, and a video has to stay within what players can decode.
      let isLarge = format == .gif || film.size.width > 160 || film.size.height > 50
      let last = try writeStills(of: film, columnWidth: isLarge ? 10 : 20, in: folder) { progress($0 / 5) }
      func convert(_ arguments: [String], share: ClosedRange<Double>) throws(FFmpegError) {
        var fraction = 0.0
        try run(["-xerror", "-progress", "pipe:1"] + arguments, in: folder) { text in
          let microseconds = text.matches(of: #/out_time_us=(\d+)/#).last.flatMap { Int($0.1) } ?? 0
          fraction = max(fraction, min(1, .microseconds(microseconds) / max(film.duration, .seconds(1))))
          return progress(share.lowerBound + (share.upperBound - share.lowerBound) * fraction)
        }
      }
      let input = ["-f", "concat", "-i", "stills.txt"]
      let timing = "settb=1/100,setpts=PTS/\(Self.stretch)"
      let exactTimes = ["-enc_time_base", "1/100"]
      switch format {
      case .gif:
        // The palette depends on every frame. Saving the frames takes far less memory than keeping them
        // until it's ready, and less time than drawing them twice.
        let split = "\(timing),format=bgr0,split[frames][all];[all]palettegen[palette]"
        try convert(
          input + ["-filter_complex", split, "-map", "[frames]", "-c:v", "ffv1"] + exactTimes
            + ["frames.nut", "-map", "[palette]", "-update", "1", "palette.png"], share: 0.2...0.8)
        let paint = ["-filter_complex", "paletteuse=dither=none:diff_mode=rectangle", "-final_delay", "2"]
        try convert(
          ["-i", "frames.nut", "-i", "palette.png"] + paint + exactTimes + [output],
          share: 0.8...1)
      case .mp4:
        let options = ["-vf", "\(timing),format=yuv420p,fps=10", "-movflags", "+faststart"]
        // Without a limit, the filter repeats the last frame for as long as the stretched list lasts.
        let length = ["-t", "\(film.duration.inMicroseconds)us"]
        try convert(input + options + length + [output], share: 0.2...1)
      default: try convert(["-i", last] + Self.pngOptions + [output], share: 0.2...1)
      }
      return try read(output, in: folder)
    }
  }

  /// Returns an SVG image as the contents of a PNG file. It needs no call to `prepare`.
  package func png(of svg: String) throws(FFmpegError) -> [UInt8] {
    var ffmpeg: FFmpeg = self
    try ffmpeg.prepare()
    return try inTemporaryFolder { folder throws(FFmpegError) in
      let still: String = try ffmpeg.writeStill(svg, number: 0, in: folder)
      try run(["-xerror", "-i", still] + Self.pngOptions + ["image.png"], in: folder) { _ in true }
      return try read("image.png", in: folder)
    }
  }

  /// Writes an image for each frame, and the list that gives their durations. Returns the last image's name.
  private func writeStills(of film: Film, columnWidth: Int, in folder: FilePath, progress: Progress)
    throws(FFmpegError) -> String
  {
    var list: [String] = []
    var name = ""
    for (index, still) in film.stills.enumerated() {
      guard progress(Double(index) / Double(film.frames.count)) else { throw .canceled }
      var image = SVGImage(still)
      image.columnWidth = columnWidth
      image.hasRoundCorners = false
      name = try writeStill(image.text, number: index, in: folder)
      list += ["file \(name)", "duration \((still.duration * Self.stretch).inMicroseconds)us"]
    }
    // The last duration counts only if a file follows it.
    try write((list + ["file \(name)\n"]).joined(separator: "\n"), to: folder.appending("stills.txt"))
    return name
  }

  /// Writes an image in a format that ffmpeg can read, and returns its name.
  private func writeStill(_ svg: String, number: Int, in folder: FilePath) throws(FFmpegError) -> String {
    let (name, drawing) = ("\(number).svg", "\(number).png")
    try write(svg, to: folder.appending(name))
    guard let converter else { return name }
    guard try succeeds([converter, "--output", drawing, name], in: folder, receive: { _ in true }) else {
      throw .cannotDraw
    }
    return drawing
  }

  private func read(_ output: String, in folder: FilePath) throws(FFmpegError) -> [UInt8] {
    guard let data = FileManager.default.contents(atPath: folder.appending(output).string), !data.isEmpty
    else { throw .failed("it wrote nothing") }
    return Array(data)
  }

  private func write(_ text: String, to path: FilePath) throws(FFmpegError) {
    do {
      let file = try FileDescriptor.open(
        path, .writeOnly, options: [.create, .closeOnExec], permissions: .ownerReadWrite)
      _ = try file.closeAfter { try file.writeAll(text.utf8) }
    } catch { throw .noTemporaryFiles("\(error)") }
  }

  private func inTemporaryFolder<Result>(_ work: (FilePath) throws(FFmpegError) -> Result) throws(FFmpegError)
    -> Result
  {
    let folder = FileManager.default.temporaryDirectory.path + "/netsplit-export-\(UUID().uuidString)"
    do {
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    } catch { throw .noTemporaryFiles("\(folder) can't be created") }
    defer { try? FileManager.default.removeItem(atPath: folder) }
    return try work(FilePath(folder))
  }

  /// Runs ffmpeg to its end, and reports its first error.
  private func run(_ arguments: [String], in folder: FilePath, receive: (String) -> Bool) throws(FFmpegError)
  {
    if try succeeds([path, "-nostdin", "-hide_banner"] + arguments, in: folder, receive: receive) { return }
    let log = try? String(contentsOfFile: folder.appending(Self.logName).string, encoding: .utf8)
    // The log starts with the time, the log level and the command line.
    let errors = (log ?? "").split(separator: "\n").drop { !$0.contains("-nostdin") }.dropFirst()
    throw .failed(errors.first.map(String.init) ?? "it gave no reason")
  }

  /// Runs a program to its end, or until a signal asks us to stop.
  ///
  /// - Parameter receive: Gets any new output, at least ten times a second, and returns false to cancel.
  private func succeeds(_ command: [String], in folder: FilePath, receive: (String) -> Bool)
    throws(FFmpegError) -> Bool
  {
    let child: Coprocess
    do {
      child = try Coprocess(command, environment: environment, directory: folder.string)
    } catch { throw .failed("\(command[0]) can't be started: \(error)") }
    while true {
      let isReadable = child.connection.isReadable(within: .milliseconds(100))
      let bytes = isReadable ? (try? child.connection.read(upTo: 65_536)) ?? [] : []
      if isReadable, bytes.isEmpty { break }
      guard receive(String(decoding: bytes, as: UTF8.self)), !StopSignal.wasReceived else {
        Coprocess.end([child], gracePeriod: .zero)
        throw .canceled
      }
    }
    return child.finish()
  }
}

/// Why ffmpeg made no file. The description is one or more sentences.
package enum FFmpegError: Error, Equatable, Sendable, CustomStringConvertible {
  case missing, cannotReadSVG, cannotDraw, canceled
  case noTemporaryFiles(String)
  case failed(String)

  package var description: String {
    switch self {
    case .missing:
      "This format needs ffmpeg. Run: sudo apt install ffmpeg (or, on macOS: brew install ffmpeg librsvg)"
    case .cannotReadSVG:
      "Your ffmpeg can't read SVG, so this format also needs rsvg-convert. On macOS, run: "
        + "brew install librsvg. On Debian or Ubuntu, run: sudo apt install librsvg2-bin"
    case .cannotDraw: "rsvg-convert couldn't draw a frame."
    case .canceled: "The export was canceled."
    case .noTemporaryFiles(let reason):
      "There's no room for the frames: \(reason). Set TMPDIR to another folder."
    case .failed(let reason): "ffmpeg failed: \(escapingControls(reason))"
    }
  }
}
