import Engine
import Figures

/// Compares what a system's diagram says with what really happened.
struct DiagramAudit {
  /// A fact's words as they appear in a sentence.
  private struct Claim: Hashable {
    let factIndex: Int
    let match: WordPattern.Match
  }

  private(set) var findings = Findings()

  private let facts: [Fact]
  /// The indices of the facts, by each of their keywords. Trying every fact on every sentence is too slow.
  private var factsByKeyword: [String: [Int]] = [:]
  private let ownPatterns: [String]
  private var usedPatterns: Set<String> = []
  /// The claims of the sentences seen so far, which depend on the nodes' names.
  private var knownClaims: (roster: Roster?, bySentence: [String: [Claim]]) = (nil, [:])

  /// The latest value of each total in the current run.
  private var totals: [String: Double] = [:]

  /// What the headlines have measured so far in the current run, for each choice of picture and settings.
  private var meanings: [String: [String]] = [:]

  /// How long every node has to be down before all measurements count as stale.
  private static let outageLength = Duration.seconds(10)

  init(_ ownFacts: [Fact]) {
    facts = ownFacts + Fact.universal
    ownPatterns = ownFacts.map(\.wording.pattern)
    for (index, fact) in facts.enumerated() {
      for keyword in fact.wording.keywords { factsByKeyword[keyword, default: []].append(index) }
    }
  }

  /// The patterns of the system's facts that never matched a diagram, and so checked nothing.
  var unusedPatterns: [String] { ownPatterns.filter { !usedPatterns.contains($0) } }

  mutating func startRun() {
    totals = [:]
    meanings = [:]
  }

  /// Checks one moment's diagram for each picture. `steps` says how to get there, for the report.
  mutating func check(_ world: any World, pictures: [PictureChoice?], _ steps: String) {
    let evidence = Evidence(world: world)
    // The diagrams say mostly the same things, and checking a claim can take a pass over the whole trace.
    var checkedSentences: Set<String> = []
    var checkedClaims: Set<Claim> = []
    for picture in pictures {
      guard let diagram = world.declaredDiagram(picture: picture) else { continue }
      let reproduction = picture.map { "\(steps) (picture \($0.text))" } ?? steps
      for headline in diagram.headlines {
        guard let problem = problem(with: headline, evidence) else { continue }
        findings.add(problem, example: "\"\(headline.valueText) \(headline.label)\" after \(reproduction)")
      }
      let meaning = diagram.headlines.map(\.id)
      if let earlier = meanings.updateValue(
        meaning, forKey: "\(picture?.text ?? "") \(world.parameters.map(\.value))"),
        earlier != meaning
      {
        findings.add("The headlines changed from \(earlier) to \(meaning)", example: "after \(reproduction)")
      }
      for link in idleLinks(drawnWithTrafficIn: diagram, evidence) {
        findings.add("Traffic flows on an idle link", example: "\(link) after \(reproduction)")
      }
      for (sentence, headline) in statements(of: diagram, in: world) {
        guard checkedSentences.insert(sentence).inserted else { continue }
        for claim in claims(in: sentence, of: headline, roster: world.roster) {
          guard checkedClaims.insert(claim).inserted else { continue }
          let fact = facts[claim.factIndex]
          usedPatterns.insert(fact.wording.pattern)
          if fact.holds(claim.match, evidence) { continue }
          findings.add("False: \(fact.wording.pattern)", example: "\"\(sentence)\" after \(reproduction)")
        }
      }
    }
  }

  /// Returns the patterns of the facts that would still hold if the diagram wildly overstated a number.
  mutating func credulousPatterns(in world: any World) -> Set<String> {
    guard let diagram = world.declaredDiagram(picture: nil) else { return [] }
    let claims = statements(of: diagram, in: world).flatMap {
      self.claims(in: $0, of: $1, roster: world.roster)
    }
    let credulous = claims.filter { claim in
      claim.match.overstatements.contains { facts[claim.factIndex].holds($0, Evidence(world: world)) }
    }
    return Set(credulous.map { facts[$0.factIndex].wording.pattern })
  }

  /// Returns a diagram's sentences, each with the headline that it comes from, if any.
  private func statements(of diagram: Diagram, in world: any World) -> [(String, Headline?)] {
    let captions = diagram.figures.flatMap { $0.sentences(in: world) }
    return diagram.headlines.map { ($0.sentence, $0) } + captions.map { ($0, nil) }
  }

  private mutating func claims(in sentence: String, of headline: Headline?, roster: Roster) -> [Claim] {
    if roster != knownClaims.roster { knownClaims = (roster, [:]) }
    if let claims = knownClaims.bySentence[sentence] { return claims }
    let words =
      headline.map { WordPattern.words(of: $0) + WordPattern.words(in: $0.detail) }
      ?? WordPattern.words(in: sentence)
    let claims = candidates(for: words).flatMap { index in
      facts[index].wording.matches(in: words, roster: roster).map { Claim(factIndex: index, match: $0) }
    }
    knownClaims.bySentence[sentence] = claims
    return claims
  }

  /// Returns the indices of the facts that could match some of the words, in order.
  private func candidates(for words: [WordPattern.Word]) -> [Int] {
    let keywords = [WordPattern.anyKeyword] + words.map { $0.text.lowercased() }
    return Set(keywords.flatMap { factsByKeyword[$0] ?? [] }).sorted()
  }

  /// Applies the rules that hold for every headline, whatever its fact says.
  private mutating func problem(with headline: Headline, _ evidence: Evidence) -> String? {
    guard let value = headline.value else { return nil }
    let words = WordPattern.words(of: headline)
    let fact = candidates(for: words).map { facts[$0] }.first {
      $0.wording.match(words[...], roster: evidence.world.roster) != nil
    }
    guard let fact else { return "No fact checks this headline: \(headline.label)" }
    let number = value.number
    switch fact.kind {
    case .total:
      let previous = totals.updateValue(number, forKey: fact.wording.pattern) ?? 0
      return number < previous ? "A total went down: \(fact.wording.pattern)" : nil
    case .live:
      let isMeasurement =
        switch value {
        case .rate, .share, .duration, .seconds: true
        case .count, .part, .factor, .decimal: false
        }
      let looksHealthy = isMeasurement && number > 0 && headline.state != .bad
      return looksHealthy && isTotalOutage(evidence) ? "Healthy in an outage: \(fact.wording.pattern)" : nil
    case .lasting: return nil
    }
  }

  /// Returns the names of the links that have a stream of dots, although nothing was sent on them lately.
  private func idleLinks(drawnWithTrafficIn diagram: Diagram, _ evidence: Evidence) -> [String] {
    let links = diagram.figures.flatMap { ($0 as? Flow)?.links ?? [] }.filter { $0.rate > 0 }
    guard !links.isEmpty else { return [] }
    let used = Set(evidence.events(.send, inLast: .seconds(3)).map { [$0.node, $0.peer] })
    let roster = evidence.world.roster
    return links.filter { !used.contains([$0.from, $0.to]) }.map {
      "\(roster.name($0.from))>\(roster.name($0.to))"
    }
  }

  private func isTotalOutage(_ evidence: Evidence) -> Bool {
    evidence.running.isEmpty
      && evidence.nodes.allSatisfy { evidence.now - evidence.world.node($0).since >= Self.outageLength }
  }
}
