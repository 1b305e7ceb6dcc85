import Platform
import App
import ArgumentParser
import Lessons

/// The `--lang` option, which selects the language of the lessons.
struct LanguageOption: ParsableArguments {
  @Option(help: "The lesson language, such as de. Default: your locale's.")
  var lang: String?

  func validate() throws {
    if let lang, Languages(lang) == nil {
      throw ValidationError("--lang \(lang): expected a language such as de or pt-BR.")
    }
  }

  /// Returns the preferred languages. `--lang` overrides the config file, which overrides the locale.
  func languages(_ settings: Settings) -> Languages {
    lang.flatMap { Languages($0) } ?? settings.languages
      ?? Languages(environment: ProcessInfo.processInfo.environment)
  }
}
