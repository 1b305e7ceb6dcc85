import Engine
import Sessions
import Stories
import TextLayout

/// The words in which the screen, plain mode and the command line all report a hunt.
extension Hunt {
  /// The kinds that another one covers, so that naming both in one list would only be noise.
  private static let coveredKinds: [FaultKind: FaultKind] = [
    .swizzle: .cut, .kind: .cut, .reimage: .wipe, .clog: .hold, .delay: .hold, .reorder: .hold,
    .slow: .freeze,
  ]

  /// The question, such as "Raft consensus, with Reads set to local: can it break?"
  package var title: String {
    let world = initialWorld
    let changes = world.parameters.filter { $0.value != world.usualValue(of: $0.name) }.map {
      world.labels.change(ofSetting: $0.name, to: $0.value)
    }
    let settings = changes.isEmpty ? "" : ", with \(listedBriefly(changes))"
    return "\(world.schema.description.title)\(settings): can it break?"
  }

  /// Returns what a row may use, such as "Those, and wiped disks".
  package func label(ofRow index: Int) -> String {
    let kinds = rows[index].kinds
    guard index == 0 else {
      let added = Self.nouns(kinds.filter { !rows[0].kinds.contains($0) })
      return "Those, and " + (added.count == 1 ? added[0] : "the other faults")
    }
    let isAll = kinds == scenario.system.schema.guarantees.survives.filter(scenario.system.schema.models)
    let nouns = Self.nouns(kinds)
    if isAll { return "The faults that it tolerates" }
    return nouns.count <= 2 && !nouns.isEmpty ? listed(nouns).capitalizedFirst : "The faults that you chose"
  }

  /// Returns everything that's known so far, as lines of text.
  package func report(width: Int) -> [String] {
    var blocks = [wrapped(title, width: width)]
    if let obstacle { return blocks[0] + [""] + wrapped(obstacle.explanation, width: width) }
    let cells = rows.indices.map { [label(ofRow: $0), "\(rows[$0].runCount)", rows[$0].result] }
    blocks.append(
      TextTable([["Faults tried", "Runs", "Result"]] + cells, columns: [.left(), .right()]).lines)
    for (index, row) in rows.enumerated() where row.runCount > 0 {
      if rows.count > 1 { blocks.append(["\(label(ofRow: index)):"]) }
      if let steps = row.found?.steps, !steps.isEmpty {
        blocks.append(TextTable(steps.map { ["  " + $0.timeText, $0.text] }, columns: [.right()]).lines)
      }
      blocks.append(remarks(onRow: index).flatMap { wrapped($0, width: width) })
    }
    return Array(blocks.joined(separator: [""]))
  }

  /// The same as sentences, for reading aloud.
  package var paragraphs: [String] {
    if let obstacle { return [title, obstacle.explanation] }
    return [title]
      + rows.enumerated().flatMap { index, row in
        ["\(label(ofRow: index)): \(row.result)."]
          + (row.found?.steps ?? []).map { "At \($0.timeText): \($0.text)." } + remarks(onRow: index)
      }
  }

  /// Returns the paragraphs that go with a row: what its break means, or what finding none does.
  package func remarks(onRow index: Int) -> [String] {
    let row = rows[index]
    if let found = row.found {
      let claim = found.isWithinClaims ? "" : " That took a fault that it doesn't claim to tolerate."
      return ["This breaks its guarantee that \(found.violation.guarantee).\(claim)"]
        + (found.faultCount > 1 && found.isSimplified ? ["That's the fewest faults that we found."] : [])
        + (found.isSimplified
          ? [] : ["This run hasn't been simplified, so some of its moves may not matter."])
        + (found.safeguard.map { ["\($0.title) would have prevented this one."] } ?? [])
    }
    guard row.runCount > 0 else { return [] }
    let (tried, untried) = coverage(ofRow: index)
    let unfinished = row.unfinishedCount == 0 ? "" : ", and \(row.unfinishedCount) were too busy to finish"
    let checked = scenario.system.schema.guarantees.summaries + [Violation.refusalGuarantee]
    return [
      "No break in \(counted(row.runCount, "run"))\(unfinished). Other faults or timings may still find one.",
      "Tried: \(tried.isEmpty ? "no faults" : listed(tried)).",
    ] + (untried.isEmpty ? [] : ["Not tried: \(listed(untried))."])
      + ["Checked: \(checked.joined(separator: "; "))."]
  }

  /// Returns what a row's runs had in them, and what they lacked.
  private func coverage(ofRow index: Int) -> (tried: [String], untried: [String]) {
    let tried = Set(rows[...index].flatMap(\.triedKinds))
    let untried = FaultKind.allCases.filter { kind in
      scenario.system.schema.models(kind) && !tried.contains(kind)
    }
    return (Self.nouns(FaultKind.allCases.filter(tried.contains)), Self.nouns(untried))
  }

  private static func nouns(_ kinds: [FaultKind]) -> [String] {
    kinds.filter { coveredKinds[$0].map(kinds.contains) != true }.map(\.plural)
  }
}

extension Hunt.Row {
  package var result: String {
    switch state {
    case .waiting: "Waiting"
    case .searching: "Searching"
    case .shrinking: "Found one, and simplifying it"
    case .stopped: runCount == 0 ? "Not tried" : "None found before you stopped it"
    case .found(let found): found.headline
    case .noneFound: "None found"
    }
  }
}

extension Hunt.Obstacle {
  package var explanation: String {
    switch self {
    case .noGuarantees: "This system makes no guarantees, so there's nothing to break."
    case .noRequestSucceeds:
      "With these settings, no request succeeds even without faults, so there's nothing to check."
    case .noFaultApplies:
      "No run could have one of those faults, so nothing was checked. Try other faults, or a larger budget."
    case .tooBusy:
      "With these settings, even one run is too long to search. Try less traffic, or fewer nodes."
    }
  }
}

extension FaultKind {
  fileprivate var plural: String {
    switch self {
    case .crash: "crashes"
    case .wipe: "wiped disks"
    case .reimage: "one wiped replica"
    case .unsynced: "unsynced writes"
    case .torn: "torn writes"
    case .freeze: "freezes"
    case .slow: "slow nodes"
    case .partition: "partitions"
    case .cut: "cut links"
    case .kind: "blocked kinds of message"
    case .swizzle: "staggered cuts"
    case .clog: "stalled links"
    case .delay: "slow links"
    case .hold: "late messages"
    case .loss: "lost messages"
    case .duplicate: "duplicates"
    case .reorder: "reordering"
    case .corrupt: "corruption"
    case .clock: "wrong clocks"
    }
  }
}
