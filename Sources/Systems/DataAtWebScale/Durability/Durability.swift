import Engine

/// A photo storage service whose durability depends on how fast it repairs lost copies, and on how many
/// copies a single event can destroy.
///
/// Each photo is stored as `copies` copies, each on its own disk. Every year, `afr` percent of the disks
/// fail. The data center then rebuilds the copy from the remaining ones, which takes `repair`. A photo is
/// lost when fewer than `min_fragments` copies remain. Values above 1 model an erasure code: with
/// `min_fragments 5`, each copy is a fifth of the photo's size, and any five can reconstruct it. Changing
/// `copies`, `min_fragments` or `datacenters` starts over with new photos.
///
/// On average, each data center burns down once every `fire` years and loses all its disks. That makes
/// `datacenters 1` the classic mistake, because one fire destroys every copy. Users read all photos once a
/// week. A network partition blocks their reads but destroys nothing.
///
/// One second of a run represents one month of model time. `repair` is the only duration that's given in
/// model time.
///
/// The `nines` metric uses the Markov chain from Ford et al., in which copies fail and are rebuilt one at a
/// time, and some failures are correlated.
struct Durability: System {
  var copies = 3
  var needed = 1
  var buildings = 3
  var afr = 2
  var repair = Duration.seconds(6 * 3_600)
  var fire = 10_000

  /// One year of model time, in microseconds of run time.
  static let year: Int64 = 12_000_000
  /// One week of model time, in microseconds of run time.
  static let week: Int64 = 230_000
  /// Seconds of model time per second of run time: a twelfth of 365.25 days.
  private static let month: Int64 = 2_629_800
  static let photos = KeySet(0..<160)

  init() {}

  static let description = SystemDescription(
    name: "durability", version: 2, title: "Storage durability",
    summary: "Disks fail and data centers burn while lost copies are rebuilt. One second is one month.",
    sources: [
      "Ford et al., Availability in Globally Distributed Storage Systems, OSDI 2010",
      "Weatherspoon & Kubiatowicz, Erasure Coding vs. Replication: A Quantitative Comparison, IPTPS 2002",
    ],
    leftOut: "disks holding more than one copy, silent corruption, and accidental deletion",
    shape: .row, nodes: ["users", "north", "east", "south"])

  /// About four minutes of model time.
  static let latency = Duration.microseconds(100)

  static let parameters: [Parameter<Durability>] = [
    .count("copies", \.copies, 1...9, "how many copies of each photo are stored"),
    .count(
      "min_fragments", \.needed, 1...6,
      "how many copies it takes to recover a photo; with 5, each is a fifth of its size"),
    .count("datacenters", \.buildings, 1...3, "how many data centers a photo's copies are spread across"),
    .time(
      "repair", \.repair, .seconds(3_600)...(.seconds(365 * 86_400)),
      "how long it takes to rebuild a lost copy, in simulated time"),
    .count("afr", \.afr, 1...1_000, "the percentage of disks that fail each year (annualized failure rate)"),
    .count("fire", \.fire, 0...1_000_000, "average years between fires in a data center; 0 for never"),
  ]

  static let metrics: [Metric<Durability>] = [
    Metric("lost", .int, "how many of the 160 photos are permanently lost", god: true) { run in
      .int(photos.count - run.copies.whole.count)
    },
    Metric("nines", .number, "annual durability in nines; 3 means 99.9%") {
      .number($0.odds.nines)
    },
    Metric("years_per_loss", .int, "average years until one of ten million photos is lost") {
      .int($0.odds.yearsPerLoss)
    },
    Metric("overhead", .number, "storage used, as a multiple of a photo's size") {
      .number(Double($0.system.copies) / Double($0.system.needed))
    },
  ]

  static let tables: [Table<Durability>] = [
    Table(
      "odds", "durability for other numbers of copies",
      [
        FieldSchema("copies", .int, "the number of copies"),
        FieldSchema("nines", .number, "nines of durability with that many copies"),
      ]
    ) { run in
      (run.system.needed..<run.system.needed + 5).map { copies in
        var settings = run.system
        settings.copies = copies
        return [.int(copies), .number(Odds(of: settings, buildings: run.replicas.count - 1).nines)]
      }
    },
    Table(
      "photos", "one symbol per photo: . all copies intact, a digit for the copies left, x lost",
      [
        FieldSchema("from", .int, "the number of the first photo in the row"),
        FieldSchema("copies", .text, "the symbols for twenty photos"),
      ]
    ) { run in
      let store = run.copies
      return stride(from: 0, to: photos.count, by: 20).map { first in
        [.int(first + 1), .text((first..<first + 20).map(store.sign).joined())]
      }
    },
  ]

  static let invariants = [
    Invariant<Site>("no photo is lost") { sites in
      let dataCenters = sites.filter(\.isInUse)
      // A data center that's down still has its copies, so only check when all of them are running.
      guard let first = dataCenters.first, dataCenters.count == first.settings.buildings else { return true }
      return dataCenters.dropFirst().reduce(into: first.disk) { $0.formUnion($1.disk) }.whole == photos
    }
  ]

  static let eventualInvariants = [
    Invariant<Site>("users can read all photos") { sites in
      sites.compactMap(\.reads).allSatisfy { $0 == photos.count }
    },
    Invariant<Site>("every lost copy is rebuilt in time") { sites in sites.allSatisfy { !$0.isLate } },
  ]

  var recovery: Duration { Self.settling + .microseconds(repairTime) }
  /// The duration of a repair, in microseconds of run time.
  fileprivate var repairTime: Int64 { repair.inMicroseconds / Self.month }

  /// Requires seven nines, because a thousand runs add up to about a million photo-years.
  var unmetAssumption: String? {
    let nines = Odds(of: self, buildings: buildings).nines
    return nines < 7 ? "a photo has only \(nines) nines, so some runs lose one" : nil
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Store>) -> Site {
    Site(id: id, nodes: nodes, self, power)
  }

  func adjust(_ node: inout Site) { node.adjust(self) }
}

extension Simulation<Durability> {
  /// The copies on all disks, including those in data centers that are down.
  fileprivate var copies: Durability.Store {
    var settings = system
    settings.buildings = min(settings.buildings, replicas.count - 1)
    return replicas.reduce(into: Durability.Store(settings)) { store, replica in
      if let disk = replica.process?.disk ?? replica.disk { store.formUnion(disk) }
    }
  }

  fileprivate var odds: Durability.Odds {
    process(lastAt: NodeID(0))?.odds ?? Durability.Odds(of: system, buildings: replicas.count - 1)
  }
}

extension Durability {
  /// A set of photo copies, either on a data center's disks or in a message.
  struct Store: Sendable, Readable {
    /// The layout that the photos were stored with. Copies with different layouts can't be combined.
    private let copies: Int
    private let needed: Int
    private let buildings: Int
    /// For each copy number, the photos whose copy is in this set.
    private var photos: [KeySet]

    /// Creates the set of copies that belongs in one data center.
    ///
    /// Each photo's copies are placed round-robin, starting one data center later than the previous photo's.
    ///
    /// - Parameters:
    ///   - settings: The layout to use.
    ///   - dataCenter: The data center's number, starting at 1, or nil for an empty set.
    init(_ settings: Durability, of dataCenter: Int? = nil) {
      let copies = settings.copies
      let dataCenters = settings.buildings
      self.copies = copies
      needed = settings.needed
      buildings = dataCenters
      photos = (0..<copies).map { copy in
        guard let dataCenter else { return KeySet() }
        return KeySet((0..<Durability.photos.count).filter { ($0 + copy) % dataCenters == dataCenter - 1 })
      }
    }

    func fits(_ other: Store) -> Bool {
      (copies, needed, buildings) == (other.copies, other.needed, other.buildings)
    }

    var count: Int { photos.reduce(0) { $0 + $1.count } }
    var isEmpty: Bool { photos.allSatisfy(\.isEmpty) }
    /// The photos that can be reconstructed from these copies.
    var whole: KeySet { KeySet.inAtLeast(needed, of: photos) }
    /// The photos that have at least one copy in this set.
    var all: KeySet { KeySet.inAtLeast(1, of: photos) }

    /// Returns `.` if the photo has all its copies, `x` if it's lost, and otherwise the number remaining.
    func sign(of photo: Int) -> String {
      let remaining = photos.count { $0.contains(photo) }
      if remaining < needed { return "x" }
      return remaining == copies ? "." : "\(remaining)"
    }

    mutating func formUnion(_ other: Store) {
      guard fits(other) else { return }
      for copy in photos.indices { photos[copy].formUnion(other.photos[copy]) }
    }

    mutating func subtract(_ other: Store) {
      for copy in photos.indices { photos[copy].subtract(other.photos[copy]) }
    }

    /// Returns the copies of the selected photos, optionally restricted to one copy number.
    func intersection(_ selection: KeySet, copy: Int? = nil) -> Store {
      var result = self
      for index in photos.indices {
        let isIncluded = copy == nil || copy == index
        result.photos[index] = isIncluded ? photos[index].intersection(selection) : KeySet()
      }
      return result
    }

    var fields: [Field] { [Field(name: "count", value: .int(count))] }
  }

  /// The users (the first node) or a data center.
  struct Site: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case fetch(KeySet), photos(Store)
    }

    enum Timer: String, CaseIterable, NamedKinds { case week, damage, repair }

    /// Copies that were lost at the same time.
    private struct Loss: Sendable {
      let time: Int64
      let copies: Store
    }

    private let id: NodeID
    private let nodes: [NodeID]
    fileprivate private(set) var settings: Durability
    fileprivate private(set) var odds: Odds
    private(set) var disk: Store
    /// On a data center, the copies fetched from the others for pending repairs. On the users' node, the
    /// copies received this week. Nil if nothing has been fetched.
    private var fetched: Store?
    /// The losses that are still being repaired, oldest first.
    private var losses: [Loss] = []
    /// Copies whose repair time has elapsed, but that haven't been rebuilt yet.
    private var overdue: Store
    /// When `overdue` was last empty or last shrank, in microseconds.
    private var waiting: Int64 = 0
    /// On the users' node, how many photos were readable last week.
    fileprivate private(set) var reads: Int?
    private var now: Int64 = 0
    private var nextWeek: Int64 = 0

    init(id: NodeID, nodes: [NodeID], _ settings: Durability, _ power: PowerOn<Store>) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      disk = Store(settings)
      overdue = Store(settings)
      odds = Odds()
      adjust(settings, isNew: true)
      switch power {
      case .first: break
      case .restart(let savedDisk) where savedDisk.fits(disk): disk = savedDisk
      case .restart, .wiped: disk = Store(self.settings)
      }
    }

    /// Applies new settings, and starts over with a full set of copies if the node or the layout is new.
    fileprivate mutating func adjust(_ settings: Durability, isNew: Bool = false) {
      self.settings = settings
      self.settings.buildings = min(settings.buildings, nodes.count - 1)
      if isUsers { odds = Odds(of: settings, buildings: nodes.count - 1) }
      guard isNew || !disk.fits(Store(self.settings)) else { return }
      disk = own
      overdue = Store(self.settings)
      fetched = nil
      losses = []
    }

    private var isUsers: Bool { id.index == 0 }
    fileprivate var isInUse: Bool { !isUsers && id.index <= settings.buildings }
    /// The copies that belong in this data center.
    private var own: Store { Store(settings, of: isInUse ? id.index : nil) }
    private var others: [NodeID] { nodes.dropFirst().prefix(settings.buildings).filter { $0 != id } }
    /// Whether overdue repairs have made no progress for more than a second of run time.
    fileprivate var isLate: Bool { !overdue.isEmpty && waiting + 1_000_000 < now }

    static let fields: [NodeField<Site>] = [
      NodeField("disks", .int, "on a data center: how many of its disks have their copy") {
        $0.isInUse ? .int($0.disk.count) : .none
      },
      NodeField("missing", .int, "on a data center: how many copies it has to rebuild") {
        $0.isInUse ? .int($0.missingCopies) : .none
      },
      NodeField("reads", .int, "on users: how many photos they could read in the last week") {
        $0.reads.map(Value.int) ?? .none
      },
    ]

    var badge: Badge {
      if isUsers { return Badge(years) }
      return Badge(isInUse ? "" : "OFF")
    }

    private var missingCopies: Int { losses.reduce(overdue.count) { $0 + $1.copies.count } }

    /// The elapsed model time, such as `2.5 y`. It's empty once it no longer fits in a badge.
    private var years: String {
      let tenths = (now * 10 + Durability.year / 2) / Durability.year
      if tenths < 100 { return "\(tenths / 10).\(tenths % 10) y" }
      return tenths < 10_000 ? "\(tenths / 10) y" : ""
    }

    mutating func start(_ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      var missing = own
      missing.subtract(disk)
      lose(missing, &io)
      goOn(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch timer {
      case .week:
        if isUsers, let fetched { reads = fetched.whole.count }
        goOn(&io)
      case .damage:
        damage(&io)
        awaitDamage(&io)
      case .repair: repair(&io)
      }
    }

    private mutating func goOn(_ io: inout Effects<Self>) {
      if isUsers {
        fetched = Store(settings)
        io.broadcast(.fetch(Durability.photos), to: others)
      } else {
        repair(&io)
      }
      nextWeek = now + Durability.week
      io.setTimer(.week, after: .microseconds(Durability.week))
      awaitDamage(&io)
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch message {
      case .fetch(let photos):
        let matches = disk.intersection(photos)
        if !matches.isEmpty { io.send(.photos(matches), to: sender) }
      case .photos(let copies) where isUsers: fetched?.formUnion(copies)
      case .photos(let copies):
        if fetched == nil { fetched = Store(settings) }
        fetched?.formUnion(copies)
        mend()
      }
    }

    // MARK: Failures

    /// The expected failures per million years: of disks in all data centers, and of this one by fire.
    private var rates: (disks: Int64, fire: Int64) {
      guard isInUse else { return (0, 0) }
      let disks = Int64(settings.copies * Durability.photos.count * settings.afr) * 10_000
      return (disks, settings.fire == 0 ? 0 : 1_000_000 / Int64(settings.fire))
    }

    /// Samples the time of the next failure, and sets a timer if it falls within this week. Otherwise it's
    /// resampled next week, with the settings in effect then. That doesn't bias the result, because the
    /// exponential distribution is memoryless.
    private mutating func awaitDamage(_ io: inout Effects<Self>) {
      let rate = rates.disks + rates.fire
      guard rate > 0 else { return }
      let delay = io.random.exponential(mean: .microseconds(Durability.year * 1_000_000 / rate))
      if now + delay.inMicroseconds < nextWeek { io.setTimer(.damage, after: delay) }
    }

    private mutating func damage(_ io: inout Effects<Self>) {
      let rates = rates
      guard rates.disks > 0 else { return }
      if io.random.below(rates.disks + rates.fire) < rates.fire {
        io.note("burns down, destroying \(disk.count) copies")
        lose(disk, &io)
        return
      }
      let copy = Int(io.random.below(Int64(settings.copies)))
      let photo = Int(io.random.below(Int64(Durability.photos.count)))
      let lostCopy = disk.intersection(KeySet([photo]), copy: copy)
      // The disk may be in another data center, or may have failed already.
      if lostCopy.isEmpty { return }
      io.note("loses a disk holding a copy of photo \(photo + 1)")
      lose(lostCopy, &io)
    }

    private mutating func lose(_ copies: Store, _ io: inout Effects<Self>) {
      if copies.isEmpty { return }
      disk.subtract(copies)
      losses.append(Loss(time: now, copies: copies))
      awaitRepair(&io)
    }

    // MARK: Repair

    private func awaitRepair(_ io: inout Effects<Self>) {
      if let next = losses.first {
        io.setTimer(.repair, after: .microseconds(max(0, next.time + settings.repairTime - now)))
      }
    }

    /// Rebuilds the copies that are due, and queries the other data centers for any that can't be rebuilt
    /// from local copies.
    private mutating func repair(_ io: inout Effects<Self>) {
      let dueLosses = losses.prefix { $0.time + settings.repairTime <= now }
      if overdue.isEmpty { waiting = now }
      for loss in dueLosses { overdue.formUnion(loss.copies) }
      losses.removeFirst(dueLosses.count)
      mend()
      if !overdue.isEmpty { io.broadcast(.fetch(overdue.all), to: others) }
      awaitRepair(&io)
    }

    /// Rebuilds every overdue copy that the local and fetched copies are enough to reconstruct.
    private mutating func mend() {
      guard !overdue.isEmpty else {
        fetched = nil
        return
      }
      var sources = disk
      if let fetched { sources.formUnion(fetched) }
      let rebuiltCopies = overdue.intersection(sources.whole)
      disk.formUnion(rebuiltCopies)
      overdue.subtract(rebuiltCopies)
      if !rebuiltCopies.isEmpty { waiting = now }
      // Drop fetched copies that are no longer needed, so that a later repair can't rely on them.
      fetched = fetched?.intersection(overdue.all)
    }
  }
}
