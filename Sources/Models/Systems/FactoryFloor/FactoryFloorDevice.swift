import Engine

extension FactoryFloor {
  /// A sensor, the gateway or the cloud, depending on its position in the list of nodes.
  ///
  /// The last node is the cloud, the one before it is the gateway, and the rest are sensors. A sensor sends
  /// each reading as a text frame: four hex digits in version 1, and fields such as `temp=200` in version 2.
  /// The gateway buffers each reading on disk until the cloud has stored it. The cloud responds to a hot
  /// reading with an alarm. With `rule edge`, the gateway sounds the siren without waiting for the cloud.
  struct Device: Node {
    enum Role { case sensor, gateway, cloud }

    enum Message: NamedKinds {
      case frame(String), upload([Reading]), ack(through: Int), alarm
    }

    enum Timer: String, CaseIterable, NamedKinds { case measure, installed }

    /// A device's durable state. The inspector displays these property names.
    struct Disk: Sendable {
      // Sensor state.
      var version = 1
      /// How many of the sensor's readings were taken during a fire.
      var hotFrames = 0

      // Gateway state.
      /// The buffer of readings that the cloud hasn't acknowledged yet.
      var kept: [Reading] = []
      /// How many frames couldn't be parsed.
      var rejected = 0
      /// How many readings were evicted from a full buffer.
      var dropped = 0
      var sirenSince: Instant?

      /// On the gateway and in the cloud, the sequence number of the newest reading.
      var newest = 0
      /// In the cloud, how many readings will never arrive.
      var missing = 0
    }

    let id: NodeID
    let role: Role
    private let nodes: [NodeID]
    var settings: FactoryFloor
    private(set) var disk: Disk
    private(set) var isInstalling = false
    private(set) var lastFrame: String?
    private(set) var isBurning = false
    /// Each oven's latest temperature, or nil before its first reading.
    private(set) var temperatures: [Int?]
    static let maxReadingsPerUpload = 50

    init(_ id: NodeID, _ nodes: [NodeID], _ settings: FactoryFloor, _ disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      role =
        switch id.index {
        case nodes.count - 1: .cloud
        case nodes.count - 2: .gateway
        default: .sensor
        }
      temperatures = nodes.dropLast(2).map { _ in nil }
    }

    mutating func start(_ io: inout Effects<Self>) {
      if role == .sensor { io.setTimer(.measure, after: .milliseconds(100 + id.index % 3 * 100)) }
    }

    mutating func serve(_ request: Upgrade, call: CallID, _ io: inout Effects<Self>) {
      io.reply(.none, to: call, role == .sensor ? .ok : .refused)
      guard role == .sensor, disk.version == 1, !isInstalling else { return }
      isInstalling = true
      lastFrame = nil
      io.setTimer(.installed, after: .seconds(1))
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .frame(let frame): handleFrame(frame, from: sender, &io)
      case .upload(let readings): handleUpload(readings, from: sender, &io)
      case .ack(let lastNumber): disk.kept.removeAll { $0.number <= lastNumber }
      case .alarm: soundSiren(for: nil, &io)
      }
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .installed:
        isInstalling = false
        disk.version = 2
        io.report(FactoryFloorDecision.finishUpgrade)
      case .measure:
        io.setTimer(.measure, after: .milliseconds(300))
        if !isInstalling { measure(&io) }
      }
    }

    // MARK: Sensors

    private mutating func measure(_ io: inout Effects<Self>) {
      let wasBurning = isBurning
      if id.index == 0, let fireStart = settings.fireStart {
        isBurning = io.monotonic >= fireStart
      } else {
        isBurning = false
      }
      if isBurning { disk.hotFrames += 1 }
      if isBurning, !wasBurning { io.report(FactoryFloorDecision.detectFire) }
      let frame = settings.encode(celsius: isBurning ? 450 : 200, version: disk.version)
      lastFrame = frame
      io.send(.frame(frame), to: nodes[nodes.count - 2])
    }

    // MARK: The gateway and the cloud

    private mutating func handleFrame(_ frame: String, from sensor: NodeID, _ io: inout Effects<Self>) {
      guard let degrees = settings.decode(frame) else {
        disk.rejected += 1
        io.note("can't parse \(frame) from \(sensor)")
        return
      }
      disk.newest += 1
      let reading = Reading(number: disk.newest, oven: sensor.index, degrees: degrees)
      temperatures[reading.oven] = degrees
      if reading.isHot, settings.alarmRule == .edge { soundSiren(for: reading, &io) }
      disk.kept.append(reading)
      let excess = max(0, disk.kept.count - settings.bufferCapacity)
      disk.kept.removeFirst(excess)
      disk.dropped += excess
      io.send(.upload(Array(disk.kept.prefix(Self.maxReadingsPerUpload))), to: nodes[nodes.count - 1])
      if !settings.resendsReadings { disk.kept = [] }
    }

    private mutating func handleUpload(_ readings: [Reading], from gateway: NodeID, _ io: inout Effects<Self>)
    {
      let newReadings = readings.filter { $0.number > disk.newest }
      for reading in newReadings {
        // Every upload starts at the gateway's oldest reading, so a gap will never be filled.
        disk.missing += reading.number - disk.newest - 1
        disk.newest = reading.number
        temperatures[reading.oven] = reading.degrees
      }
      if newReadings.contains(where: \.isHot) { io.send(.alarm, to: gateway) }
      io.send(.ack(through: disk.newest), to: gateway)
    }

    private mutating func soundSiren(for reading: Reading?, _ io: inout Effects<Self>) {
      guard disk.sirenSince == nil else { return }
      disk.sirenSince = io.monotonic
      io.report(FactoryFloorDecision.soundSiren(reading))
    }
  }

  /// A temperature that the gateway has parsed.
  struct Reading: Sendable, CustomStringConvertible {
    /// A sequence number, starting at 1, that lets the cloud detect duplicates and gaps.
    let number: Int
    /// The node index of the oven's sensor.
    let oven: Int
    let degrees: Int
    static let alarmThreshold = 300
    var isHot: Bool { degrees > Self.alarmThreshold }
    var description: String { String(degrees) }
  }

  /// Returns the frame that a sensor of the given version sends for a temperature.
  func encode(celsius: Int, version: Int) -> String {
    // Adding 0x10000 and dropping the leading 1 pads the number to four digits.
    if version == 1 { return String(String(0x10000 + celsius, radix: 16, uppercase: true).dropFirst()) }
    let degrees = sendsFahrenheit ? celsius * 9 / 5 + 32 : celsius
    return "temp=\(degrees)" + (sendsBattery ? ",bat=9" : "")
  }

  /// Returns the temperature in a frame, or nil if the gateway can't parse it.
  func decode(_ frame: String) -> Int? {
    if readableFormats != .v2, frame.count == 4, let degrees = Int(frame, radix: 16) { return degrees }
    guard readableFormats != .v1 else { return nil }
    var degrees: Int?
    for field in frame.split(separator: ",") {
      let parts = field.split(separator: "=")
      if parts.count == 2, parts[0] == "temp" {
        degrees = Int(parts[1])
      } else if !isTolerant {
        return nil
      }
    }
    return degrees
  }
}
