import Engine
import Figures

extension FactoryFloor: Illustrated {
  static func diagram(of run: Simulation<FactoryFloor>) -> Diagram {
    let moment = Moment(run: run)
    return Diagram(headlines: moment.headlines, moment.flow, messages: captions(in: run))
  }

  /// Labels each reading that's in an older format than its sensor's card shows.
  private static func captions(in run: Simulation<FactoryFloor>) -> MessageCaptions {
    let upgraded = run.devices(.sensor).filter { $0.disk.version > 1 }.map(\.id)
    return .routine(except: { view in
      guard case .frame(let frame)? = message(in: view), upgraded.contains(view.name.from),
        Int(frame, radix: 16) != nil
      else { return nil }
      return Caption("v1 reading", or: "v1", state: .identity(1))
    })
  }

  /// Describes one moment of a run.
  private struct Moment {
    @Boxed var run: Simulation<FactoryFloor>

    private var gateway: Device? { run.devices(.gateway).first }
    private var chronicle: Chronicle { run.witness(Chronicle.self) }
    private var isOnFire: Bool { run.system.fireStart.map { $0 <= run.now } ?? false }
    private var isSirenOn: Bool { gateway?.disk.sirenSince != nil && isGatewayUp }
    private var isGatewayUp: Bool { gateway.map { run.condition(of: $0.id) != .down } ?? false }

    /// Whether a sensor's new readings can get all the way to the cloud.
    private func reaches(_ cloud: Device, from sensor: Device) -> Bool {
      guard let gateway, !sensor.isInstalling, !run.isUnreadable(sensor) else { return false }
      return run.canSend("frame", from: sensor.id, to: gateway.id)
        && run.canSend("upload", from: gateway.id, to: cloud.id)
    }

    var headlines: [Headline] {
      let label = "of fire without a siren"
      guard isOnFire else { return [losses, Headline(.duration(.zero), label, detail: "there's no fire")] }
      let delay = run.alarmDelay
      let fire = Headline(
        .duration(delay), label, detail: chronicle.firstSiren == nil ? "and counting" : "then it sounded",
        state: isSirenOn && delay < .seconds(1) ? .normal : .bad)
      return [losses, fire]
    }

    private var losses: Headline {
      let label = "sensor readings lost"
      guard let count = run.lostReadingCount else {
        return Headline(nil, label).unknown("frames were duplicated")
      }
      let gateway = run.gatewayDisk ?? Device.Disk()
      guard count > 0 else { return Headline(.count(0), label) }
      let cause =
        if gateway.rejected >= count {
          "couldn't be parsed"
        } else if gateway.dropped >= count {
          "buffer overflow"
        } else {
          ""
        }
      var headline = Headline(.count(count), label, detail: cause, state: .bad)
      headline.label = "sensor \(inflected("reading", for: count)) lost"
      return headline
    }

    var flow: Flow {
      let sensors = run.devices(.sensor)
      let tiers = [
        Flow.Tier(sensors.map(sensorStation), title: Caption("oven sensors", or: "sensors"), textWidth: 20),
        Flow.Tier(run.devices(.gateway).map(gatewayStation), textWidth: 16),
        Flow.Tier(run.devices(.cloud).map(cloudStation), textWidth: 17),
      ]
      guard let gateway else { return Flow(tiers: tiers, links: []) }
      let links =
        sensors.map { Flow.Link($0.id, gateway.id, state: run.isUnreadable($0) ? .bad : .normal) }
        + run.devices(.cloud).map { Flow.Link(gateway.id, $0.id) }
      return Flow(tiers: tiers, links: links, remarks: remark.map { [Remark($0, about: gateway.id)] } ?? [])
    }

    private func sensorStation(_ sensor: Device) -> Flow.Station {
      let version = "v\(sensor.disk.version)"
      let tag =
        sensor.isBurning
        ? Caption("\(version) ON FIRE", or: "FIRE", state: .bad)
        : Caption("format \(version)", or: version, state: .identity(sensor.disk.version))
      let frame = sensor.lastFrame.map { frame in
        let meaning = Int(frame, radix: 16).map { " (\($0) °C)" } ?? ""
        let reading = meaning.isEmpty ? "\(frame.drop { !$0.isNumber }.prefix(while: \.isNumber))°" : frame
        return Card.Line(Caption("sends \(frame)\(meaning)", or: "sends \(frame)", frame, reading))
      }
      let line =
        sensor.isInstalling ? Card.Line("offline to upgrade", or: "offline", state: .waiting) : frame ?? ""
      return Flow.Station(Card(sensor.id, tag: tag, [line], state: sensor.isBurning ? .bad : .normal))
    }

    /// Says where the alarm rule runs, while a fire depends on it.
    private func ruleLine(isHere: Bool) -> Card.Line {
      guard isHere, isOnFire, !run.devices(.sensor).contains(where: run.isUnreadable) else { return "" }
      return Card.Line("runs alarm rule", or: "", state: .muted)
    }

    private func gatewayStation(_ gateway: Device) -> Flow.Station {
      let settings = run.system
      let formats =
        settings.readableFormats == .both ? "v1 and v2" : "only \(settings.readableFormats.rawValue)"
      let count = gateway.disk.kept.count
      let rejected = gateway.disk.rejected
      let buffer = Gauge.slots(
        used: count, of: settings.bufferCapacity, count >= settings.bufferCapacity ? .bad : .waiting)
      let lines = [
        isSirenOn
          ? Card.Line("SIREN ON", or: "SIREN", state: .bad)
          : Card.Line(
            Caption("fire siren off", or: "no siren", "quiet", state: isOnFire ? .waiting : .muted)),
        Card.Line("parses \(formats)", or: settings.readableFormats.rawValue),
        rejected > 0 ? Card.Line("\(rejected) rejected", or: "", state: .bad) : "",
        // A few readings are always waiting for their acknowledgment.
        count > 2 ? Card.Line("buffer", or: "", state: .muted, gauge: buffer) : "",
        ruleLine(isHere: settings.alarmRule == .edge),
      ]
      return Flow.Station(Card(gateway.id, lines))
    }

    private func cloudStation(_ cloud: Device) -> Flow.Station {
      let missing = cloud.disk.missing
      let footer =
        missing > 0
        ? Card.Line("\(missing) missing", or: "", state: .bad)
        : ruleLine(isHere: run.system.alarmRule == .cloud)
      func card(marksStale: Bool) -> Card {
        let ovens = zip(run.devices(.sensor), cloud.temperatures).prefix(6).map { sensor, degrees in
          ovenLine(run.roster.name(sensor.id), degrees, isStale: marksStale && !reaches(cloud, from: sensor))
        }
        return Card(cloud.id, ovens + [footer])
      }
      return Flow.Station(card(marksStale: true), ownCard: card(marksStale: false))
    }

    private func ovenLine(_ name: String, _ degrees: Int?, isStale: Bool) -> Card.Line {
      guard let degrees else { return Card.Line("\(name): no data", or: "?", state: isStale ? .bad : .muted) }
      let text = "\(name): \(degrees) °C"
      return isStale
        ? Card.Line("\(text), stale", or: "stale", state: .bad) : Card.Line(text, or: "\(degrees) °C")
    }

    private var remark: Caption? {
      if isSirenOn, !isOnFire, !chronicle.hasMeasuredFire {
        return Caption("False alarm: °F was read as °C", or: "False alarm", state: .bad)
      }
      let unreadable = run.devices(.sensor).filter(run.isUnreadable).map { run.roster.name($0.id) }
      if !unreadable.isEmpty {
        let names = unreadable.joined(separator: ", ")
        return Caption(
          "Format mismatch: can't parse \(names)", or: "Can't parse \(names)", "Can't parse", state: .bad)
      }
      guard isGatewayUp, gateway?.hasHotReading == true, !isSirenOn, run.system.alarmRule == .cloud else {
        return nil
      }
      return Caption("The siren is waiting for the cloud", or: "Waiting for the cloud", state: .waiting)
    }
  }
}
