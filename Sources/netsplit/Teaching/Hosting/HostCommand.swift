import ArgumentParser
import CSupervisor
import Console
import Engine
import Platform
import Sessions

/// `netsplit host`, which runs Caddy in front of a ttyd for each student, which in turn runs `netsplit seat`.
struct HostCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "host", abstract: "Host the course for a class, who need only a browser.",
    discussion: "This needs Linux, bubblewrap, Caddy and ttyd. `netsplit help hosting` explains the rest.")

  @Argument(help: "A list of student IDs, or a CSV file, in a folder for the class.", completion: .file())
  var roster: String
  @Option(help: "Serve this domain to the network, over HTTPS. By default, only this machine can connect.")
  var domain: String?
  @Option(help: "Without --domain: the port to listen on. Default: 8080.") var port: Int?
  @OptionGroup var limits: SeatLimits

  private var listeningPort: Int { domain == nil ? port ?? 8080 : 443 }
  private var address: String { domain.map { "https://\($0)" } ?? "http://127.0.0.1:\(listeningPort)" }

  func validate() throws {
    try require(port, of: "--port", in: 1...65_535)
    guard let domain else { return }
    try reject(["--port": port != nil], with: "--domain")
    guard domain.wholeMatch(of: #/[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)*/#) != nil else {
      throw ValidationError("--domain \(quotedForMessage(domain)): expected a name such as ds.example.edu.")
    }
  }

  func run() throws {
    let roster = try ClassRoster(reading: roster)
    let folder = roster.folder
    try HostingProgram.checkRequirements(HostingProgram.allCases)
    try folder.create(for: roster.students)
    let sandbox = try SeatSandbox(for: roster.students[0], in: folder, limits: limits)
    try sandbox.verify()
    guard try folder.server.appending("lock").lock(within: .zero) != nil else {
      throw ExitStatus.cannotOpen.error("this class is already being hosted; stop that netsplit first")
    }
    // Caddy would silently share the port with another Caddy.
    guard !isPortInUse else {
      let advice = domain == nil ? "choose another with --port" : "stop the other web server first"
      throw ExitStatus.cannotOpen.error("port \(listeningPort) is in use; \(advice)")
    }
    folder.prepare(for: roster)
    let configuration = folder.server.appending("Caddyfile")
    let caddy = shellQuoted(try HostingProgram.caddy.path().string)
    let caddyfile = Caddyfile(
      domain: domain, port: listeningPort, accounts: try Account.load(for: roster),
      version: Coprocess.run("\(caddy) version", environment: [:], directory: "/").output)
    try configuration.replaceFile(with: caddyfile.text)

    var seat = [sandbox.executable.string, "seat", roster.path.string, "--downloads=\(address)/files/"]
    seat += limits.arguments + ["--"]
    try serve(roster, configuration: configuration, seatCommand: seat)
  }

  /// Runs the servers until we're asked to stop or Caddy fails, and then waits for the seats to save.
  private func serve(_ roster: ClassRoster, configuration: FilePath, seatCommand: [String]) throws {
    let folder = roster.folder
    let signal = StopSignal()
    var terminals = roster.students.map {
      StudentTerminal(for: $0, in: folder, seatCommand: seatCommand + [$0])
    }
    defer {
      Coprocess.end(terminals.compactMap { $0.process?.coprocess }, gracePeriod: .seconds(5))
      for student in roster.students { try? folder.lock(of: student).lock(within: .seconds(20))?.close() }
    }
    for index in terminals.indices { try terminals[index].start() }
    for index in terminals.indices { try terminals[index].waitUntilListening() }
    var caddy = try HostingProcess(.caddy, ["run", "--config", configuration.string], in: folder)
    defer { Coprocess.end([caddy.coprocess], gracePeriod: .seconds(5)) }
    let log = HostingLog(ofCaddyIn: folder)
    var isReady = false
    while signal.received == nil {
      log.append(caddy.read())
      guard !caddy.hasExited else {
        throw ExitStatus.cannotOpen.error(
          "Caddy stopped. \(printablePath(log.path.string)) ends with:\n\(caddy.ending())")
      }
      for index in terminals.indices { terminals[index].supervise() }
      // We inherit the seats of a ttyd that dies. This reaps the ones that have exited.
      _ = supervisor_seat_status()
      if !isReady, isPortInUse {
        isReady = true
        printLine("Hosting \(counted(roster.students.count, "student")) at \(address)/")
        printLine("With a screen reader, use \(address)/?\(Caddyfile.screenReaderQuery)")
        printLine("The passwords are in \(printablePath(folder.passwords.string)).")
        if domain == nil { printLine("Only this machine can connect. To let others in, use --domain.") }
        HandoutCheck.announce(folder, at: address)
        printLine("Press Ctrl-C to stop.")
      }
      sleepThread(for: .milliseconds(200))
    }
  }

  private var isPortInUse: Bool {
    let listeningState = "0A"
    let table: String = FilePath("/proc/net/tcp").textOrEmpty + FilePath("/proc/net/tcp6").textOrEmpty
    return table.split(separator: "\n").contains { row in
      let fields = row.split(separator: " ")
      guard fields.count > 3, fields[3] == listeningState else { return false }
      return Int(fields[1].suffix(4), radix: 16) == listeningPort
    }
  }
}
