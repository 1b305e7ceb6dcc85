import Platform
import Sessions

/// A view of the machine in which to grade one student, made by bubblewrap.
///
/// It has the system's programs and libraries, read-only, and an empty `/tmp`. It has no network, and no
/// other process is visible from it. The options are those of bwrap(1), version 0.7 or later.
struct Sandbox: Sendable {
  static let maxDiskGigabytes = 1

  /// How to let bubblewrap start on Ubuntu 24.04. Later releases already have this profile.
  static let appArmorAdvice: String = """
    On Ubuntu 24.04, turn on Ubuntu's own AppArmor profile for bubblewrap:
      sudo apt install apparmor-profiles
      sudo cp /usr/share/apparmor/extra-profiles/bwrap-userns-restrict \\
        /etc/apparmor.d/
      sudo apparmor_parser --replace /etc/apparmor.d/bwrap-userns-restrict
    """

  private static let systemPaths: [FilePath] = [
    "/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/nix/store", "/etc/alternatives",
    "/etc/ld.so.cache", "/etc/ld.so.conf", "/etc/ld.so.conf.d", "/etc/ssl/openssl.cnf",
  ]

  /// The start of a command line, to be followed by the command to run inside.
  private(set) var arguments: [String]
  /// The secret folders that had to be covered up, because they're inside one that programs can read.
  private(set) var masks: [FilePath] = []

  /// Fails if bubblewrap isn't installed.
  ///
  /// - Parameters:
  ///   - runtimes: The languages that it needs, wherever they're installed.
  ///   - shared: Absolute paths of anything else that it may read.
  ///   - secret: Absolute paths of the folders that it mustn't see, even if they're inside one that it may.
  init?(runtimes: [Runtime], shared: [FilePath], secret: [FilePath]) {
    guard let bubblewrap = FilePath.program(named: "bwrap", in: ProcessInfo.processInfo.environment) else {
      return nil
    }
    // As process 1, the command takes everything else with it when it ends.
    arguments = [bubblewrap.string, "--as-pid-1", "--die-with-parent", "--new-session", "--cap-drop", "ALL"]
    if CurrentProcess.isRoot {
      // A user namespace would leave us root on the outside, so the command switches users instead.
      arguments += ["--unshare-pid", "--unshare-net", "--unshare-ipc", "--unshare-uts"]
      arguments += ["--cap-add", "CAP_SETUID", "--cap-add", "CAP_SETGID"]
    } else {
      arguments += ["--unshare-all"]
    }
    arguments += ["--proc", "/proc", "--dev", "/dev"]
    addTemporaryFolder("/dev/shm", bytes: 64 << 20)
    addTemporaryFolder("/tmp", bytes: Self.maxDiskGigabytes << 30)

    // A runtime in ~/bin or ~/.local/bin mustn't bring everything around it.
    let installations = runtimes.flatMap { runtime in
      let hasSecret = secret.contains { $0.starts(with: runtime.installation) }
      return hasSecret ? [runtime.executable, runtime.installation.appending("lib")] : [runtime.installation]
    }
    let folders = Self.systemPaths + Self.javaSettings + installations + shared
    share(folders)
    masks = secret.filter { $0.isInside(anyOf: folders) }.outermost
    for path in masks { arguments += ["--tmpfs", path.string] }
    share(Self.ownFiles + folders.filter { $0.isInside(anyOf: masks) })
    for path in masks + ["/dev", "/"] { arguments += ["--remount-ro", path.string] }
    arguments += ["--chdir", "/tmp", "--"]
  }

  private mutating func addTemporaryFolder(_ path: String, bytes: Int) {
    arguments += ["--perms", "1777", "--size", "\(bytes)", "--tmpfs", path]
  }

  private mutating func share(_ paths: [FilePath]) {
    for path in paths where path.metadata != nil {
      // Left to itself, bubblewrap makes folders that only their owner can enter.
      arguments += ["--dir", path.removingLastComponent().string, "--ro-bind", path.string, path.string]
    }
  }

  /// Debian's Java doesn't start without these.
  private static var javaSettings: [FilePath] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "/etc")) ?? []
    return names.filter { $0.hasPrefix("java-") }.sorted().map { FilePath("/etc").appending($0) }
  }

  /// This program and the folders of the libraries that it has loaded, since it runs inside too.
  private static var ownFiles: [FilePath] {
    let maps = String(
      decoding: (try? TextFile.bytes(of: "/proc/self/maps", maxBytes: 1 << 24)) ?? [], as: UTF8.self)
    let paths = maps.split(separator: "\n").filter { $0.contains(#/\.so(\.\d+)*$/#) }
    let folders = paths.map { FilePath(String($0.drop { $0 != "/" })).removingLastComponent() }
    return folders.filter { !$0.isInside(anyOf: systemPaths) }.uniqued()
      + [CurrentProcess.executable].compactMap { $0 }
  }
}

extension FilePath {
  fileprivate func isInside(anyOf folders: [FilePath]) -> Bool {
    folders.contains { self != $0 && starts(with: $0) }
  }
}

extension [FilePath] {
  fileprivate var outermost: [FilePath] { filter { !$0.isInside(anyOf: self) } }
}
