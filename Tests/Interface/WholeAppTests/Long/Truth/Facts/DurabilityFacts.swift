import Engine
import Foundation

@testable import Systems

// Checks that the diagram of durability tells the truth.
//
// Each `Fact` has a pattern of words to look for on screen, ignoring punctuation. Its closure compares what
// the diagram `said` (the values of placeholders like `{n}`) with the `evidence` of what really happened.
// The `scripts` drive the model into the states where the rarer statements appear.
//
// The model stores each photo as `storedCount` fragments, and any `neededCount` of them can rebuild it. If
// that's 1, the fragments are whole copies. Node 0 is the users, and every other node is a data center.

private let users = NodeID(0)
private let photoCount = 160
private let photoMegabytes = 6.0
private let roundingTolerance = 0.01

/// The `photos` table has a character for each photo: one of these, or the number of fragments left.
private enum PhotoSymbol {
  static let intact: Character = "."
  static let lost: Character = "x"
}

extension Durability: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of 160 photos lost") { said, evidence in evidence.isLostCount(said.count) },
      Fact("{n} photo|photos is|are gone for good") { said, evidence in evidence.isLostCount(said.count) },
      Fact("no photo is lost") { _, evidence in evidence.isLostCount(0) },
      // Three nines means that a photo has a 99.9% chance of surviving a year. `.lasting` marks a statement
      // that stays true during an outage.
      Fact("{n} nines of durability on paper", .lasting) { said, evidence in
        let nines = said.numbers[0]
        guard evidence.global("nines") == .number(nines) else { return false }
        let yearsPerFire = evidence.global("fire").int ?? 0
        guard evidence.global("datacenters") == .int(1), yearsPerFire != 0 else { return true }
        // With one data center, a fire destroys everything. So a fire every 1,000 years allows only 3 nines.
        let toleranceInNines = 0.3
        return nines <= log10(Double(yearsPerFire)) + toleranceInNines
      },
      Fact("each had one copy") { _, evidence in evidence.global("copies") == .int(1) },
      Fact("every disk was in the same data center") { _, evidence in
        evidence.global("datacenters") == .int(1)
      },
      Fact("disks failed faster than they were rebuilt") { _, evidence in
        // Without a spare fragment, no repair would have been fast enough.
        evidence.storedCount > evidence.neededCount && evidence.doFailuresExplainLosses
      },
      Fact("each had no fragment to spare") { _, evidence in evidence.storedCount == evidence.neededCount },
      Fact("users read {n} photo|photos last week") { said, evidence in
        // A simulated week takes 230 ms, so this covers the last full week and the current one.
        let twoWeeks = Duration.milliseconds(500)
        // If the users were frozen until just now, their last week began long ago, so search the whole run.
        let hasJustResumed = evidence.now - evidence.world.node(users).since < twoWeeks
        let replies = evidence.trace(.receive, inLast: hasJustResumed ? nil : twoWeeks).filter {
          $0.node == users
        }
        let copiesReceived = replies.compactMap { $0.payload?.parts.first?.value.int }.reduce(0, +)
        return evidence.running.contains(users) && said.count <= copiesReceived
      },
    ] + fragmentFacts
  }

  private static var fragmentFacts: [Fact] {
    [
      Fact("stored as {n} whole copy|copies") { said, evidence in
        said.count == evidence.storedCount && evidence.neededCount == 1
      },
      Fact("one {n} MB photo, stored as {n} fragment|fragments of {n} MB") { said, evidence in
        let photoSize = said.numbers[0]
        let fragmentCount = said.counts[1]
        let fragmentSize = said.numbers[2]
        let rebuiltSize = fragmentSize * Double(evidence.neededCount)
        return fragmentCount == evidence.storedCount && abs(rebuiltSize - photoSize) < roundingTolerance
      },
      Fact("any {n} can rebuild it") { said, evidence in
        said.count == evidence.neededCount && evidence.neededCount < evidence.storedCount
      },
      Fact("it takes {n} to rebuild it", equals: { $0.neededCount }),
      Fact("this design: {n} MB") { said, evidence in
        let claimedOverhead = said.numbers[0] / photoMegabytes
        let overhead = Double(evidence.storedCount) / Double(evidence.neededCount)
        return abs(claimedOverhead - overhead) < roundingTolerance
      },
      Fact("in {node} is in use") { said, evidence in
        evidence.areConnected(users, said.node) && evidence.diskCount(in: said.node) > 0
      },
      Fact("in {node} is a spare") { said, evidence in evidence.areConnected(users, said.node) },
      Fact("in {node} is unreachable") { said, evidence in !evidence.areConnected(users, said.node) },
      Fact("in {node} is destroyed") { said, evidence in
        evidence.condition(of: said.node) == .down
          || evidence.photoSymbols.contains { $0 != PhotoSymbol.intact }
      },
      Fact("photo {n} is lost: {n} copy|copies|fragment|fragments left, and it needs {n}") { said, evidence in
        let photo = said.counts[0]
        let left = said.counts[1]
        let needed = said.counts[2]
        return evidence.symbol(ofPhoto: photo) == PhotoSymbol.lost && left < needed
          && needed == evidence.neededCount
      },
      Fact("photo {n} is safe, but out of reach: {n} of the {n} needed") { said, evidence in
        let photo = said.counts[0]
        let reachable = said.counts[1]
        let needed = said.counts[2]
        return evidence.couldReach(reachable, ofPhoto: photo) && reachable < needed
          && needed == evidence.neededCount
      },
      Fact("photo {n} can be read|rebuilt, with {n} to spare") { said, evidence in
        let photo = said.counts[0]
        let spare = said.counts[1]
        return evidence.couldReach(evidence.neededCount + spare, ofPhoto: photo)
      },
    ]
  }

  static var scripts: [[String]] {
    // `afr` is the disks' annual failure rate, and `repair` is how long a rebuild takes.
    let erasureCoded = ["set copies 7", "set min_fragments 4"]
    return [
      ["set afr 1000", "set repair 365d", "wait 5s"], ["wait 1s", "crash north", "set copies 2", "wait 1s"],
      erasureCoded + [
        "set repair 30d", "crash north wipe", "wait 500ms", "restart north", "wait 500ms", "wait 1s",
      ],
      erasureCoded + [
        "cut users-east", "wait 500ms", "crash south", "wait 500ms", "crash north wipe", "wait 500ms",
      ],
      ["set copies 2", "set min_fragments 2", "set afr 1000", "wait 500ms"],
      erasureCoded + ["set datacenters 1", "set afr 1000", "set repair 365d", "wait 500ms", "wait 2s"],
    ]
  }
}

extension Evidence {
  fileprivate var storedCount: Int { global("copies").int ?? 0 }
  fileprivate var neededCount: Int { global("min_fragments").int ?? 0 }

  fileprivate var photoSymbols: [Character] { rows("photos").flatMap { $0["copies"]?.unquotedText ?? "" } }

  fileprivate func diskCount(in dataCenter: NodeID) -> Int { field("disks", of: dataCenter).int ?? 0 }

  /// Photos are numbered from 1.
  fileprivate func symbol(ofPhoto photo: Int) -> Character? { photoSymbols[ifPresent: photo - 1] }

  private var dataCenters: [NodeID] { nodes.filter { $0 != users } }

  /// Returns each fragment's data center. They're dealt out in turn, and each photo starts one further along.
  private func fragmentDataCenters(ofPhoto photo: Int) -> [NodeID] {
    let inUse = dataCenters.prefix(global("datacenters").int ?? 1)
    return (0..<storedCount).map { fragment in inUse[(photo - 1 + fragment) % inUse.count] }
  }

  /// Returns whether the users might be able to reach exactly `count` of a surviving photo's fragments. The
  /// table says how many fragments are left but not which, so there's a range of possible answers.
  fileprivate func couldReach(_ count: Int, ofPhoto photo: Int) -> Bool {
    guard let symbol = symbol(ofPhoto: photo), symbol != PhotoSymbol.lost else { return false }
    let surviving = symbol.wholeNumberValue ?? storedCount
    let locations = fragmentDataCenters(ofPhoto: photo)
    let maxReachable = locations.count { areConnected(users, $0) }
    // A wiped data center has no surviving fragments to cut off. If 5 survive, and at most 2 of them are cut
    // off, then at least 3 are reachable.
    let maxCutOff = locations.count { !areConnected(users, $0) && world.node($0).crash != .wipe }
    return count >= surviving - maxCutOff && count <= min(surviving, maxReachable)
  }

  /// Whether each lost photo has had more of its fragments destroyed than it could spare.
  fileprivate var doFailuresExplainLosses: Bool {
    let notes = trace(.note).map { (node: $0.node, words: $0.noteWords) }
    let destroyed = emptiedDataCenters + notes.filter { $0.words.first == "burns" }.compactMap(\.node)
    let failedPhotos = notes.filter { $0.words.first == "loses" }.compactMap { note in
      note.words.last.flatMap { Int($0) }
    }
    return zip(1..., photoSymbols).filter { $1 == PhotoSymbol.lost }.allSatisfy { photo, _ in
      let diskFailures = failedPhotos.count { $0 == photo }
      let siteFailures = fragmentDataCenters(ofPhoto: photo).count { destroyed.contains($0) }
      return diskFailures + siteFailures > storedCount - neededCount
    }
  }

  /// The data centers that lost data in a crash, or were down when the photos were stored in a new layout.
  private var emptiedDataCenters: [NodeID] {
    var down: Set<NodeID> = []
    var emptied: [NodeID] = []
    for command in trace(.command).compactMap(\.command) {
      switch command {
      case .fault(.crash(let node, let kind)):
        down.insert(node)
        if kind != .plain { emptied.append(node) }
      case .fault(.restart(let node)): down.remove(node)
      case .set("copies", _), .set("min_fragments", _), .set("datacenters", _): emptied += down
      default: break
      }
    }
    return emptied
  }

  /// Checks a number of lost photos against the `lost` metric, and that the rest have enough fragments.
  fileprivate func isLostCount(_ count: Int) -> Bool {
    guard global("lost") == .int(count) else { return false }
    let fragmentsNeeded = (photoCount - count) * neededCount
    let saved = dataCenters.compactMap { world.disk(of: $0).first?.value.int }.reduce(0, +)
    // After a change of layout, a node only saves its new fragments when it handles its next event.
    let inMemory = liveNodes.map(diskCount).reduce(0, +)
    return fragmentsNeeded <= max(saved, inMemory)
  }
}
