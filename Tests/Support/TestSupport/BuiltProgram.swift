import Platform

/// The package's executables, which the build puts next to the running tests.
package enum BuiltProgram {
  package static func path(_ name: String) -> String { buildDirectory.appending(name).string }
}
