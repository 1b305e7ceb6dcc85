import Dispatch

/// Calls `transform` for each index in `0..<count` on all cores, and returns the results in index order.
package func concurrentMap<Result: Sendable>(_ count: Int, _ transform: @Sendable (Int) -> Result) -> [Result]
{
  var results = [Result?](repeating: nil, count: count)
  results.withUnsafeMutableBufferPointer { buffer in
    // This is safe because each iteration writes to a different element.
    nonisolated(unsafe) let slots = buffer
    DispatchQueue.concurrentPerform(iterations: count) { slots[$0] = transform($0) }
  }
  return results.compactMap { $0 }
}
