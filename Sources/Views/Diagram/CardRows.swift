import Engine

/// The fields that a cluster's cards show. Every card uses the same order, so that their rows line up.
struct CardRows {
  private(set) var names: [String] = []

  /// The fields that the lesson asks for, including any that a card shows elsewhere, such as in its header.
  let requestedNames: [String]

  /// Chooses the fields. It skips any that a card already shows elsewhere: as the epoch label, the one-line
  /// list summary or the role badge.
  ///
  /// - Parameters:
  ///   - scene: The cluster.
  ///   - requestedNames: The fields to show. If empty, every field that has a value on some node is shown.
  init(_ scene: Scene, _ requestedNames: [String]) {
    self.requestedNames = requestedNames
    // There are only a few names, so arrays are faster than sets.
    var nonEmptyNames: [String] = []
    var redundantNames = [scene.epochField, scene.stripField].compactMap(\.self)
    func insert(_ name: String, in names: inout [String]) {
      if !names.contains(name) { names.append(name) }
    }
    for node in scene.nodes {
      guard let inspection = node.inspection else { continue }
      let badge = inspection.badge.uppercased()
      for field in inspection.fields {
        if requestedNames.isEmpty { insert(field.name, in: &names) }
        if !field.isEmpty { insert(field.name, in: &nonEmptyNames) }
        if case .text(let text) = field.value, !badge.isEmpty, text.uppercased().hasPrefix(badge) {
          insert(field.name, in: &redundantNames)
        }
      }
    }
    if !requestedNames.isEmpty { names = requestedNames }
    names.removeAll { redundantNames.contains($0) || (requestedNames.isEmpty && !nonEmptyNames.contains($0)) }
  }
}

extension Field {
  /// Whether the field has no value or is an empty list.
  var isEmpty: Bool { value == .none || value == .list([]) }
}
