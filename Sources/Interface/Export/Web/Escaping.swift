import Engine

extension String {
  /// The string made safe for HTML or XML, either as text or as a quoted attribute value.
  package var escapedForMarkup: String {
    var result = ""
    for scalar in replacingControlCharacters.unicodeScalars {
      switch scalar {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      case "\"": result += "&quot;"
      case "'": result += "&#39;"
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }

  /// The string with U+FFFD in place of anything that XML forbids, that a terminal would act on, or that
  /// overrides the direction of text. Tabs and newlines are kept.
  var replacingControlCharacters: String {
    let scalars = unicodeScalars.map { scalar -> Unicode.Scalar in
      switch scalar.value {
      case 0x09, 0x0A: scalar
      case 0xFFFE, 0xFFFF: "\u{FFFD}"
      default: isForbiddenInText(scalar) ? "\u{FFFD}" : scalar
      }
    }
    return String(UnicodeScalarView(scalars))
  }
}
