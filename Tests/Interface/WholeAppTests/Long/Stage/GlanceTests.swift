import Engine
import Sampling
import Stories
import Systems
import TUI
import Testing

@testable import App
@testable import Stage

/// What every system's free play has to get across at a glance, whether it's healthy, crashed or partitioned.
@Suite(.long) struct GlanceTests {
  @Test(arguments: Sample.of(Catalog.netsplit.names))
  func `words stand apart, numbers aren't doubled, and harm is in the title`(_ name: String) throws {
    for fault in [nil, "crash", "isolate"] {
      var lecture = try Lecture(name)
      lecture.wait(.seconds(3))
      let first = try #require(lecture.play.nodeNumbers.first { $0.value == 1 }).key
      if let fault {
        let target = lecture.play.roster.name(first)
        let isAlone = fault == "isolate" && lecture.play.roster.nodes.count == 1
        _ = lecture.play.run(
          line: isAlone ? "cut \(target)-\(lecture.play.roster.name(NodeID(1)))" : "\(fault) \(target)")
        #expect(lecture.play.lastOutcome?.isFailure != true, "\(fault): \(lecture.play.status)")
        lecture.wait(.seconds(3))
      }
      for size in [Size(80, 24), Size(200, 50)] {
        lecture.play.size = size
        lecture.play.refresh()
        try check(lecture.play, "\(name), \(fault ?? "healthy"), \(size.width)x\(size.height)")
      }
    }
  }

  private func check(_ play: PlayScreen, _ label: Comment) throws {
    let cache = DiagramCache()
    let rows = rows(of: play, cache: cache)
    let area = try #require(cache.stage).rect
    let picture = rows[area.y..<area.maxY].map { String($0.dropFirst(area.x).prefix(area.width)) }
    #expect(picture.flatMap(Self.touchingWords) == [], label)
    #expect(picture.flatMap(Self.doubledNumbers) == [], label)
    let isHarmed = play.context.episodes.last.map { $0.isStillHarmful && $0.hasMoves } ?? false
    #expect(rows[0].contains(" ! ") || !isHarmed, label)
  }

  private func rows(of play: PlayScreen, cache: DiagramCache = DiagramCache()) -> [String] {
    var canvas = Canvas(play.size)
    PlayView(play, theme: Theme(), cache: cache).draw(on: &canvas)
    return (0..<play.size.height).map { y in
      String(String.UnicodeScalarView((0..<play.size.width).map { canvas[Point($0, y)].scalar }))
    }
  }

  /// An upright line may touch a word, and a name's marker is part of it.
  private static func touchingWords(in row: String) -> [String] {
    let after = row.matches(of: /[A-Za-z]{2,}[0-9]*[─━╌╳●◄►◊\u{2801}-\u{28FF}]/)
    let before = row.matches(of: /(?:[─━╌╳●◄\u{2801}-\u{28FF}]|[─━╌][×►])[A-Za-z]{2,}/)
    return (after + before).map { "\($0.output) in \(row)" }
  }

  private static func doubledNumbers(in row: String) -> [String] {
    let keyed = row.matches(of: /(?:^|[╭┏│ ] )([1-9])[ ►:)]([a-zA-Z]+)([1-9])\b/)
    return keyed.filter { $0.1 == $0.3 }.map { String($0.0) }
  }

  @Test func `the checks notice what they're for`() {
    #expect(Self.touchingWords(in: "─×majority: 3 of 5 ─ lamp──").count == 2)
    #expect(Self.doubledNumbers(in: "╭ 2 n2 ─╮ ╭ 3 web2 ─╮") == ["╭ 2 n2"])
  }

  @Test func `the shop stops saying that every request succeeds once its load balancer is down`() throws {
    var lecture = try Lecture("shop")
    lecture.wait(.seconds(3))
    #expect(rows(of: lecture.play).joined().contains("100% of requests succeed"))
    _ = lecture.play.run(line: "crash lb1")
    lecture.wait(.seconds(1))
    #expect(!rows(of: lecture.play).joined().contains("100% of requests succeed"))
  }

  @Test func `the title is calm again once the harm is over`() throws {
    var lecture = try Lecture("token-ring")
    _ = lecture.play.run(line: "crash n1")
    lecture.wait(.seconds(4))
    #expect(rows(of: lecture.play)[0].contains("! Stuck for "))
    _ = lecture.play.run(line: "restart n1")
    lecture.wait(.seconds(4))
    #expect(!rows(of: lecture.play)[0].contains("!"))
  }
}
