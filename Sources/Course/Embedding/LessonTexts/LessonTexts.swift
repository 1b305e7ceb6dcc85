/// The contents of the lessons folder at build time. The `EmbedLessons` plugin generates the `all` property.
package enum LessonTexts {
  /// Returns the text of the file at a path within the lessons folder, or nil if there is none.
  package static func text(at path: String) -> String? { all.first { $0.path == path }?.text }
}
