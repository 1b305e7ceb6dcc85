/// A per-user directory where netsplit stores its files.
///
/// Source: XDG Base Directory Specification, version 0.8 (2021).
package struct XDGDirectory: Equatable, Sendable {
  /// The environment variable that overrides the parent directory.
  package let variable: String
  /// The default parent directory, relative to the home directory.
  package let defaultParent: String

  package static let state = XDGDirectory(variable: "XDG_STATE_HOME", defaultParent: ".local/state")
  package static let configuration = XDGDirectory(variable: "XDG_CONFIG_HOME", defaultParent: ".config")
  package static let data = XDGDirectory(variable: "XDG_DATA_HOME", defaultParent: ".local/share")

  /// Returns the directory's path, or nil if neither `variable` nor `HOME` is set to an absolute path.
  package func path(in environment: [String: String]) -> String? {
    if let parent = environment[variable], parent.hasPrefix("/") {
      return (parent.hasSuffix("/") ? parent : parent + "/") + "netsplit"
    }
    guard let home = environment["HOME"], home.hasPrefix("/") else { return nil }
    return (home.hasSuffix("/") ? home : home + "/") + "\(defaultParent)/netsplit"
  }
}
