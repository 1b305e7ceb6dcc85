import CPlatform

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The running process: its executable, its memory, and the ways it can end.
package enum CurrentProcess {
  /// The absolute path of the executable, with symbolic links resolved.
  package static var executable: FilePath? {
    guard let path = platform_copy_executable_path() else { return nil }
    defer { free(path) }
    return FilePath(platformString: path)
  }

  /// The CPU time used so far, by all threads.
  package static var cpuTime: Duration { Platform.cpuTime(of: getpid()) ?? .zero }

  /// The most memory that has been resident at once, in bytes.
  package static var peakResidentBytes: Int { Int(platform_peak_resident_bytes()) }

  /// Tells the allocator to keep freed memory instead of returning it to the system. Only affects glibc.
  ///
  /// A rewind frees one run and simulates another. By default, that memory would come back one page fault
  /// at a time, which takes longer than executing the events.
  package static func keepFreedMemory() { platform_keep_freed_memory() }

  /// Tunes the allocator for low peak memory. Call it before starting any thread. Only affects glibc.
  ///
  /// Every key press works on a copy of the run, on a new thread. With a heap per thread, and large blocks
  /// kept for reuse, copies of a growing queue leave holes that nothing fits into. One shared heap that
  /// returns blocks over 8 MB halves the peak (from 603 MB to 316 MB for an overloaded shared-pool).
  package static func limitHeapGrowth() { platform_limit_heap_growth() }

  /// Writes out whatever `print` has buffered.
  package static func flushOutput() throws(Errno) { try check(fflush(nil)) }

  /// Exits without flushing buffers or running exit handlers.
  package static func exitImmediately(status: Int32) -> Never { _exit(status) }

  /// Ends the process as if it had never caught `signal`, so the parent can see what stopped it.
  package static func exit(by signal: Signal) -> Never { platform_exit_by_signal(signal.rawValue) }
}

/// The CPU time that a process has used so far, or nil if there's no such process.
func cpuTime(of process: pid_t) -> Duration? {
  let nanoseconds = platform_cpu_nanoseconds(process)
  return nanoseconds < 0 ? nil : .nanoseconds(nanoseconds)
}
