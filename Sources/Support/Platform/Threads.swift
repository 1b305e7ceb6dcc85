import CPlatform

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Runs `body` on a new thread with a 16 MB stack, or on this thread if the system can't start another.
///
/// Foundation's `Thread` would do, but it isn't part of FoundationEssentials.
package func detachThread(_ body: @escaping @Sendable () -> Void) {
  let entryPoint: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = { context in
    if let context { Unmanaged<ThreadContext>.fromOpaque(context).takeRetainedValue().body() }
    return nil
  }
  let context = Unmanaged.passRetained(ThreadContext(body: body)).toOpaque()
  if !platform_detach_thread(entryPoint, context) { _ = entryPoint(context) }
}

/// Blocks the calling thread for `duration`, or until a signal is caught.
package func sleepThread(for duration: Duration) {
  let (seconds, attoseconds) = duration.components
  var time = timespec(tv_sec: Int(seconds), tv_nsec: Int(attoseconds / 1_000_000_000))
  nanosleep(&time, nil)
}

/// Carries a closure through the C pointer that a new thread receives.
private final class ThreadContext: Sendable {
  let body: @Sendable () -> Void

  init(body: @escaping @Sendable () -> Void) { self.body = body }
}
