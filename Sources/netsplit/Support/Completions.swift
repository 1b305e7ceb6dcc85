import App
import ArgumentParser
import Engine
import Labs
import Lessons
import Maelstrom
import ModelChecking
import Platform
import Systems

/// What the shell offers for the arguments that several subcommands share. `Tests/Scripts/completions` checks
/// them.
extension CompletionKind {
  /// The names of the systems. A `.list` would load the catalog whenever a command line is parsed.
  static var system: CompletionKind { .custom { _, _, _ in Catalog.netsplit.names } }

  /// The names of the systems that `netsplit model-check` supports.
  static var searchable: CompletionKind { .custom { _, _, _ in Catalog.netsplit.searchableNames } }

  /// The names of the workloads that the learner's nodes can serve.
  static var workload: CompletionKind { .list(Workload.allCases.map(\.rawValue)) }

  /// What `netsplit run` accepts: the systems and the scenarios.
  static var runnable: CompletionKind { .custom { _, _, prefix in runnableNames(for: prefix).sorted() } }

  /// What `netsplit play` accepts: the same, and the workloads.
  static var playable: CompletionKind {
    .custom { _, _, prefix in runnableNames(for: prefix).union(Workload.allCases.map(\.rawValue)).sorted() }
  }

  private static func runnableNames(for prefix: String) -> Set<String> {
    let scenarios = LessonLibrary().examples.map(\.id) + files(endingIn: ExampleScenario.suffix, near: prefix)
    return Set(Catalog.netsplit.names + scenarios).filter { shellQuoted($0) == $0 }
  }

  /// Returns the paths of some of the files in the folder that's being typed.
  private static func files(endingIn suffix: String, near prefix: String) -> [String] {
    let folder = String(prefix.reversed().drop { $0 != "/" }.reversed())
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.isEmpty ? "." : folder)) ?? []
    return names.filter { $0.hasSuffix(suffix) }.map { folder + $0 }
  }

  /// The IDs of the available lessons, including the user's own and those in a `--lessons` folder.
  static var lesson: CompletionKind {
    .custom { words, _, _ in
      // Bash expands the words that we return, so an ID from someone else's file must never hold `$(...)`.
      library(namedIn: words).entries.compactMap(\.header?.id).filter(LessonTemplate.isValidID)
    }
  }

  /// The IDs of the available challenges, and the names of their systems.
  static var challenge: CompletionKind {
    .custom { words, _, _ in
      let names = library(namedIn: words).challenges.flatMap { [$0.id, $0.system] }
      return Set(names).filter { shellQuoted($0) == $0 }.sorted()
    }
  }

  /// The IDs of the alerts, or of the briefs.
  static func drill(_ kind: DrillRecord.Kind) -> CompletionKind {
    .custom { words, _, _ in
      let ids = DrillCatalog(library: library(namedIn: words)).ids
      return ids.filter { $0.kind == kind }.map(\.subject).filter { shellQuoted($0) == $0 }
    }
  }

  private static func library(namedIn words: [String]) -> LessonLibrary {
    LessonLibrary(in: .current(folder: words.drop { $0 != "--lessons" }.dropFirst().first))
  }

  /// The IDs of the labs.
  static var lab: CompletionKind { .custom { _, _, _ in Lab.all.map(\.id) } }

  /// What `netsplit export` accepts: the recordings in the folder being typed, the lessons and `runnable`.
  static var exportable: CompletionKind {
    .custom { _, _, prefix in
      let recordings = files(endingIn: ".netsplit", near: prefix)
      let library = LessonLibrary()
      let names = recordings + library.entries.compactMap(\.header?.id) + runnableNames(for: prefix)
      // As above, offer nothing that a shell would expand.
      return Set(names).filter { shellQuoted($0) == $0 }.sorted()
    }
  }

  /// Lessons and challenges.
  static var lessonFile: CompletionKind { .file(extensions: ["md"]) }

  /// What `check` and `prove` accept.
  static var draft: CompletionKind { .file(extensions: ["md", "scenario"]) }

  /// Recorded runs.
  static var recording: CompletionKind { .file(extensions: ["netsplit"]) }
}
