/// One of several ways to draw a system, which the learner can switch between in free play.
public struct PictureChoice: Equatable, Sendable {
  public let title: String

  /// The topics with which a lesson asks for the same picture. The one that free play opens with has none.
  public let topics: [String]

  public init(_ title: String, topics: [String] = []) {
    self.title = title
    self.topics = topics
  }
}
