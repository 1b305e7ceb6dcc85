import Documents
import Engine
import Sessions

/// The candidate's choices. One that hasn't been made has its initial option, so `Design()` is the starting
/// design, and a design carries over to the curveball.
package struct Design: Hashable, Sendable {
  private(set) var options: [String: String] = [:]

  package init() {}

  /// Reads lines such as `shards: 4`, as changes to another design.
  ///
  /// - Throws: A `Diagnostic` for the first line that isn't one of the round's choices and options.
  package init(lines: [String], for round: Round, from base: Design = Design(), firstLine: Int = 1)
    throws(Diagnostic)
  {
    self = base
    let choices = round.choices
    for (offset, line) in lines.enumerated() where !line.isBlankOrComment {
      let parts = removingComment(from: plainSpelling(of: line)).split(separator: ":", maxSplits: 1).map {
        $0.split(whereSeparator: \.isBlank).joined(separator: " ")
      }
      guard parts.count == 2, let id = choices.map(\.id).spelling(of: parts[0]),
        let choice = choices.first(where: { $0.id == id })
      else {
        throw Diagnostic(
          line: firstLine + offset, column: 1,
          "expected `choice: option`, where the choice is \(alternatives(choices.map(\.id)))")
      }
      guard
        let option = choice.options.spelling(of: parts[1]) ?? choice.options.spelling(of: parts[1].plainName)
      else {
        throw Diagnostic(
          line: firstLine + offset, column: 1, "\(choice.id) can be \(alternatives(choice.options))")
      }
      self[choice] = option
    }
  }

  /// The chosen option. Assigning anything but one of the choice's options restores the initial one.
  package subscript(choice: DesignChoice) -> String {
    get { options[choice.id].flatMap { choice.options.contains($0) ? $0 : nil } ?? choice.initial }
    set {
      options[choice.id] = newValue != choice.initial && choice.options.contains(newValue) ? newValue : nil
    }
  }

  /// Moves to a later or earlier option, stopping at the ends of the list.
  package mutating func step(_ choice: DesignChoice, by distance: Int) {
    let index = (choice.options.firstIndex(of: self[choice]) ?? 0) + distance
    self[choice] = choice.options[min(max(index, 0), choice.options.count - 1)]
  }

  /// One line for each choice that differs from the starting design.
  package func lines(for round: Round) -> [String] {
    round.choices.filter { self[$0] != $0.initial }.map { "\($0.id): \(self[$0])" }
  }
}

/// One decision in a design.
package struct DesignChoice: Equatable, Sendable {
  /// The name in a design's text form, such as `web europe`.
  package let id: String
  /// A heading that adjacent choices share, or nil if the choice is about one operation.
  package let group: String?
  package let label: String
  package let options: [String]
  package let initial: String
  /// What the choice does, in a sentence or two.
  package let meaning: String
  /// Such as `$300 each`, or empty if the choice is free.
  package let price: String

  /// A name that makes sense without the group's.
  package var title: String { (Region(rawValue: label) == nil ? label : id).capitalizedFirst }

  fileprivate init(
    _ id: String, _ group: String?, _ label: String, _ options: [some CustomStringConvertible],
    initial: String? = nil, price: String = "", _ meaning: String
  ) {
    self.id = id
    self.group = group
    self.label = label
    self.options = options.map(\.description)
    self.initial = initial ?? self.options[0]
    self.meaning = meaning
    self.price = price
  }
}

/// What the parts can do, per second, and what they cost, in dollars a month.
package enum Hardware {
  package static let webRate = 10_000.0
  package static let cacheRate = 100_000.0
  package static let cacheRows = 500_000.0
  /// In reads.
  package static let databaseRate = 10_000.0
  /// How many reads a write is worth on a primary. On a replica, it's worth one.
  package static let writeCost = 4.0
  /// Updates of any one row, if commits stay within a region.
  package static let rowRate = 500.0
  /// In copies of a post.
  package static let workerRate = 2_000.0

  static let webPrice = 300
  static let cachePrice = 400
  static let databasePrice = 1_000
  static let terabytePrice = 100
  static let queuePrice = 500
  static let workerPrice = 200
  static let limiterPrice = 400
}

extension Round {
  /// Everything that the candidate can decide, in display order.
  package var choices: [DesignChoice] {
    decisions + serverChoices + databaseChoices + writeChoices + readChoices
  }

  /// The choices that make this problem different from the others.
  package var decisions: [DesignChoice] { endpoints.flatMap(decisions(for:)) }

  private func decisions(for endpoint: Endpoint) -> [DesignChoice] {
    func choice(_ id: String, _ label: String, _ options: [String], initial: String? = nil, _ meaning: String)
      -> DesignChoice
    {
      DesignChoice("\(id) \(endpoint.name)", nil, label, options, initial: initial, meaning)
    }
    return switch endpoint.kind {
    case .read, .write: []
    case .create:
      [
        choice(
          "codes", "Codes", Blueprint.Codes.allCases.map(\.rawValue),
          "A code is a hash of the link, or a number from a shared counter. Checked-hash tries again if "
            + "the code is taken. Ranges reserves a million numbers at a time.")
      ]
    case .post:
      [
        choice(
          "delivery", "Delivery", Blueprint.Delivery.allCases.map(\.rawValue),
          "Pull reads everyone you follow. Push has workers copy a post to each follower. "
            + "Hybrid pulls only celebrities, in one more read.")
      ]
    case .claim:
      [
        choice(
          "hold", "Hold a seat for", ["none", "1m", "5m", "10m", "15m", "forever"],
          "How long a seat is kept for a buyer who's paying. In a test, each minute takes a second."
        ),
        choice(
          "consistency", "After payment", ["atomic", "trust-hold"], initial: "trust-hold",
          "Atomic sells a seat if nobody else has it, or else refunds. Trust-hold just marks it sold."),
      ]
    case .transfer:
      [
        choice(
          "transfer", "Transfers", Blueprint.Transfer.allCases.map(\.rawValue),
          "Debit and then credit; use two-phase commit (three writes); "
            + "or save the credit with the debit, and deliver it from that outbox."),
        choice(
          "merchant", "Big merchants", Blueprint.Merchant.allCases.map(\.rawValue), initial: "one-row",
          "An update locks its row until it commits. "
            + "Split a balance into subaccounts, add an outbox's credits 500 at a time, or do neither."),
      ]
    }
  }

  private var serverChoices: [DesignChoice] {
    let web = regions.map { region in
      DesignChoice(
        "web \(region.rawValue)", "Web servers", region.rawValue, Array(0...16),
        initial: region == regions[0] ? "1" : "0", price: "\(dollarText(Hardware.webPrice)) each",
        "Each handles \(quantityText(Hardware.webRate)) requests a second. Users go to the nearest region.")
    }
    let caches = regions.map { region in
      DesignChoice(
        "cache \(region.rawValue)", "Caches", region.rawValue, Array(0...4),
        price: "\(dollarText(Hardware.cachePrice)) each",
        "Each holds \(quantityText(Hardware.cacheRows)) results and serves "
          + "\(quantityText(Hardware.cacheRate)) a second, in its own region.")
    }
    let lifetime = DesignChoice(
      "ttl", "Caches", "TTL", ["1s", "3s", "10s", "30s", "300s"], initial: "10s",
      "How long a result is cached. A write invalidates it only in the writer's region.")
    return web + caches + [lifetime]
  }

  private var databaseChoices: [DesignChoice] {
    let shards = DesignChoice(
      "shards", "Database", "shards", Array(1...16),
      price: "\(dollarText(Hardware.databasePrice)) each",
      "A database server handles \(quantityText(Hardware.databaseRate)) reads or "
        + "\(quantityText(Hardware.databaseRate / Hardware.writeCost)) writes a second.")
    let keys = datasets.filter { $0.keys.count > 1 }.map { dataset in
      DesignChoice(
        "key \(dataset.name)", "Database", "shard \(dataset.name) by", dataset.keys.map(\.name),
        "A lookup by another column asks every shard. Rows with the same value share a shard.")
    }
    let home = DesignChoice(
      "primary", "Database", "primaries in", regions.map(\.rawValue),
      "Every write goes to this region.")
    let replicas = regions.map { region in
      DesignChoice(
        "replicas \(region.rawValue)", "Replicas", region.rawValue, Array(0...2),
        price: "\(dollarText(Hardware.databasePrice)) per shard, plus storage",
        "Extra copies of every shard. They can serve reads, and take over from a primary.")
    }
    return [shards] + keys + [home] + replicas + [
      DesignChoice(
        "replication", "Replicas", "replication", ["async", "sync"],
        "Async acknowledges at once and copies 200 ms later. Sync waits for a majority, or both of a pair."),
      DesignChoice(
        "failover", "Replicas", "failover", ["off", "on"],
        "Promotes the freshest replica after a second of silence. "
          + "With sync, that takes a majority, or the survivor of a pair."),
    ]
  }

  private var writeChoices: [DesignChoice] {
    let workers = DesignChoice(
      "workers", "Writes", "queue workers", Array(0...16),
      price: "\(dollarText(Hardware.workerPrice)) each, plus \(dollarText(Hardware.queuePrice))",
      "Each writes up to \(quantityText(Hardware.workerRate)) copies of posts a second to the database. "
        + "A backlog has them all running flat out.")
    let limit = DesignChoice(
      "limit", "Writes", "rate limit", ["off", "1000/s", "2000/s", "4000/s", "8000/s", "16000/s"],
      price: dollarText(Hardware.limiterPrice), "Beyond this many writes, new users go to a waiting room.")
    let idempotency = DesignChoice(
      "idempotency", "Writes", "idempotency keys", ["off", "on"],
      "The database recognizes a retry of a write that it has already applied.")
    return (endpoints.contains { $0.kind == .post } ? [workers] : [])
      + (endpoints.contains(where: \.mayWait) ? [limit] : []) + [idempotency]
  }

  private var readChoices: [DesignChoice] {
    endpoints.filter { $0.kind == .read }.flatMap { endpoint in
      func choice(_ kind: String, _ options: [String], _ meaning: String) -> DesignChoice {
        DesignChoice(
          "\(kind) \(endpoint.name)", nil, "\(endpoint.name.capitalizedFirst) \(kind)", options, meaning)
      }
      let path = choice(
        "path", ["primary", "cache", "replica"],
        "Read from the primary, from a cache in front of the nearest copy, or from that copy itself.")
      let consistency = choice(
        "consistency", ["eventual", "read-your-writes"],
        "With read-your-writes, users get their own recent writes from the primary.")
      return endpoints.contains { $0.readBack == endpoint.name } ? [path, consistency] : [path]
    }
  }
}
