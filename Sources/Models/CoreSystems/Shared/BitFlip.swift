import Engine

/// Returns `text` with the lowest bit of one random character flipped, to simulate corruption.
///
/// If the flipped character isn't printable ASCII, it's replaced with `?`. Returns `?` for an empty string.
package func bitFlipped(_ text: String, _ random: inout Random) -> String {
  var characters = Array(text)
  guard !characters.isEmpty else { return "?" }
  let index = random.integer(below: characters.count)
  let printable: ClosedRange<UInt8> = 0x20...0x7E
  if let ascii = characters[index].asciiValue, printable.contains(ascii ^ 1) {
    characters[index] = Character(Unicode.Scalar(ascii ^ 1))
  } else {
    characters[index] = "?"
  }
  return String(characters)
}
