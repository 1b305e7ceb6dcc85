import Engine

/// Two generations of sensors monitor a factory's ovens, and a siren sounds when an oven catches fire.
///
/// The algorithm is in `FactoryFloorDevice.swift`.
///
/// The classic mistakes are parsing only one version while both are in use (`reads v1` or `reads v2`),
/// rejecting unknown fields (`tolerant off`), changing a field's unit (`fahrenheit on`), sending each reading
/// only once (`resend off`), and relying on the cloud for alarms (`rule cloud`).
struct FactoryFloor: System {
  /// The frame formats that the gateway can parse.
  enum Formats: String, CaseIterable, Sendable { case v1, v2, both }

  /// Where the alarm rule is evaluated.
  enum AlarmRule: String, CaseIterable, Sendable { case cloud, edge }

  var readableFormats = Formats.both
  var isTolerant = true
  var sendsBattery = true
  var sendsFahrenheit = false
  var alarmRule = AlarmRule.edge
  var bufferCapacity = 600
  var resendsReadings = true
  /// When the oven at sensor s1 catches fire, measured from the start of the run. Zero means never.
  var fireAt = Duration.seconds(10)

  init() {}

  static let description = SystemDescription(
    name: "factory-floor", version: 3, title: "IoT sensors and edge computing",
    summary: "Old and new sensors report to the cloud through a gateway. The first oven will catch fire.",
    sources: [
      "Kleppmann, Designing Data-Intensive Applications, 2017, \"Encoding and Evolution\"",
      "Satyanarayanan, The Emergence of Edge Computing, IEEE Computer 50(1), 2017",
    ],
    omissions: "wireless links, alerts for silent sensors, and putting out the fire",
    algorithmFile: "Systems/FactoryFloor/FactoryFloorDevice.swift",
    nodes: ["s1", "s2", "s3", "gateway", "cloud"], accepts: .count(3...8), examples: ["upgrade"])

  static let latency = Duration.milliseconds(60)

  static let parameters: [Parameter<Self>] = [
    .choice("reads", label: "Formats read", \.readableFormats, "which formats the gateway can read"),
    .flag("tolerant", label: "Tolerant reader", \.isTolerant, "whether the gateway skips unknown fields"),
    .flag("battery", label: "Battery field", \.sendsBattery, "whether v2 sensors add a bat field"),
    .flag("fahrenheit", \.sendsFahrenheit, "whether v2 sensors report temp in Fahrenheit"),
    .choice("rule", label: "Alarm location", \.alarmRule, "where the alarm rule is evaluated"),
    .count(
      "buffer", label: "Buffer size", \.bufferCapacity, 1...2_000,
      "how many readings the gateway can buffer"),
    .flag(
      "resend", \.resendsReadings, "whether the gateway keeps readings until the cloud acknowledges them"),
    .time("fire_at", \.fireAt, .zero...(.seconds(3_600)), "when the first oven catches fire; 0s for never"),
  ]

  static let metrics: [Metric<Self>] = [
    Metric("siren", .bool, "whether the siren is on") { .bool($0.gatewayDisk?.sirenSince != nil) },
    Metric("alarm_delay", .time, "how long the oven burned without the siren", needsGlobalView: true) {
      .time($0.alarmDelay)
    },
    Metric("installing", .int, "how many sensors are silent because of an upgrade") { run in
      .int(run.replicas.count { $0.process?.isInstalling == true })
    },
  ]

  static var witness: (any Witness<Device>)? { Chronicle() }

  static let invariants = [
    Invariant<Device>.atEachNode("the gateway can read every frame") { $0.disk.rejected == 0 },
    Invariant<Device>("the siren never sounds a false alarm") { devices in
      hotFrameCount(devices) != 0 || devices.allSatisfy { $0.disk.sirenSince == nil }
    },
    Invariant<Device>("readings are lost only when the buffer overflows") { devices in
      guard let gateway = devices.first(where: { $0.role == .gateway }) else { return true }
      return devices.allSatisfy { $0.disk.missing <= gateway.disk.dropped }
    },
  ]

  static let eventualInvariants = [
    Invariant<Device>("five readings of a fire set off the siren") { devices in
      (hotFrameCount(devices) ?? 0) < 5 || devices.contains { $0.disk.sirenSince != nil }
    },
    Invariant<Device>("the gateway uploads all but its newest readings") { devices in
      devices.allSatisfy { $0.disk.kept.count <= 2 * devices.count }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Device.Disk>) -> Device {
    if case .restart(let disk) = power { return Device(id, nodes, self, disk) }
    return Device(id, nodes, self, Device.Disk())
  }

  func reconfigure(_ node: inout Device) { node.settings = self }

  var fireStart: Instant? { fireAt == .zero ? nil : Instant.zero + fireAt }

  /// Returns how many frames the first sensor has sent during a fire, or nil if that sensor is down.
  private static func hotFrameCount(_ devices: [Device]) -> Int? {
    devices.first { $0.id.index == 0 }?.disk.hotFrames
  }
}

extension FactoryFloor.Device {
  static let fields: [NodeField<Self>] = [
    NodeField("sends", .text, "on a sensor: its last frame") { $0.lastFrame.map(Value.text) ?? .none },
    NodeField("ovens", .text, "on the gateway and cloud: each oven's latest temperature") {
      $0.role == .sensor ? .none : .text($0.temperatureTexts.joined(separator: " "))
    },
    NodeField("rejected", .int, "on the gateway: frames it couldn't parse") {
      $0.fieldValue($0.disk.rejected, onlyOn: .gateway)
    },
    NodeField("buffered", .int, "on the gateway: the readings in its buffer") {
      $0.fieldValue($0.disk.kept.count, onlyOn: .gateway)
    },
    NodeField("missing", .int, "on the cloud: readings that will never arrive") {
      $0.fieldValue($0.disk.missing, onlyOn: .cloud)
    },
    NodeField("version", .int, "on a sensor: its format") {
      $0.fieldValue($0.disk.version, onlyOn: .sensor)
    },
  ]

  var badge: Badge {
    if isBurning || disk.sirenSince != nil { return Badge(badgeText, tone: .bad) }
    return Badge(badgeText, tone: isInstalling ? .waiting : .plain)
  }

  private func fieldValue(_ value: Int, onlyOn owner: Role) -> Value { role == owner ? .int(value) : .none }
  var hasHotReading: Bool { temperatures.contains { $0 ?? 0 > FactoryFloor.Reading.alarmThreshold } }
  private var temperatureTexts: [String] { temperatures.map { $0?.description ?? "?" } }

  private var badgeText: String {
    switch role {
    case .sensor where isInstalling: "BUSY"
    case .sensor where isBurning: "FIRE"
    case .sensor: "v\(disk.version)"
    case .gateway: disk.sirenSince == nil ? settings.readableFormats.rawValue : "SIREN"
    case .cloud: ""
    }
  }
}

extension Simulation<FactoryFloor> {
  /// How long the oven has burned without the siren.
  var alarmDelay: Duration {
    let end = witness(FactoryFloor.Chronicle.self).firstSiren ?? now
    return system.fireStart.map { max(.zero, end - $0) } ?? .zero
  }

  var gatewayDisk: FactoryFloor.Device.Disk? { replicas.dropLast().last?.disk }

  /// How many readings can still reach the cloud.
  var pendingReadingCount: Int {
    let messages = undeliveredMessages
    var count = messages.count { if case .frame = $0 { true } else { false } }
    var batches = [gatewayDisk?.kept ?? []]
    for case .upload(let readings) in messages { batches.append(readings) }
    // Each batch is a run of consecutive readings, and the runs overlap.
    var newest = replicas.last?.disk?.newest ?? 0
    for batch in batches.filter({ !$0.isEmpty }).sorted(by: { $0[0].number < $1[0].number }) {
      let last = max(newest, batch[batch.count - 1].number)
      count += min(batch.count, last - newest)
      newest = last
    }
    return count
  }

  /// How many readings are neither in the cloud nor on their way, or nil if copies hide that.
  var lostReadingCount: Int? {
    guard !hasDuplicateFrames else { return nil }
    let stored = replicas.last?.disk.map { $0.newest - $0.missing } ?? 0
    return max(0, witness(FactoryFloor.Chronicle.self).readingCount - stored - pendingReadingCount)
  }

  /// A frame has no ID, so the gateway takes a copy for a new reading, which would hide a lost one.
  var hasDuplicateFrames: Bool {
    recentFaults.contains { record in
      switch record.fault {
      case .duplicate(let message): latestProcess(at: message.from)?.role == .sensor
      case .link(_, let change): change.duplicatePPM ?? 0 > 0
      default: false
      }
    }
  }

  /// Returns the devices in a role, including those that are down.
  func devices(_ role: FactoryFloor.Device.Role) -> [FactoryFloor.Device] {
    replicas.compactMap { latestProcess(at: $0.id) }.filter { $0.role == role }
  }

  /// Returns whether the sensor's frames reach the gateway, which fails to parse them.
  func isUnreadable(_ sensor: FactoryFloor.Device) -> Bool {
    guard let gateway = devices(.gateway).first, canSend("frame", from: sensor.id, to: gateway.id) else {
      return false
    }
    return sensor.lastFrame.map { system.decode($0) == nil } ?? false
  }
}

extension FactoryFloor {
  /// A request to install version 2 on a sensor.
  struct Upgrade: ClientRequest {
    static var usages: [Usage] {
      [Usage("upgrade", [], "installs version 2 on a sensor, taking it offline for 1 s")]
    }

    init?(words: [Word]) { if words.map(\.text) != ["upgrade"] { return nil } }
    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  /// What has happened on the factory floor, whatever the devices remember.
  struct Chronicle: Witness {
    /// How many readings the sensors have sent.
    private(set) var readingCount = 0
    private(set) var firstSiren: Instant?
    /// Whether a sensor has ever measured a real fire.
    private(set) var hasMeasuredFire = false
    /// The latest frame that the gateway received.
    private(set) var lastFrame: (text: String, sensor: NodeID)?

    mutating func observe(_ step: Step<Device>) {
      if step.process.role == .sensor { readingCount += step.sentMessages.count }
      if case .message(.frame(let text), let sensor) = step.trigger { lastFrame = (text, sensor) }
      if step.process.isBurning { hasMeasuredFire = true }
      if firstSiren == nil, step.process.disk.sirenSince != nil { firstSiren = step.time }
    }
  }
}
