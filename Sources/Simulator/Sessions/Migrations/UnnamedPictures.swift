/// How recordings from 1.0 to 1.3 said which picture they showed, before pictures had names.
package enum UnnamedPictures {
  /// Returns the picture that a recorded view gives by its place in the menu.
  package static func picture<Picture>(of view: OpenedView, in menu: [Picture]) -> Picture? {
    view.pictureNumber.flatMap { menu.indices.contains($0 - 1) ? menu[$0 - 1] : nil }
  }

  /// Returns whether a recorded scenario's `picture` line means the picture with this title.
  package static func line(_ text: String, names title: String) -> Bool {
    text.lowercased() == title.lowercased()
  }
}
