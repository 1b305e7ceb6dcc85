import Dispatch

/// Runs `work` on another thread and returns its result, or nil if it isn't done by the deadline.
///
/// Late work is abandoned, not stopped: it keeps running until it returns or the program exits.
func result<Output: Sendable>(by deadline: DispatchTime, of work: @escaping @Sendable () -> Output) -> Output?
{
  let mailbox = Mailbox<Output>()
  DispatchQueue.global().async { mailbox.send(work()) }
  return mailbox.receive(by: deadline)
}

/// Passes one value between two threads. The semaphore ensures that the write happens before the read.
private final class Mailbox<Content: Sendable>: @unchecked Sendable {
  private var content: Content?
  private let semaphore = DispatchSemaphore(value: 0)

  func send(_ value: Content) {
    content = value
    semaphore.signal()
  }

  func receive(by deadline: DispatchTime) -> Content? {
    semaphore.wait(timeout: deadline) == .success ? content : nil
  }
}
