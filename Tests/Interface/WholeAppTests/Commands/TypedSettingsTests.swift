import Testing

@testable import App

/// A config file, as people type it.
@Suite struct TypedSettingsTests {
  @Test(arguments: [
    ("glyphs “ascii”", "glyphs ascii"), (":set Theme light", "theme light"), ("mouse = false", "mouse off"),
    ("motion No", "motion off"), ("speed 0.25", "speed 1/4"),
  ])
  func `a typed line means what the clean one does`(typed: String, clean: String) {
    let (settings, problems) = Settings.parse(typed)
    #expect(problems == [] && settings == Settings.parse(clean).settings && settings != Settings())
  }

  @Test(arguments: ["speed 0.3", "mouse maybe", "set"])
  func `a line that means nothing changes nothing`(line: String) {
    let (settings, problems) = Settings.parse(line)
    #expect(problems.count == 1 && settings == Settings())
  }
}
