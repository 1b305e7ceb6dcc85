import ArgumentParser
import Console
import Engine
import Platform
import Sessions

/// `netsplit host`, which runs Caddy in front of ttyd, which in turn runs `netsplit seat` for each student.
struct HostCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "host", abstract: "Host the course for a class, who need only a browser.",
    discussion: "This needs Linux, bubblewrap, Caddy and ttyd. `netsplit help hosting` explains the rest.")

  /// Relative to the class's folder, because a socket's path can't be much over 100 bytes.
  private static let socket = "server/ttyd.sock"
  /// The arguments for a seat, in Caddy's placeholders.
  private static let query = "arg={http.auth.user.id}&arg={http.request.uri.query.open}"

  @Argument(help: "A file with one student ID per line, in a folder for the class.", completion: .file())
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
    let configuration = folder.server.appending("Caddyfile")
    try configuration.replaceFile(with: caddyfile(for: Account.load(for: roster)))

    var ttyd = ["--interface", Self.socket, "--writable", "--check-origin", "--url-arg"]
    // Reconnecting automatically would defeat the idle limit, and two windows would fight over the seat.
    for option in ["disableReconnect=true", "disableLeaveAlert=true", "titleFixed=netsplit", "fontSize=16"] {
      ttyd += ["--client-option", option]
    }
    ttyd += [sandbox.executable.string, "seat", roster.path.string, "--downloads=\(address)/files/"]
    ttyd += limits.arguments + ["--"]
    try serve(roster, with: [.ttyd: ttyd, .caddy: ["run", "--config", configuration.string]])
  }

  /// Runs the servers until we're asked to stop or one of them fails, and then waits for the seats to save.
  private func serve(_ roster: ClassRoster, with commands: KeyValuePairs<HostingProgram, [String]>) throws {
    let folder = roster.folder
    let socket = folder.path.appending(Self.socket)
    socket.removeFile()
    let signal = StopSignal()
    let servers = try commands.map { (program: $0, process: try $0.start($1, in: folder)) }
    defer {
      Coprocess.end(servers.map(\.process), gracePeriod: .seconds(5))
      for student in roster.students { try? folder.lock(of: student).lock(within: .seconds(20))?.close() }
    }
    var isReady = false
    while signal.received == nil {
      if let failed = servers.first(where: { $0.process.connection.isReadable(within: .zero) })?.program {
        let log = failed.log(in: folder).string
        let ending = Self.text(of: log).split(separator: "\n").suffix(3).joined(separator: "\n")
        throw ExitStatus.cannotOpen.error("\(failed) stopped. \(printablePath(log)) ends with:\n\(ending)")
      }
      if !isReady, socket.metadata != nil, isPortInUse {
        isReady = true
        printLine("Hosting \(counted(roster.students.count, "student")) at \(address)/")
        printLine("Their passwords are in \(printablePath(folder.passwords.string)).")
        if domain == nil { printLine("Only this machine can connect. To let others in, use --domain.") }
        printLine("Press Ctrl-C to stop.")
      }
      sleepThread(for: .milliseconds(200))
    }
  }

  private var isPortInUse: Bool {
    let listeningState = "0A"
    let table: String = Self.text(of: "/proc/net/tcp") + Self.text(of: "/proc/net/tcp6")
    return table.split(separator: "\n").contains { row in
      let fields = row.split(separator: " ")
      guard fields.count > 3, fields[3] == listeningState else { return false }
      return Int(fields[1].suffix(4), radix: 16) == listeningPort
    }
  }

  private static func text(of path: String) -> String {
    String(decoding: (try? TextFile.bytes(of: path, maxBytes: TextFile.maxBytes)) ?? [], as: UTF8.self)
  }

  /// The ID goes to the seat as an argument, because ttyd's `--auth-header` is too short for many emails.
  private func caddyfile(for accounts: [Account]) -> String {
    """
    # netsplit host rewrites this file every time it starts.
    {
      admin off
      skip_install_trust
    }
    \(domain ?? "http://:\(listeningPort)") {
      \(domain == nil ? "bind 127.0.0.1" : "")
      basicauth {
        \(accounts.map { "\($0.student) \($0.passwordHash)" }.joined(separator: "\n    "))
      }
      header X-Frame-Options DENY
      header Cache-Control no-store
      redir /files /files/
      handle_path /files/* {
        root * students/{http.auth.user.id}
        # An exported page mustn't be able to open a terminal.
        header Content-Security-Policy "sandbox allow-scripts allow-downloads"
        file_server browse {
          index .no-index
        }
      }
      handle {
        # Replace the whole query, so that the seat's arguments are always the ID and one link.
        # Replace the path too, because ttyd takes a %0A in it for the end of the line.
        rewrite /token /token?\(Self.query)
        rewrite /ws /ws?\(Self.query)
        rewrite / /?\(Self.query)
        rewrite * /not-found?\(Self.query)
        reverse_proxy unix/\(Self.socket) {
          # A body or an HTTP/2 tunnel could smuggle in a request that we haven't rewritten.
          method GET
          header_up Upgrade .+ websocket
          transport http {
            keepalive off
          }
        }
      }
    }

    """
  }
}
