import App
import ArgumentParser
import Console
import Documents
import Engine
import Lessons
import Platform
import Sessions
import Systems

/// Reads the scenario file or the example that an argument names. Its title defaults to the file's name.
///
/// - Parameter folder: The value of `--lessons`.
/// - Returns: Nil if the argument is a system's name, or is more likely meant as one than as a path.
func find(scenario name: String, in folder: String? = nil, defersSlowRoles: Bool = false) throws
  -> ScenarioFile?
{
  guard Catalog.netsplit[name] == nil else { return nil }
  let path = FilePath(name)
  if path.metadata?.isRegularFile != true {
    try requireFolder(ofLessons: folder)
    let library = LessonLibrary(in: .current(folder: folder))
    let match = name.contains(where: "./".contains) ? nil : NameKind.example.resolve(name, in: library)
    if let example = library.example(name) ?? match.flatMap({ library.example($0.id) }) {
      do {
        return try example.file(systems: .netsplit)
      } catch { throw ExitCode(error.report().rawValue) }
    }
  }
  guard name == "-" || name.contains(where: "./".contains) || path.metadata?.isRegularFile == true else {
    return nil
  }
  let text = try TypedFile.read(name, waitsForWriter: true)
  let firstWords = text.lines.map(\.firstKeyword)
  if RecordingText.headerIndex(in: text.lines) != nil || firstWords.first == "netsplit" {
    throw ExitStatus.usage.error("\(printablePath(name)) is a recording; open it with `netsplit replay`")
  }
  do {
    var file = try ScenarioFile.read(text.text, systems: .netsplit, defersSlowRoles: defersSlowRoles)
    file.title = file.title ?? printablePath(path.stem ?? name)
    return file
  } catch {
    let advice = firstWords.contains("system") ? "" : " (for a script, name its system and use --script)"
    throw ExitStatus.badInput.error(withLocation: locatedMessage(name, error) + advice)
  }
}
