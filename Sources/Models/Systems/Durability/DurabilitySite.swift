import Engine

extension Durability {
  /// A data center or, as the first node, all of the service's users.
  ///
  /// Each photo is stored as `copies` copies, each on its own disk. Every year, `afr` percent of the disks
  /// fail. The data center then rebuilds the copy from the remaining ones, which takes `repair`. A photo is
  /// lost when fewer than `min_fragments` copies remain. Values above 1 model an erasure code: with
  /// `min_fragments 5`, each copy is a fifth of the photo's size, and any five can reconstruct it.
  struct Site: Node {
    typealias Request = Never

    enum Message: NamedKinds {
      case fetch(KeySet), photos(CopySet)
    }

    enum Timer: String, CaseIterable, NamedKinds { case week, damage, repair }

    /// Copies that were lost at the same time.
    private struct Loss: Sendable {
      let time: Int64
      let copies: CopySet
    }

    private let id: NodeID
    private let nodes: [NodeID]
    private(set) var settings: Durability
    private(set) var estimate: Estimate
    private(set) var disk: CopySet
    /// On a data center, the copies fetched from the others for pending repairs. On the users' node, the
    /// copies received this week. Nil if nothing has been fetched.
    private var fetchedCopies: CopySet?
    /// The losses that are still being repaired, oldest first.
    private var losses: [Loss] = []
    /// Copies whose repair time has elapsed, but that haven't been rebuilt yet.
    private var overdueCopies: CopySet
    /// When `overdueCopies` was last empty or last shrank, in microseconds.
    private var lastRepairProgress: Int64 = 0
    /// On the users' node, how many photos were readable last week.
    private(set) var readablePhotoCount: Int?
    /// The time of this node's latest event, in microseconds.
    private var now: Int64 = 0
    /// When the next week starts, in microseconds.
    private var nextWeek: Int64 = 0
    /// When the current photos were stored, in microseconds.
    private(set) var uploadTime: Int64 = 0

    init(id: NodeID, nodes: [NodeID], _ settings: Durability, _ power: PowerOn<CopySet>) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      disk = CopySet(settings)
      overdueCopies = CopySet(settings)
      estimate = Estimate()
      reconfigure(with: settings, isNewNode: true)
      switch power {
      case .first: break
      case .restart(let savedDisk) where savedDisk.hasSameLayout(as: disk): disk = savedDisk
      case .restart, .wiped: disk = CopySet(self.settings)
      }
    }

    private var isUserNode: Bool { id.index == 0 }
    /// Whether this is one of the data centers that the `datacenters` setting stores photos in.
    var isInUse: Bool { !isUserNode && id.index <= settings.dataCenterCount }
    /// The copies that belong in this data center.
    private var assignedCopies: CopySet { CopySet(settings, of: isInUse ? id.index : nil) }

    private var otherDataCenters: [NodeID] {
      nodes.dropFirst().prefix(settings.dataCenterCount).filter { $0 != id }
    }

    mutating func start(_ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      var lostCopies = assignedCopies
      lostCopies.subtract(disk)
      if !lostCopies.isEmpty {
        io.report(DurabilityDecision.scheduleRepairs(count: lostCopies.count, piece: settings.piece))
      }
      lose(lostCopies, &io)
      startWeek(&io)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch timer {
      case .week:
        if isUserNode, let fetchedCopies { readablePhotoCount = fetchedCopies.recoverablePhotos.count }
        startWeek(&io)
      case .damage:
        injectFailure(&io)
        scheduleFailure(&io)
      case .repair: repair(&io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      now = io.monotonic.microseconds
      switch message {
      case .fetch(let photos):
        let matches = disk.intersection(photos)
        if !matches.isEmpty { io.send(.photos(matches), to: sender) }
      case .photos(let copies) where isUserNode: fetchedCopies?.formUnion(copies)
      case .photos(let copies):
        if fetchedCopies == nil { fetchedCopies = CopySet(settings) }
        fetchedCopies?.formUnion(copies)
        rebuildOverdueCopies()
      }
    }

    private mutating func startWeek(_ io: inout Effects<Self>) {
      if isUserNode {
        fetchedCopies = CopySet(settings)
        io.broadcast(.fetch(Durability.photos), to: otherDataCenters)
      } else {
        repair(&io)
      }
      nextWeek = now + Durability.week
      io.setTimer(.week, after: .microseconds(Durability.week))
      scheduleFailure(&io)
    }

    // MARK: Failures

    /// The expected number of failures per million years. `disks` counts disk failures across all data
    /// centers, and `fire` counts fires in this one.
    private var failureRates: (disks: Int64, fire: Int64) {
      guard isInUse else { return (0, 0) }
      let disks = Int64(settings.copies * Durability.photos.count * settings.annualFailureRate) * 10_000
      return (disks, settings.yearsBetweenFires == 0 ? 0 : 1_000_000 / Int64(settings.yearsBetweenFires))
    }

    /// Samples the time of the next failure, and sets a timer if it falls within this week. Otherwise, the
    /// time is sampled again next week, with the settings in effect then. That doesn't bias the result,
    /// because the exponential distribution is memoryless.
    private mutating func scheduleFailure(_ io: inout Effects<Self>) {
      let rate = failureRates.disks + failureRates.fire
      guard rate > 0 else { return }
      let delay = io.random.exponential(mean: .microseconds(Durability.year * 1_000_000 / rate))
      if now + delay.inMicroseconds < nextWeek { io.setTimer(.damage, after: delay) }
    }

    private mutating func injectFailure(_ io: inout Effects<Self>) {
      let rates = failureRates
      guard rates.disks > 0 else { return }
      if io.random.below(rates.disks + rates.fire) < rates.fire {
        io.report(DurabilityDecision.burnDown(count: disk.count, piece: settings.piece))
        lose(disk, &io)
        return
      }
      let copy = io.random.integer(below: settings.copies)
      let photo = io.random.integer(below: Durability.photos.count)
      let lostCopy = disk.intersection(KeySet([photo]), copy: copy)
      // The disk may be in another data center, or may have failed already.
      if lostCopy.isEmpty { return }
      io.report(DurabilityDecision.loseDisk(photo: photo, piece: settings.piece))
      lose(lostCopy, &io)
    }

    private mutating func lose(_ copies: CopySet, _ io: inout Effects<Self>) {
      if copies.isEmpty { return }
      disk.subtract(copies)
      losses.append(Loss(time: now, copies: copies))
      scheduleRepair(&io)
    }

    // MARK: Repair

    private func scheduleRepair(_ io: inout Effects<Self>) {
      if let next = losses.first {
        io.setTimer(.repair, after: .microseconds(max(0, next.time + settings.scaledRepairTime - now)))
      }
    }

    /// Rebuilds the copies that are due, and asks the other data centers for the photos that can't be
    /// reconstructed locally.
    private mutating func repair(_ io: inout Effects<Self>) {
      let dueLosses = losses.prefix { $0.time + settings.scaledRepairTime <= now }
      if overdueCopies.isEmpty { lastRepairProgress = now }
      for loss in dueLosses { overdueCopies.formUnion(loss.copies) }
      losses.removeFirst(dueLosses.count)
      rebuildOverdueCopies()
      if !overdueCopies.isEmpty { io.broadcast(.fetch(overdueCopies.allPhotos), to: otherDataCenters) }
      scheduleRepair(&io)
    }

    /// Rebuilds every overdue copy that the local and fetched copies are enough to reconstruct.
    private mutating func rebuildOverdueCopies() {
      guard !overdueCopies.isEmpty else {
        fetchedCopies = nil
        return
      }
      var sources = disk
      if let fetchedCopies { sources.formUnion(fetchedCopies) }
      let rebuiltCopies = overdueCopies.intersection(sources.recoverablePhotos)
      disk.formUnion(rebuiltCopies)
      overdueCopies.subtract(rebuiltCopies)
      if !rebuiltCopies.isEmpty { lastRepairProgress = now }
      // Drop fetched copies that are no longer needed, so that a later repair can't rely on them.
      fetchedCopies = fetchedCopies?.intersection(overdueCopies.allPhotos)
    }

    // MARK: Settings, guarantees and display

    /// Applies new settings, and starts over with a full set of copies if the node or the layout is new.
    mutating func reconfigure(with settings: Durability, isNewNode: Bool = false) {
      self.settings = settings
      self.settings.dataCenterCount = min(settings.dataCenterCount, nodes.count - 1)
      if isUserNode { estimate = Estimate(of: settings, dataCenters: nodes.count - 1) }
      guard isNewNode || !disk.hasSameLayout(as: CopySet(self.settings)) else { return }
      disk = assignedCopies
      overdueCopies = CopySet(self.settings)
      fetchedCopies = nil
      losses = []
      uploadTime = now
    }

    mutating func inheritStatistics(from previous: Site) { uploadTime = previous.uploadTime }

    /// Whether overdue repairs have made no progress for more than a second of run time.
    var isRepairStalled: Bool { !overdueCopies.isEmpty && lastRepairProgress + 1_000_000 < now }

    static let fields: [NodeField<Site>] = [
      NodeField("disks", .int, "on a data center: how many of its disks have their copy") {
        $0.isInUse ? .int($0.disk.count) : .none
      },
      NodeField("missing", .int, "on a data center: how many copies it has to rebuild") {
        $0.isInUse ? .int($0.missingCopyCount) : .none
      },
      NodeField("reads", .int, "on users: how many photos they could read in the last week") {
        $0.readablePhotoCount.map(Value.int) ?? .none
      },
    ]

    var badge: Badge {
      if isUserNode { return Badge(elapsedYearsLabel) }
      return Badge(isInUse ? "" : "OFF")
    }

    private var missingCopyCount: Int { losses.reduce(overdueCopies.count) { $0 + $1.copies.count } }

    /// The elapsed model time, such as `2.5 y`. It's empty once it no longer fits in a badge.
    private var elapsedYearsLabel: String {
      let tenths = (now * 10 + Durability.year / 2) / Durability.year
      if tenths < 100 { return "\(fixedPointText(tenths, places: 1)) y" }
      return tenths < 10_000 ? "\(tenths / 10) y" : ""
    }
  }

  /// A set of photo copies, either on a data center's disks or in a message.
  struct CopySet: Sendable, Inspectable {
    /// The layout that the photos were stored with. Copies with different layouts can't be combined.
    private let copiesPerPhoto: Int
    private let minFragments: Int
    private let dataCenterCount: Int
    /// For each copy number, the photos whose copy is in this set.
    private var photosByCopy: [KeySet]

    /// Creates the set of copies that belongs in one data center.
    ///
    /// Each photo's copies are placed round-robin, starting one data center later than the previous photo's.
    ///
    /// - Parameters:
    ///   - settings: The layout to use.
    ///   - dataCenter: The data center's number, starting at 1, or nil for an empty set.
    init(_ settings: Durability, of dataCenter: Int? = nil) {
      copiesPerPhoto = settings.copies
      minFragments = settings.minFragments
      dataCenterCount = settings.dataCenterCount
      photosByCopy = (0..<settings.copies).map { copy in
        guard let dataCenter else { return KeySet() }
        let allPhotos = 0..<Durability.photos.count
        return KeySet(allPhotos.filter { ($0 + copy) % settings.dataCenterCount == dataCenter - 1 })
      }
    }

    func hasSameLayout(as other: CopySet) -> Bool {
      (copiesPerPhoto, minFragments, dataCenterCount) == (
        other.copiesPerPhoto, other.minFragments, other.dataCenterCount
      )
    }

    var count: Int { photosByCopy.reduce(0) { $0 + $1.count } }
    var isEmpty: Bool { photosByCopy.allSatisfy(\.isEmpty) }
    /// The photos that can be reconstructed from these copies.
    var recoverablePhotos: KeySet { KeySet.inAtLeast(minFragments, of: photosByCopy) }
    /// The photos that have at least one copy in this set.
    var allPhotos: KeySet { KeySet.inAtLeast(1, of: photosByCopy) }

    /// Returns how many of a photo's copies are in this set.
    func copyCount(of photo: Int) -> Int { photosByCopy.count { $0.contains(photo) } }

    /// Returns `.` if the photo has all its copies, `x` if it's lost, and otherwise the number remaining.
    func symbol(of photo: Int) -> String {
      let remaining = copyCount(of: photo)
      if remaining < minFragments { return "x" }
      return remaining == copiesPerPhoto ? "." : "\(remaining)"
    }

    mutating func formUnion(_ other: CopySet) {
      guard hasSameLayout(as: other) else { return }
      for copy in photosByCopy.indices { photosByCopy[copy].formUnion(other.photosByCopy[copy]) }
    }

    mutating func subtract(_ other: CopySet) {
      for copy in photosByCopy.indices { photosByCopy[copy].subtract(other.photosByCopy[copy]) }
    }

    /// Returns the copies of the selected photos, optionally restricted to one copy number.
    func intersection(_ selection: KeySet, copy: Int? = nil) -> CopySet {
      var result = self
      for index in photosByCopy.indices {
        let isIncluded = copy == nil || copy == index
        result.photosByCopy[index] = isIncluded ? photosByCopy[index].intersection(selection) : KeySet()
      }
      return result
    }

    var fields: [Field] { [Field(name: "count", value: .int(count))] }
  }
}
