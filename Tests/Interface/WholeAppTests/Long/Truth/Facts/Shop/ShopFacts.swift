import Engine

@testable import OnlineShop
@testable import Systems

/// The facts about one of the shop's pictures.
///
/// They're checked against everything that the shop says, so their patterns mustn't match another picture's
/// words. The scripts run in free play, with the default nodes.
protocol PictureFacts {
  static var facts: [Fact] { get }
  static var scripts: [[String]] { get }
}

extension PictureFacts {
  static var scripts: [[String]] { [] }
}

extension Shop: Audited {
  private static var pictureFacts: [any PictureFacts.Type] {
    [
      OverviewFacts.self, CachingFacts.self, RateLimitingFacts.self, OrdersFacts.self, QueueFacts.self,
      ReshardingFacts.self, RegionFacts.self, DeployFacts.self, ObservabilityFacts.self,
    ]
  }

  static var facts: [Fact] { pictureFacts.flatMap { $0.facts } }
  static var scripts: [[String]] { pictureFacts.flatMap { $0.scripts } }
}
