/// One of the things that editors, transfers, crashes and bad disks do to a file, chosen by a seed.
///
/// Consecutive seeds go through every kind, and then repeat them in other places.
package struct Damage: Sendable, CustomStringConvertible {
  package enum Kind: CaseIterable, Sendable {
    case emptied, truncated, flippedBit, zeroedBlock, deletedBytes, strayCharacter, extremeNumber
    case blankLine, deletedLine, repeatedLine, swappedLines, conflictMarker, windowsLineEndings, utf16
  }

  package let seed: UInt64

  package init(seed: UInt64) { self.seed = seed }

  package var kind: Kind { Kind.allCases[Int(seed % UInt64(Kind.allCases.count))] }
  package var description: String { "Damage(seed: \(seed)), \(kind)" }

  /// Returns the damaged contents of a file, which may happen to still be valid.
  package func applied(to original: [UInt8]) -> [UInt8] {
    guard !original.isEmpty else { return original }
    var state = seed
    // Knuth's MMIX generator, since this module doesn't depend on the engine.
    func random(below limit: Int) -> Int {
      for _ in 1...2 { state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407 }
      return Int(state >> 33) % limit
    }
    func pick<Element>(_ elements: [Element]) -> Element { elements[random(below: elements.count)] }

    let newline = UInt8(ascii: "\n")
    let offset = random(below: original.count)
    let block = offset..<min(original.count, offset + 1 + random(below: 40))
    var lines = original.split(separator: newline, omittingEmptySubsequences: false)
    let line = pick(lines)
    var bytes = original
    switch kind {
    case .emptied: bytes = []
    case .truncated: bytes.removeSubrange(offset...)
    case .flippedBit: bytes[offset] ^= 1 << UInt8(random(below: 8))
    case .zeroedBlock: bytes.replaceSubrange(block, with: repeatElement(0, count: block.count))
    case .deletedBytes: bytes.removeSubrange(block)
    case .strayCharacter:
      bytes.insert(contentsOf: pick(["\"", "\\", "{", "]", ",", "x", "é", "\u{1B}[2J"]).utf8, at: offset)
    case .extremeNumber:
      let numbers = original.split { !"0123456789".utf8.contains($0) }
      let extreme = pick(["0", "-1", "99", "\(Int.max)", "\(Int.min)", "\(UInt64.max)", "1e999"])
      bytes.replaceSubrange(numbers.isEmpty ? block : pick(numbers).indices, with: extreme.utf8)
    case .blankLine: bytes.insert(newline, at: pick([line.startIndex, bytes.count]))
    case .deletedLine: bytes.removeSubrange(line.startIndex..<min(bytes.count, line.endIndex + 1))
    case .repeatedLine: bytes.insert(contentsOf: line + [newline], at: line.startIndex)
    case .swappedLines:
      lines.swapAt(random(below: lines.count), random(below: lines.count))
      bytes = Array(lines.joined(separator: [newline]))
    case .conflictMarker: bytes.insert(contentsOf: "<<<<<<< HEAD\n".utf8, at: line.startIndex)
    case .windowsLineEndings: bytes = Array(lines.joined(separator: "\r\n".utf8))
    case .utf16: bytes = [0xFF, 0xFE] + original.flatMap { [$0, 0] }
    }
    return bytes
  }
}
