import App
import Engine
import Lessons
import Systems

/// Looks up a system by any of its names.
///
/// - Parameter subcommand: What goes in front of a system's name in a suggestion.
/// - Throws: A usage error that suggests what the user may have meant.
func find(system name: String, for subcommand: String) throws -> SystemEntry {
  if let entry = Catalog.netsplit[name] { return entry }
  let library = LessonLibrary()
  guard let match = NameKind.system.resolve(name, in: library) else {
    throw NameKind.system.error(for: name, givenTo: subcommand, in: library)
  }
  return try Catalog.netsplit.entry(named: match.id)
}
