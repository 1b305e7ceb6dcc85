import Engine

extension System {
  /// The nodes and clients of a run that doesn't choose its own.
  package static var defaultRoster: Roster { Roster(nodes: description.nodes, clients: description.clients) }
}

extension Roster {
  /// Returns the client at an index and the node that it uses. Without such a client, `fallback` is both.
  package func sender(_ index: Int, or fallback: String) -> (name: String, node: String) {
    index < clients.count ? (clients[index].name, clients[index].nearestNode) : (fallback, fallback)
  }

  /// Returns the names of the clients that use any of these nodes.
  package func clientNames(near nodes: ArraySlice<String>) -> [String] {
    clients.filter { nodes.contains($0.nearestNode) }.map(\.name)
  }

  /// Returns the command that separates some nodes, with their clients, from the rest.
  package func partition(cuttingOff cutOff: ArraySlice<String>) -> String {
    let sides = [cutOff, nodes.filter { !cutOff.contains($0) }[...]].map { side in
      (Array(side) + clientNames(near: side)).joined(separator: " ")
    }
    return "partition \(sides[0]) | \(sides[1])"
  }
}

/// Spells out a number below ten.
package func inWords(_ number: Int) -> String {
  let words = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
  return words.indices.contains(number) ? words[number] : "\(number)"
}

/// Returns a phrase such as `two replicas`.
package func countedInWords(_ count: Int, _ noun: String) -> String {
  "\(inWords(count)) \(inflected(noun, for: count))"
}
