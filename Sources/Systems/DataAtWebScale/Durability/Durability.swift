import Engine

/// A service that keeps photos loses fewer of them the sooner it makes lost copies anew, and the fewer copies
/// one accident can destroy.
///
/// Each photo has `copies` copies, each on a disk of its own. Of 100 disks, `afr` break in a year. The
/// building of a broken disk makes the copy anew from the others, and has it after `repair`. A photo is lost
/// when fewer than `min_fragments` of its copies are left. With `min_fragments 5`, each copy has a fifth of
/// the size of the photo, and any five of them give it back (an erasure code). Whoever changes `copies`,
/// `min_fragments` or `datacenters` begins with new photos.
/// A building burns once in `fire` years, with all its disks. So `datacenters 1` is the classic mistake: one
/// fire destroys all copies. Users read all photos once a week. A cut network stops them, but destroys
/// nothing.
///
/// A second of a run is a month of the model. Only `repair` is given in the time of the model.
///
/// `nines` uses the Markov chain of Ford et al.: copies are lost and rebuilt one at a time, and some are lost
/// together.
struct Durability: System {
  var copies = 3
  var needed = 1
  var buildings = 3
  var afr = 2
  var repair = Duration.seconds(6 * 3_600)
  var fire = 10_000

  /// A year and a week of the model, in microseconds of a run.
  static let year: Int64 = 12_000_000
  static let week: Int64 = 230_000
  /// So many seconds of the model are a second of a run: a twelfth of 365.25 days.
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
  /// About four minutes of the model.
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
        var other = run.system
        other.copies = copies
        return [.int(copies), .number(Odds(of: other, buildings: run.replicas.count - 1).nines)]
      }
    },
    Table(
      "photos", "one symbol per photo: . all copies intact, a digit for the copies left, x lost",
      [
        FieldSchema("from", .int, "the number of the first photo in the row"),
        FieldSchema("copies", .text, "the symbols for twenty photos"),
      ]
    ) { run in
      let copies = run.copies
      return stride(from: 0, to: photos.count, by: 20).map { first in
        [.int(first + 1), .text((first..<first + 20).map(copies.sign).joined())]
      }
    },
  ]
  static let invariants = [
    Invariant<Site>("no photo is lost") { sites in
      let buildings = sites.filter(\.isInUse)
      // The disks of a building without power have their copies, too.
      guard let first = buildings.first, buildings.count == first.settings.buildings else { return true }
      return buildings.dropFirst().reduce(into: first.disk) { $0.formUnion($1.disk) }.whole == photos
    }
  ]
  static let eventualInvariants = [
    Invariant<Site>("users can read all photos") { sites in
      sites.allSatisfy { $0.reads.map { $0 == photos.count } ?? true }
    },
    Invariant<Site>("every lost copy is rebuilt in time") { sites in sites.allSatisfy { !$0.isLate } },
  ]
  var recovery: Duration { Self.settling + .microseconds(repairTime) }
  /// In microseconds of a run.
  fileprivate var repairTime: Int64 { repair.inMicroseconds / Self.month }
  /// A thousand runs keep about a million photos for a year.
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
  /// All copies that are on disks, also on those without power.
  fileprivate var copies: Durability.Store {
    var settings = system
    settings.buildings = min(settings.buildings, replicas.count - 1)
    return replicas.reduce(into: Durability.Store(settings)) { all, replica in
      if let disk = replica.process?.disk ?? replica.disk { all.formUnion(disk) }
    }
  }
  fileprivate var odds: Durability.Odds {
    process(lastAt: NodeID(0))?.odds ?? Durability.Odds(of: system, buildings: replicas.count - 1)
  }
}

extension Durability {
  /// Copies of photos: on the disks of a building, or in a message.
  struct Store: Sendable, Readable {
    /// How the photos were stored. Copies of another kind are of no use.
    private let copies: Int
    private let needed: Int
    private let buildings: Int
    /// For each copy, the photos that have it here.
    private var photos: [KeySet]

    /// - Parameter building: the number of a building, from 1 on, whose copies it has; nil for none. The
    ///   copies of a photo lie in the buildings in turn, and those of the next photo begin one further on.
    init(_ settings: Durability, of building: Int? = nil) {
      let copies = settings.copies
      let buildings = settings.buildings
      self.copies = copies
      needed = settings.needed
      self.buildings = buildings
      photos = (0..<copies).map { copy in
        guard let building else { return KeySet() }
        return KeySet((0..<Durability.photos.count).filter { ($0 + copy) % buildings == building - 1 })
      }
    }
    func fits(_ other: Store) -> Bool {
      (copies, needed, buildings) == (other.copies, other.needed, other.buildings)
    }
    var count: Int { photos.reduce(0) { $0 + $1.count } }
    var isEmpty: Bool { photos.allSatisfy(\.isEmpty) }
    /// The photos that these copies are enough for.
    var whole: KeySet { KeySet.inAtLeast(needed, of: photos) }
    /// The photos that have a copy here.
    var all: KeySet { KeySet.inAtLeast(1, of: photos) }
    func sign(of photo: Int) -> String {
      let left = photos.count { $0.contains(photo) }
      return left < needed ? "x" : left == copies ? "." : "\(left)"
    }

    mutating func formUnion(_ other: Store) {
      guard fits(other) else { return }
      for copy in photos.indices { photos[copy].formUnion(other.photos[copy]) }
    }
    mutating func subtract(_ other: Store) {
      for copy in photos.indices { photos[copy].subtract(other.photos[copy]) }
    }
    /// The copies of these photos, or only one copy of them.
    func intersection(_ some: KeySet, copy: Int? = nil) -> Store {
      var part = self
      for place in photos.indices {
        part.photos[place] = copy ?? place == place ? photos[place].intersection(some) : KeySet()
      }
      return part
    }
    /// People read how many there are.
    var fields: [Field] { [Field(name: "count", value: .int(count))] }
  }

  /// The users, or a building with its disks.
  struct Site: Node {
    typealias Request = Never
    enum Message: NamedKinds {
      case fetch(KeySet), photos(Store)
    }
    enum Timer: String, CaseIterable, NamedKinds { case week, damage, repair }
    /// Copies that were lost at the same time.
    private struct Loss: Sendable { let time: Int64, copies: Store }

    private let id: NodeID
    private let nodes: [NodeID]
    fileprivate private(set) var settings: Durability
    fileprivate private(set) var odds: Odds
    private(set) var disk: Store
    /// Copies from other buildings, for the photos that have to be made anew here. With users: all that came
    /// this week; nil if they have not asked.
    private var fetched: Store?
    /// Copies whose repair goes on, the oldest first.
    private var losses: [Loss] = []
    /// Copies whose repair should be over. If `overdue` has any, it has got none of them since `waiting`.
    private var overdue: Store
    private var waiting: Int64 = 0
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
      case .restart(let kept) where kept.fits(disk): disk = kept
      case .restart, .wiped: disk = Store(self.settings)
      }
    }
    fileprivate mutating func adjust(_ settings: Durability, isNew: Bool = false) {
      self.settings = settings
      self.settings.buildings = min(settings.buildings, nodes.count - 1)
      if isUsers { odds = Odds(of: settings, buildings: nodes.count - 1) }
      guard isNew || !disk.fits(Store(self.settings)) else { return }
      (disk, overdue, fetched, losses) = (own, Store(self.settings), nil, [])
    }

    private var isUsers: Bool { id.index == 0 }
    fileprivate var isInUse: Bool { !isUsers && id.index <= settings.buildings }
    /// What should be on its disks.
    private var own: Store { Store(settings, of: isInUse ? id.index : nil) }
    private var others: [NodeID] { nodes.dropFirst().prefix(settings.buildings).filter { $0 != id } }
    /// Whether a copy is missing for much longer than a repair takes.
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
    var badge: Badge { Badge(isUsers ? years : isInUse ? "" : "OFF") }
    private var missingCopies: Int { losses.reduce(overdue.count) { $0 + $1.copies.count } }
    /// The time of the model: `2.5 y`.
    private var years: String {
      let tenths = (now * 10 + Durability.year / 2) / Durability.year
      return tenths < 100 ? "\(tenths / 10).\(tenths % 10) y" : tenths < 10_000 ? "\(tenths / 10) y" : ""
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
        let found = disk.intersection(photos)
        if !found.isEmpty { io.send(.photos(found), to: sender) }
      case .photos(let copies) where isUsers: fetched?.formUnion(copies)
      case .photos(let copies):
        if fetched == nil { fetched = Store(settings) }
        fetched?.formUnion(copies)
        mend()
      }
    }

    // MARK: Damage

    /// How often disks break in all buildings, and how often this one burns, in a million years.
    private var rates: (disks: Int64, fire: Int64) {
      guard isInUse else { return (0, 0) }
      let disks = Int64(settings.copies * Durability.photos.count * settings.afr) * 10_000
      return (disks, settings.fire == 0 ? 0 : 1_000_000 / Int64(settings.fire))
    }
    /// Draws the time of the next damage, and waits for it if it comes in this week. What comes later is
    /// drawn anew, with the settings of then. This changes no probability, because such a time does not
    /// depend on how long one has waited.
    private mutating func awaitDamage(_ io: inout Effects<Self>) {
      let rate = rates.disks + rates.fire
      guard rate > 0 else { return }
      let time = io.random.exponential(mean: .microseconds(Durability.year * 1_000_000 / rate))
      if now + time.inMicroseconds < nextWeek { io.setTimer(.damage, after: time) }
    }
    private mutating func damage(_ io: inout Effects<Self>) {
      let rates = rates
      guard rates.disks > 0 else { return }
      if io.random.below(rates.disks + rates.fire) < rates.fire {
        io.note("burns down, destroying \(disk.count) copies")
        return lose(disk, &io)
      }
      let copy = Int(io.random.below(Int64(settings.copies)))
      let photo = Int(io.random.below(Int64(Durability.photos.count)))
      let broken = disk.intersection(KeySet([photo]), copy: copy)
      // The disk may be in another building, or be broken already.
      if broken.isEmpty { return }
      io.note("loses a disk holding a copy of photo \(photo + 1)")
      lose(broken, &io)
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
    /// Makes anew what is due. For what the copies here are not enough, it asks the other buildings.
    private mutating func repair(_ io: inout Effects<Self>) {
      let due = losses.prefix { $0.time + settings.repairTime <= now }
      if overdue.isEmpty { waiting = now }
      for loss in due { overdue.formUnion(loss.copies) }
      losses.removeFirst(due.count)
      mend()
      if !overdue.isEmpty { io.broadcast(.fetch(overdue.all), to: others) }
      awaitRepair(&io)
    }
    private mutating func mend() {
      guard !overdue.isEmpty else {
        fetched = nil
        return
      }
      var sources = disk
      if let fetched { sources.formUnion(fetched) }
      let made = overdue.intersection(sources.whole)
      disk.formUnion(made)
      overdue.subtract(made)
      if !made.isEmpty { waiting = now }
      // What was fetched for one repair must not help in a later one.
      fetched = fetched?.intersection(overdue.all)
    }
  }
}
