/// A folder for the user's own files. An environment variable names its parent folder. Without the variable,
/// the parent is at its usual place in the user's home.
///
/// Source: XDG Base Directory Specification, version 0.8 (2021).
package struct PersonalFolder: Equatable, Sendable {
  package let variable: String
  /// The usual parent folder, relative to the user's home.
  package let usual: String

  package static let state = PersonalFolder(variable: "XDG_STATE_HOME", usual: ".local/state")
  package static let configuration = PersonalFolder(variable: "XDG_CONFIG_HOME", usual: ".config")
  package static let data = PersonalFolder(variable: "XDG_DATA_HOME", usual: ".local/share")

  /// Returns the path; nil if the environment has neither the variable nor a home.
  package func path(in environment: [String: String]) -> String? {
    if let named = environment[variable], named.hasPrefix("/") {
      return (named.hasSuffix("/") ? named : named + "/") + "netsplit"
    }
    guard let home = environment["HOME"], home.hasPrefix("/") else { return nil }
    return (home.hasSuffix("/") ? home : home + "/") + "\(usual)/netsplit"
  }
}
