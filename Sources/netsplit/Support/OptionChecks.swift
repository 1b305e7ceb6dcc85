import ArgumentParser
import Console
import Lessons

/// Rejects options that `mode` would otherwise ignore.
///
/// - Parameter options: the name of each option, and whether the user gave it.
/// - Throws: a usage error that names the first one given.
func reject(_ options: KeyValuePairs<String, Bool>, with mode: String) throws {
  guard let name = options.first(where: \.value)?.key else { return }
  throw ValidationError("\(name) has no effect with \(mode); remove one of them.")
}

/// Checks the value of `--lessons`, if there is one.
func requireFolder(ofLessons path: String?) throws {
  guard let path, !LessonShelf.isFolder(path) else { return }
  throw ExitStatus.cannotOpen.error("--lessons \(path): no such folder")
}
