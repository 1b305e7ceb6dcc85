import Engine

/// A photo storage service whose durability depends on how fast it repairs lost copies, and on how many
/// copies a single event can destroy.
///
/// The algorithm is in `DurabilitySite.swift`.
///
/// On average, each data center burns down once every `fire` years and loses all its disks. That makes
/// `datacenters 1` the classic mistake, because one fire destroys every copy. Users read all photos once a
/// week. A network partition blocks their reads but destroys nothing.
///
/// Time is compressed: one second of run time (the simulator's clock) represents one month of model time (the
/// calendar that the disks age by). The `repair` setting is given in model time, and other times are in run
/// time unless noted.
///
/// The `nines` metric uses the Markov chain from Ford et al., in which copies fail and are rebuilt one at a
/// time, and some failures are correlated.
///
/// Changing `copies`, `min_fragments` or `datacenters` starts over with new photos.
struct Durability: System {
  var copies = 3
  var minFragments = 1
  var dataCenterCount = 3
  var annualFailureRate = 2
  var repairDuration = Duration.seconds(6 * 3_600)
  var yearsBetweenFires = 10_000

  /// One year of model time, in microseconds of run time.
  static let year: Int64 = 12_000_000
  /// One week of model time, in microseconds of run time.
  static let week: Int64 = 230_000
  /// Seconds of model time per second of run time: a twelfth of 365.25 days.
  private static let timeScale: Int64 = 2_629_800
  static let photos = KeySet(0..<160)

  init() {}

  static let description = SystemDescription(
    name: "durability", version: 2, title: "Storage durability",
    summary: "Disks fail and data centers burn while lost copies are rebuilt. One second is one month.",
    sources: [
      "Ford et al., Availability in Globally Distributed Storage Systems, OSDI 2010",
      "Weatherspoon & Kubiatowicz, Erasure Coding vs. Replication: A Quantitative Comparison, IPTPS 2002",
    ],
    omissions:
      "disks holding more than one copy, silent corruption, accidental deletion, and Amazon's real failure "
      + "and repair rates",
    algorithmFile: "Systems/Durability/DurabilitySite.swift",
    nodes: ["users", "north", "east", "south"])

  /// About four minutes of model time.
  static let latency = Duration.microseconds(100)

  static let parameters: [Parameter<Durability>] = [
    .count(
      "copies", label: "Copies/fragments", \.copies, 1...9, "how many copies or fragments each photo has"),
    .count(
      "min_fragments", label: "Fragments needed", \.minFragments, 1...6,
      "how many fragments it takes to rebuild a photo; 1 means whole copies"),
    .count(
      "datacenters", label: "Data centers", \.dataCenterCount, 1...3,
      "how many data centers a photo's copies are spread across"
    )
    .countingNodes(except: 1),
    .time(
      "repair", label: "Repair time", \.repairDuration, .seconds(3_600)...(.seconds(365 * 86_400)),
      "how long it takes to rebuild a lost copy, in simulated time"),
    .count(
      "afr", label: "Disk failures (%)", \.annualFailureRate, 1...1_000,
      "the percentage of disks that fail each year (annualized failure rate)"),
    .count(
      "fire", label: "Years per fire", \.yearsBetweenFires, 0...1_000_000,
      "average years between fires in a data center; 0 for never"),
  ]

  static let metrics: [Metric<Durability>] = [
    Metric("lost", .int, "how many of the 160 photos are permanently lost", needsGlobalView: true) { run in
      .int(photos.count - run.storedCopies.recoverablePhotos.count)
    },
    Metric("nines", .number, "annual durability in nines; 3 means 99.9%") {
      .number($0.estimate.nines)
    },
    Metric("overhead", .number, "storage used, as a multiple of a photo's size") {
      .number(Double($0.system.copies) / Double($0.system.minFragments))
    },
  ]

  static let tables: [Table<Durability>] = [
    Table(
      "photos", "one symbol per photo: . all copies intact, a digit for the copies left, x lost",
      [
        FieldSchema("from", .int, "the number of the first photo in the row"),
        FieldSchema("copies", .text, "the symbols for twenty photos"),
      ]
    ) { run in
      let storedCopies = run.storedCopies
      return stride(from: 0, to: photos.count, by: 20).map { first in
        [.int(first + 1), .text((first..<first + 20).map(storedCopies.symbol).joined())]
      }
    }
  ]

  static let invariants = [
    Invariant<Site>("no photo is lost") { sites in
      let dataCenters = sites.filter(\.isInUse)
      // A data center that's down still has its copies, so only check when all of them are running.
      guard let first = dataCenters.first, dataCenters.count == first.settings.dataCenterCount else {
        return true
      }
      return dataCenters.dropFirst().reduce(into: first.disk) { $0.formUnion($1.disk) }.recoverablePhotos
        == photos
    }
  ]

  static let eventualInvariants = [
    Invariant<Site>("users can read all photos") { sites in
      sites.compactMap(\.readablePhotoCount).allSatisfy { $0 == photos.count }
    },
    Invariant<Site>("every lost copy is rebuilt in time") { sites in
      sites.allSatisfy { !$0.isRepairStalled }
    },
  ]

  var recoveryTime: Duration { Self.defaultRecoveryTime + .microseconds(scaledRepairTime) }
  /// The duration of a repair, in microseconds of run time.
  var scaledRepairTime: Int64 { repairDuration.inMicroseconds / Self.timeScale }

  /// Explains why these settings may lose a photo, or is nil if they give at least seven nines. The bar is
  /// that high because a thousand runs add up to about a million photo-years.
  var unmetAssumption: String? {
    let nines = Estimate(of: self, dataCenters: dataCenterCount).nines
    return nines < 7 ? "a photo has only \(nines) nines, so some runs lose one" : nil
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<CopySet>) -> Site {
    Site(id: id, nodes: nodes, self, power)
  }

  func reconfigure(_ node: inout Site) { node.reconfigure(with: self) }
}

extension Simulation<Durability> {
  /// The copies on all disks, including those in data centers that are down.
  var storedCopies: Durability.CopySet {
    var settings = system
    settings.dataCenterCount = min(settings.dataCenterCount, replicas.count - 1)
    return replicas.reduce(into: Durability.CopySet(settings)) { copies, replica in
      if let disk = replica.process?.disk ?? replica.disk { copies.formUnion(disk) }
    }
  }

  var estimate: Durability.Estimate {
    latestProcess(at: NodeID(0))?.estimate ?? Durability.Estimate(of: system, dataCenters: replicas.count - 1)
  }
}
