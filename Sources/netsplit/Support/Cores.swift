import Dispatch

/// Computes the results for `0..<count` side by side on all cores, and returns them in this order.
func onAllCores<Result: Sendable>(_ count: Int, _ result: @Sendable (Int) -> Result) -> [Result] {
  var results = [Result?](repeating: nil, count: count)
  results.withUnsafeMutableBufferPointer { buffer in
    // Each iteration writes its own element only.
    nonisolated(unsafe) let slots = buffer
    DispatchQueue.concurrentPerform(iterations: count) { slots[$0] = result($0) }
  }
  return results.compactMap { $0 }
}
