/// The contents of the lessons folder at build time. The `EmbedLessons` plugin generates the `all` property.
package enum LessonTexts {}
