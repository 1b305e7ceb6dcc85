import Engine
import Foundation

@testable import Systems

extension Durability: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} of 160 photos lost") { $1.isLostCount($0.counts[0]) },
      Fact("{n} photo|photos is|are gone for good") { $1.isLostCount($0.counts[0]) },
      Fact("no photo is lost") { $1.isLostCount(0) },
      Fact("{n} nines of annual durability", .lasting) { said, evidence in
        // In one data center, a photo can't be safer than the building.
        let yearsPerFire = evidence.global("datacenters") == .int(1) ? evidence.global("fire").int ?? 0 : 0
        return .number(said.numbers[0]) == evidence.global("nines")
          && (yearsPerFire == 0 || said.numbers[0] <= log10(Double(yearsPerFire)) + 0.3)
      },
      Fact("each had one copy") { $1.global("copies") == .int(1) },
      Fact("every disk was in the same data center") { $1.global("datacenters") == .int(1) },
      Fact("disks failed faster than they were rebuilt") { _, evidence in
        !evidence.trace(.note).isEmpty || evidence.trace(.command).contains { $0.fault != nil }
      },
      Fact("users read {n} photo|photos last week") { said, evidence in
        let users = NodeID(0)
        // A node that has just been thawed finishes the week that it was in.
        let start = evidence.world.node(users).since
        let span = evidence.now - start < .milliseconds(500) ? nil : Duration.milliseconds(500)
        let copies = evidence.trace(.receive, inLast: span).filter { $0.node == users }
          .map { $0.payload?.parts.first?.value.int ?? 0 }
        return evidence.running.contains(users) && said.counts[0] <= copies.reduce(0, +)
      },
    ]
  }

  static var scripts: [[String]] {
    [["set afr 1000", "set repair 365d", "wait 5s"], ["wait 1s", "crash north", "set copies 2", "wait 1s"]]
  }
}

extension Evidence {
  /// Checks a number of lost photos against the `lost` metric, and against the copies that are on the disks.
  fileprivate func isLostCount(_ count: Int) -> Bool {
    let copies = nodes.dropFirst().map { world.disk(of: $0).first?.value.int ?? 0 }.reduce(0, +)
    return global("lost") == .int(count)
      && (160 - count) * (global("min_fragments").int ?? 1) <= max(copies, unsavedCopies)
  }

  /// After a change of layout, the new copies reach a disk only when their node handles its next event.
  private var unsavedCopies: Int {
    liveNodes.map { field("disks", of: $0).int ?? 0 }.reduce(0, +)
  }
}
