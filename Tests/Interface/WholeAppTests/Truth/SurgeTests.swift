import Engine
import Figures
import Testing

@testable import App

/// Checks that the shop's rates don't wait for the end of the second to show a surge.
@Suite struct SurgeTests {
  @Test(arguments: [0, 2]) func `a surge shows in its first second`(_ earlierRate: Int) throws {
    var play = try PlayScreen.free("shop")
    for line in ["set rate \(earlierRate)", "seek 4990ms", "set rate 200", "seek 5900ms"] {
      _ = play.run(line: line)
    }
    let diagram = try #require(play.world.declaredDiagram(picture: PictureChoice("cache-contents")))
    let text = diagram.sentences(in: play.world).joined(separator: "\n")
    let rates = text.matches(of: #/(?:lb|web)\d\D+(\d+) req/s/#).compactMap { Int($0.1) }
    #expect(rates.count == 4 && rates.allSatisfy { $0 >= 10 }, "\(text)")
    #expect(text.matches(of: #/\d+% of/#).count == 2, "\(text)")
  }
}
