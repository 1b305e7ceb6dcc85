/// The releases of netsplit, which saved files name.
package enum Release {
  /// This program's version.
  package static let current = "2.0.0"
  /// The release that made any file that doesn't name one.
  package static let first = "1.0.0"
}
