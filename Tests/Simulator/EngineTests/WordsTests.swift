import Engine
import Testing
import TextLayout

/// How times, numbers, counts and lists are put into words.
@Suite struct WordsTests {
  // MARK: Times

  @Test func `a duration is rounded toward zero, but never to zero`() {
    let examples: [(Int64, String)] = [
      (0, "0 ms"), (1, "0.001 ms"), (40, "0.04 ms"), (400, "0.4 ms"), (999, "0.999 ms"), (1_000, "1 ms"),
      (1_401, "1.4 ms"), (5_099, "5 ms"), (9_999, "9.9 ms"), (10_000, "10 ms"), (61_907, "61 ms"),
      (999_999, "999 ms"), (1_000_000, "1.0 s"), (1_999_000, "1.9 s"), (99_999_999, "99.9 s"),
      (100_000_000, "100 s"), (599_999_999, "599 s"), (600_000_000, "10 min"), (7_199_999_999, "119 min"),
      (7_200_000_000, "2.0 h"), (-40, "-0.04 ms"), (-4_803, "-4.8 ms"), (-1_500_000, "-1.5 s"),
    ]
    for (microseconds, text) in examples { #expect(abbreviated(Duration.microseconds(microseconds)) == text) }
    for microseconds in [Int64.min, .max] {
      #expect(abbreviated(Duration.microseconds(microseconds)).hasSuffix(" h"))
    }
  }

  @Test func `precise durations keep their milliseconds`() {
    let texts = [61, 2_000, 2_063, 2_100, 100_001].map { preciseText(.milliseconds($0)) }
    #expect(texts == ["61 ms", "2.0 s", "2.063 s", "2.1 s", "100 s"])
  }

  @Test func `an instant has three decimals, and no sign if they are all zero`() {
    let texts = [0, 4_182_999, 50_000, -1_500_000, -999].map { timestampText(Instant(microseconds: $0)) }
    #expect(texts == ["0.000", "4.182", "0.050", "-1.500", "0.000"])
  }

  @Test func `a stopwatch shows hours only after the first`() {
    #expect(stopwatchText(Instant.zero + .milliseconds(4_082)) == "00:04.082")
    #expect(stopwatchText(Instant.zero + .seconds(3_599)) == "59:59.000")
    #expect(stopwatchText(Instant.zero + .seconds(36_000)) == "10:00:00.000")
  }

  @Test func `a link's delay is exact`() {
    #expect(Delay.constant(40).abbreviated == "0.04 ms")
    #expect(Delay.constant(200_000).abbreviated == "200 ms")
  }

  // MARK: Numbers

  @Test func `only everything is 100%, and only nothing is 0%`() {
    let texts = [0, 1, 99, 100, 6_667, 9_996, 10_000].map { Percentage($0, of: 10_000).description }
    #expect(texts == ["0%", "<1%", "<1%", "1%", "66%", "99%", "100%"])
    #expect(Percentage(0, of: 0).description == "0%")
    #expect(
      [0, 0.004, 0.29, 0.9996, 1].map { Percentage(fraction: $0).number } == ["0", "<1", "29", "99", "100"])
  }

  @Test func `a rounded number has two decimals, or more if it would read as zero`() {
    let texts = [0, 12, 2.5, 27.806, -0.05, 0.004, -0.0004].map(roundedText)
    #expect(texts == ["0", "12", "2.5", "27.81", "-0.05", "0.004", "-0.0004"])
  }

  // MARK: Counts and lists

  @Test func `only a count of one is singular`() {
    #expect((0...2).map { counted($0, "stale read") } == ["0 stale reads", "1 stale read", "2 stale reads"])
  }

  @Test func `regular nouns get the right ending`() {
    let plurals = ["entry", "key", "match", "process", "box", "ID"].map { inflected($0, for: 2) }
    #expect(plurals == ["entries", "keys", "matches", "processes", "boxes", "IDs"])
  }

  @Test func `irregular nouns and verbs take an explicit plural`() {
    #expect(counted(2, "echo", plural: "echoes") == "2 echoes")
    #expect((0...2).map { inflected("is", plural: "are", for: $0) } == ["are", "is", "are"])
  }

  @Test func `a list has a conjunction before its last item`() {
    let lists = (0...3).map { Array(["a", "b", "c"].prefix($0)) }
    #expect(lists.map(listed) == ["", "a", "a and b", "a, b and c"])
    #expect(lists.map(alternatives) == ["", "a", "a or b", "a, b or c"])
  }

  @Test func `a brief list says how many items it leaves out`() {
    #expect(listedBriefly((1...6).map(String.init)) == "1, 2, 3, 4, 5 and 6")
    #expect(listedBriefly((1...7).map(String.init)) == "1, 2, 3, 4, 5 and 2 more")
  }

  // MARK: Wrapping

  @Test func `wrapped lines fill the width, including the indent`() {
    #expect(wrapped("one two three", width: 9, indent: 2) == ["  one two", "  three"])
    #expect(wrapped("one two three", width: 8, indent: 2) == ["  one", "  two", "  three"])
    #expect(wrapped("", width: 8) == [""])
  }

  @Test func `long words and code stick out, unless they may be split`() {
    #expect(wrapped("run `a b c d` now", width: 6) == ["run", "`a b c d`", "now"])
    #expect(wrapped("a ```text b `c d`", width: 11) == ["a ```text b", "`c d`"])
    #expect(wrapped("a abcdefgh", width: 4, splitsWords: true) == ["a", "abcd", "efgh"])
  }
}
