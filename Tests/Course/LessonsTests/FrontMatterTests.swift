import Documents
import Testing

@testable import Lessons

@Suite struct FrontMatterTests {
  private func header(_ lines: String) -> DocumentHeader? {
    let source = DocumentSource("---\nid: toy\nchapter: 1\nminutes: 5\n\(lines)\n---\n## one · One\n")
    var frontMatter = FrontMatter(source.frontMatter)
    return frontMatter.header()
  }

  @Test(arguments: [
    ("C# at 10:00 # a remark", "C# at 10:00"), (#""Say \"no\" # twice""#, #"Say "no" # twice"#),
    ("'It''s # 1'", "It's # 1"), ("It's\n  long # a remark", "It's long"),
  ]) func `a title can be quoted, have a comment, or continue on a second line`(
    _ text: String, _ title: String
  ) {
    #expect(header("title: \(text)")?.title == title)
  }

  @Test(arguments: [
    #" [Little's law, "a, b"]"#, " [\n  Little's law,\n  'a, b',\n  ]", "\n- Little's law\n# none\n- a, b",
    "\n  - \"Little's law\"\n  - a, b",
  ]) func `a list can be in brackets or have one item per line`(_ text: String) {
    #expect(header("concepts:\(text)\ntitle: A toy")?.concepts == ["Little's law", "a, b"])
  }
}
