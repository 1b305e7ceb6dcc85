import PackagePlugin

/// A build plugin that embeds the lessons in the executable, by generating a Swift file from their text
/// whenever they change.
///
/// The target contains a symbolic link to the lessons folder, so the build also notices when lessons are
/// added or removed.
@main
struct EmbedLessons: BuildToolPlugin {
  /// Markdown, the manual's pictures, examples and the labs' starters. The Swift starters end in `.txt`, or
  /// SwiftPM would compile them.
  private static let extensions = ["md", "svg", "scenario", "go", "js", "py", "txt"]

  func createBuildCommands(context: PluginContext, target: Target) async throws -> [Command] {
    guard let target = target.sourceModule else { return [] }
    let lessonFiles = target.sourceFiles.map(\.url).filter { Self.extensions.contains($0.pathExtension) }
      .sorted { $0.path() < $1.path() }
    let folder = target.directoryURL.appending(path: "lessons")
    let output = context.pluginWorkDirectoryURL.appending(path: "AllTexts.swift")
    return [
      .buildCommand(
        displayName: "Embedding \(lessonFiles.count) lesson texts",
        executable: try context.tool(named: "lesson-embedder").url,
        arguments: [output.path(percentEncoded: false), folder.path(percentEncoded: false)]
          + lessonFiles.map { $0.path(percentEncoded: false) },
        inputFiles: lessonFiles, outputFiles: [output])
    ]
  }
}
