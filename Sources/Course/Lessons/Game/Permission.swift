import Conditions
import Engine

/// One word of an `allow:` line.
package enum Permission: Hashable, Sendable {
  case command(Command.Kind)
  case view(ViewCommandName)
  /// A crash may also erase the disk.
  case wipe

  static let all: [Permission] =
    Command.Kind.allCases.map(command) + ViewCommandName.allCases.filter { $0 != .set }.map(view) + [.wipe]

  init?(name: String) {
    let name = name.replacing("-", with: "_")
    guard let permission = Self.all.first(where: { $0.name == name }) else { return nil }
    self = permission
  }

  /// The word as lessons spell it.
  var name: String {
    switch self {
    case .command(let kind): kind.rawValue
    case .view(let command): command.name
    case .wipe: "wipe"
    }
  }
}
