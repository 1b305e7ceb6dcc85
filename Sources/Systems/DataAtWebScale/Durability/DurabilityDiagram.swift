import Diagrams
import Engine

extension Durability: Illustrated {
  static func diagram(of run: Simulation<Durability>, topics: [String]) -> Diagram {
    let stored = run.storedCopies
    let remaining = (0..<photos.count).map(stored.copyCount)
    let sites = run.replicas.dropFirst().prefix(run.system.dataCenterCount).map { site in
      self.site(site, remaining: remaining, in: run)
    }
    let lostCount = remaining.count { $0 < run.system.minFragments }
    let years = (run.now.microseconds * 10 + year / 2) / year
    let nines = Int((run.estimate.nines * 10).rounded())
    let headlines = [
      Headline(
        "\(lostCount)", unit: "of \(photos.count)", "photos lost",
        detail: "after \(years / 10).\(years % 10) years",
        state: lostCount > 0 ? .bad : .normal),
      Headline(
        "\(nines / 10).\(nines % 10)", "nines of durability", detail: scheme(run.system),
        state: nines < 50 ? .waiting : .normal),
    ]
    return Diagram(headlines: headlines, StorageSites(of: "photo", reader: usersCard(in: run), sites: sites))
  }

  private static func scheme(_ settings: Durability) -> String {
    if settings.minFragments > 1 { return "\(settings.minFragments)-of-\(settings.copies) code" }
    return settings.copies == 1 ? "1 copy each" : "\(settings.copies) copies each"
  }

  /// - Parameter remaining: How many copies of each photo are left in all the data centers together.
  private static func site(_ site: Replica<Site>, remaining: [Int], in run: Simulation<Durability>)
    -> PlacementGrid.Row
  {
    var settings = run.system
    settings.dataCenterCount = min(settings.dataCenterCount, run.roster.nodes.count - 1)
    let assigned = CopySet(settings, of: site.id.index)
    let disk = site.process?.disk ?? site.disk ?? CopySet(settings)
    let copies = remaining.enumerated().map { photo, total -> StoredCopy? in
      let expected = assigned.copyCount(of: photo)
      if expected == 0 { return nil }
      if total < settings.minFragments { return StoredCopy(.destroyed) }
      if disk.copyCount(of: photo) < expected {
        return StoredCopy(site.process == nil ? .destroyed : .arriving)
      }
      if site.process == nil { return StoredCopy(.unreachable) }
      return StoredCopy(total < settings.copies ? .atRisk : .intact)
    }
    let tag = Caption("data center, \(disk.count) disks", or: "\(disk.count) disks", state: .muted)
    return PlacementGrid.Row(Card(site.id, tag: tag), copies: copies)
  }

  private static func usersCard(in run: Simulation<Durability>) -> Card {
    let users = NodeID(0)
    guard let count = run.latestProcess(at: users)?.readablePhotoCount else {
      return Card(users, [Card.Line("read every photo weekly", or: "", state: .muted)])
    }
    let caption = Caption(
      "can read \(count) of \(photos.count) photos", or: "can read \(count)",
      state: count < photos.count ? .bad : .normal)
    return Card(users, [Card.Line(caption)])
  }
}
