#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension Errno {
  /// The error from this thread's most recent failed system call.
  package static var last: Errno { Errno(rawValue: errno) }
}

/// Returns the result of a system call, or throws `errno` if the result is negative.
@discardableResult
func check(_ result: Int32) throws(Errno) -> Int32 {
  guard result >= 0 else { throw .last }
  return result
}
