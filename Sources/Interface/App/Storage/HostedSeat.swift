import Export
import Lessons
import Platform
import Sessions

/// What's different for a student on a class's server, who has no shell and shares the disk.
///
/// The sandbox is what protects the server. The limits here come first, so that they can be explained, and
/// they never apply to progress or to the file to hand in.
package struct HostedSeat: Sendable {
  /// How much a folder may hold.
  struct Quota {
    let megabytes: Int
    let fileCount: Int

    static let downloads = Quota(megabytes: 50, fileCount: 200)
    /// For the course, and again for each assignment.
    static let recordings = Quota(megabytes: 20, fileCount: 500)

    func allows(_ sizes: [Int]) -> Bool { sizes.count <= fileCount && sizes.reduce(0, +) <= megabytes << 20 }
  }

  /// The sandbox enforces this on every file.
  package static let maxFileMegabytes = 32
  package static let labNotice = "Labs aren't hosted. They need netsplit on your own computer."

  /// How long to wait for a key before saving and exiting; nil to wait forever.
  package let idleLimit: Duration?
  package let student: String?
  /// The folder that holds the class's folders of assignments and scenarios.
  package let handoutsPath: String
  /// Where the working folder can be downloaded; nil over SSH.
  private let downloadAddress: String?

  /// Fails unless `netsplit host` started this process.
  package init?(environment: [String: String]) {
    guard let address = environment["NETSPLIT_HOSTED"] else { return nil }
    downloadAddress = address.isEmpty ? nil : address
    student = environment["NETSPLIT_STUDENT"]
    handoutsPath = environment["NETSPLIT_HANDOUTS"] ?? "/"
    let seconds = environment["NETSPLIT_IDLE_LIMIT"].flatMap { Int($0) } ?? 0
    idleLimit = seconds > 0 ? .seconds(seconds) : nil
  }

  /// Says how to come back after the program has exited.
  package var returnAdvice: String {
    "\(downloadAddress == nil ? "Connect again" : "Reload this page") to come back."
  }

  /// Says how to get a file in the working folder. There's no period after an address, to keep it clickable.
  func downloadNotice(for path: String) -> String {
    let name = FilePath(path).lastComponent?.string ?? path
    return downloadAddress.map { "Saved \(name). Download it at \($0)" }
      ?? "Saved \(name) on the server. Ask your teacher for a copy."
  }

  /// Returns the name for a new download. It always has its extension, so it can't pass for work to grade.
  func fileName(typed name: String, suffix: String) throws(StoreError) -> String {
    guard name.first?.isLetter == true || name.first?.isNumber == true,
      name.allSatisfy({ $0.isLetter || $0.isNumber || " .-_".contains($0) })
    else { throw StoreError(message: "use a simple name with no folder, such as my-run\(suffix)") }
    return name.hasSuffix(suffix) ? name : name + suffix
  }

  static func refusal(of format: ExportFormat) -> StoreError {
    StoreError(message: "this server can't make \(format.rawValue) files. Use html or svg")
  }

  func requireRoom(for byteCount: Int, in folder: String) throws(StoreError) {
    let quota = Quota.downloads
    guard byteCount <= Self.maxFileMegabytes << 20 else {
      throw StoreError(message: "the file would be over \(Self.maxFileMegabytes) MB. Try a shorter run")
    }
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    let sizes = names.map { Int(FilePath("\(folder)/\($0)").metadata?.size ?? 0) }
    guard quota.allows(sizes + [byteCount]) else {
      throw StoreError(
        message: "your folder is full (\(quota.megabytes) MB or \(quota.fileCount) files). Ask your teacher "
          + "to make room. Your progress is still being saved")
    }
  }

  func requireRoom(forRecordingBeside recordings: [UserFiles.RecordingEntry]) throws(StoreError) {
    let quota = Quota.recordings
    guard quota.allows(recordings.map(\.byteCount) + [0]) else {
      throw StoreError(
        message:
          "your recordings are at their limit of \(quota.fileCount) files or \(quota.megabytes) MB, so "
          + "delete some in the menu's Recordings tab")
    }
  }
}

extension UserFiles {
  /// Says where a hosted student's last run went, if it was of this system. A reload starts a new one.
  package func reloadNotice(forSystem name: String) -> String? {
    guard seat != nil, let last = listRecordings().first, last.subject == name else { return nil }
    return "This is a new run. Any earlier moves are under Recordings in the menu."
  }

  /// A seat has no ffmpeg, and no way to install it.
  var unavailableFormats: [ExportFormat] { seat == nil ? [] : ExportFormat.allCases.filter(\.needsFFmpeg) }

  func exporter(for format: ExportFormat, camera: Camera) throws -> Exporter {
    guard !unavailableFormats.contains(format) else { throw HostedSeat.refusal(of: format) }
    return try Exporter(format, camera: camera, environment: environment)
  }
}

extension Menu.Row {
  /// The same row, without anything that takes a shell.
  var hosted: Self {
    var row = self
    switch item {
    case .system(let name): row.view.subtitle = name
    case .example(let example): row.view.subtitle = example.id
    case .lab:
      row.view.details.insert(HostedSeat.labNotice, at: 0)
      row.view.action = "Not hosted"
    default: break
    }
    return row
  }
}
