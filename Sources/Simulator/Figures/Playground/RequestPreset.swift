import Engine

/// A request that free play offers, under the same key and label whoever sends it.
///
///     RequestPreset("r", "Read", "read cart")
///     RequestPreset("w", "Write", "write cart {}", values: ["book", "lamp"], suggesting: .fresh)
///
/// The faults and the screen leave the keys b, e, i, j, l, r, t, w and y for requests.
public struct RequestPreset: Sendable {
  /// One form of the request.
  public struct Choice: Equatable, Sendable {
    /// Words that make sense without the menu's title, such as `Write book`.
    public let label: String
    /// The request, as in the `op` command but without a sender. It's split at every space, even in quotes.
    public let request: String
    /// The word that sets this choice apart from the others, if there is one.
    var value: String?

    public var words: [Word] { request.split(separator: " ").map { Word(String($0)) } }

    fileprivate func filled(with value: String) -> Choice {
      Choice(
        label: label.replacing("{}", with: value), request: request.replacing("{}", with: value), value: value
      )
    }
  }

  /// Which choice the menu opens on.
  public enum Suggestion: Sendable {
    case first
    /// The value that has gone unused for longest, so that a write can be told from the ones before it.
    /// The menu also takes a value of the learner's own.
    case fresh
    /// The value that was used last, for a request that reads or removes something.
    case latest
  }

  private enum Choices: Sendable {
    case listed([Choice])
    case forEachNode(Choice)
  }

  /// How many operations a suggestion looks back on.
  private static let lookback = 200

  public let key: Character
  /// The button's label: a word or two.
  public let label: String
  private var choices: Choices
  private var suggestion = Suggestion.first
  private var senderNames: [String] = []

  /// Which word of the request is the value that it writes, if the learner may put any other there.
  public private(set) var ownValueIndex: Int?

  /// Creates a request that its key sends at once.
  public init(_ key: Character, _ label: String, _ request: String) {
    self.init(key, label, choices: [label: request])
  }

  /// Creates a menu of requests, each after its label.
  public init(_ key: Character, _ label: String, choices: KeyValuePairs<String, String>) {
    self.init(key, label, .listed(choices.map { Choice(label: $0.key, request: $0.value) }))
  }

  /// Creates a menu of values, each of which takes the place of `{}` in the request.
  ///
  /// - Parameter choiceLabel: A label with `{}` in it. By default, the value follows the button's label.
  public init(
    _ key: Character, _ label: String, _ request: String, values: [String],
    labeled choiceLabel: String? = nil, suggesting suggestion: Suggestion = .first
  ) {
    let pattern = Choice(label: choiceLabel ?? "\(label) {}", request: request)
    self.init(key, label, .listed(values.map(pattern.filled)))
    self.suggestion = suggestion
    if suggestion == .fresh { ownValueIndex = pattern.words.firstIndex(of: Word("{}")) }
  }

  /// Creates a menu of the nodes other than the sender, whose names take the place of `{}`.
  public init(_ key: Character, _ label: String, forEachNode request: String, labeled choiceLabel: String) {
    self.init(key, label, .forEachNode(Choice(label: choiceLabel, request: request)))
  }

  private init(_ key: Character, _ label: String, _ choices: Choices) {
    self.key = key
    self.label = label
    self.choices = choices
  }

  /// Returns a copy that only these nodes or clients send.
  public func sent(by names: String...) -> RequestPreset { sent(by: names) }

  /// Returns a copy that only the nodes or clients in a list send.
  public func sent(by names: [String]) -> RequestPreset {
    var copy = self
    copy.senderNames = names
    return copy
  }

  func applying(_ renaming: Renaming) -> RequestPreset {
    var copy = self
    copy.senderNames = senderNames.map { renaming.nodes[$0] ?? $0 }
    guard case .listed(let all) = choices else { return copy }
    copy.choices = .listed(
      all.map { choice in
        Choice(
          label: renaming.prose(choice.label), request: renaming.request(choice.request),
          value: choice.value.map { renaming.nodes[$0] ?? $0 })
      })
    return copy
  }

  /// Whether the key opens a menu. It does so even while only one choice applies, to stay predictable.
  public var hasMenu: Bool { if case .listed(let all) = choices { all.count > 1 } else { true } }

  /// Returns who can send the request. A scenario that has none of the named senders gets its usual ones.
  public func senders(in roster: Roster) -> [NodeID] {
    let named = senderNames.compactMap(roster.id(named:))
    return named.isEmpty ? roster.usualSenders : named
  }

  /// Returns the choices that make sense for a sender right now.
  public func choices(for sender: NodeID, in world: any World) -> [Choice] {
    let all = allChoices(among: world.roster.nodes.filter { $0 != world.roster.name(sender) })
    guard let world = world as? any PlayableWorld else { return all }
    return all.filter { world.offers($0.words, from: sender) }
  }

  /// Returns the label of a request, or nil if it isn't one of the choices.
  public func label(of words: [Word], in roster: Roster) -> String? {
    allChoices(among: roster.nodes).first { $0.words == words }?.label
  }

  package func allChoices(among nodes: [String]) -> [Choice] {
    switch choices {
    case .listed(let all): all
    case .forEachNode(let pattern): nodes.map(pattern.filled)
    }
  }

  /// Returns the choice that the menu opens on.
  public func suggestion(for sender: NodeID, in world: any World) -> Choice? {
    let choices = choices(for: sender, in: world)
    if suggestion == .first { return choices.first }
    let recent = (0..<world.operationCount).suffix(Self.lookback).map(world.operation)
    let ranks = choices.map { choice in
      guard let use = recent.last(where: { $0.words.contains { $0.text == choice.value } }) else { return -1 }
      // There's no point in removing the same thing twice.
      let isSpent = suggestion == .latest && use.effect != .read && use.words == choice.words
      return isSpent ? -1 : use.number
    }
    return (suggestion == .fresh ? ranks.min() : ranks.max()).flatMap(ranks.firstIndex).map { choices[$0] }
  }
}

extension Roster {
  /// The clients or, in a system without any, the nodes.
  public var usualSenders: [NodeID] { clients.isEmpty ? ids : ids.filter(isClient) }
}
