/// A per-user directory where netsplit stores its files.
///
/// Source: XDG Base Directory Specification, version 0.8 (2021).
package struct PersonalFolder: Equatable, Sendable {
  /// The environment variable that overrides the parent directory.
  package let variable: String
  /// The default parent directory, relative to the home directory.
  package let usual: String

  package static let state = PersonalFolder(variable: "XDG_STATE_HOME", usual: ".local/state")
  package static let configuration = PersonalFolder(variable: "XDG_CONFIG_HOME", usual: ".config")
  package static let data = PersonalFolder(variable: "XDG_DATA_HOME", usual: ".local/share")

  /// Returns the directory's path, or nil if neither `variable` nor `HOME` is set to an absolute path.
  package func path(in environment: [String: String]) -> String? {
    if let parent = environment[variable], parent.hasPrefix("/") {
      return (parent.hasSuffix("/") ? parent : parent + "/") + "netsplit"
    }
    guard let home = environment["HOME"], home.hasPrefix("/") else { return nil }
    return (home.hasSuffix("/") ? home : home + "/") + "\(usual)/netsplit"
  }
}
