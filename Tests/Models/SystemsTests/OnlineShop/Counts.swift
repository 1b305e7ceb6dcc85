import Engine
import Testing

/// Returns a metric's or a field's integer value, and fails the test if it has none.
func integer(_ value: Value?, sourceLocation: SourceLocation = #_sourceLocation) -> Int {
  if case .int(let integer)? = value { return integer }
  Issue.record("\(String(describing: value)) isn't an integer", sourceLocation: sourceLocation)
  return 0
}
