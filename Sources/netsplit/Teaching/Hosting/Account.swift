import Console
import Engine
import Platform
import Sessions

/// A student's login, as Caddy needs it.
struct Account {
  let student: String
  let passwordHash: String

  /// Returns an account for everyone on the roster, and saves a new password for those who have none.
  static func load(for roster: ClassRoster) throws -> [Account] {
    var passwords = try readPairs(roster.folder.passwords)
    for student in roster.students where passwords[student] == nil { passwords[student] = randomPassword() }
    try write(passwords, to: roster.folder.passwords)

    // Each hash takes about a second, which would make every restart slow.
    let cache = roster.folder.server.appending("hashes.csv")
    var entries = ((try? readPairs(cache)) ?? [:]).filter { student, entry in
      passwords[student].map { entry == Self.entry(for: $0, hash: hash(in: entry)) } == true
    }
    let unhashed = roster.students.filter { entries[$0] == nil }
    if !unhashed.isEmpty { printError("Hashing \(counted(unhashed.count, "new password"))...") }
    // Other users can see a process's arguments, but not its environment.
    let caddy = shellQuoted(try HostingProgram.caddy.path().string)
    let command = #"printf '%s\n' "$password" | \#(caddy) hash-password"#
    let newPasswords = unhashed.compactMap { passwords[$0] }
    let results = concurrentMap(unhashed.count) {
      Coprocess.run(command, environment: ["password": newPasswords[$0]], directory: "/")
    }
    for (index, result) in results.enumerated() {
      guard result.isSuccess, let hash = result.output.split(separator: "\n").last else {
        throw ExitStatus.cannotOpen.error("`caddy hash-password` failed: \(result.output)")
      }
      entries[unhashed[index]] = entry(for: newPasswords[index], hash: String(hash))
    }
    try write(entries, to: cache)
    return roster.students.compactMap { student in
      entries[student].map { Account(student: student, passwordHash: hash(in: $0)) }
    }
  }

  /// Returns a hash, after a check that shows whether its password has been edited since. That has only 16
  /// bits, so that it can't identify the password.
  private static func entry(for password: String, hash: String) -> String {
    "\(Digest(lines: [password, hash]).value >> 48) \(hash)"
  }

  private static func hash(in entry: String) -> String { String(entry.drop { $0 != " " }.dropFirst()) }

  /// Returns 79 bits from the system's secure generator, without characters that look alike.
  private static func randomPassword() -> String {
    (0..<4).map { _ in String((0..<4).compactMap { _ in "abcdefghjkmnpqrstuvwxyz23456789".randomElement() }) }
      .joined(separator: "-")
  }

  private static func readPairs(_ file: FilePath) throws -> [String: String] {
    guard file.metadata != nil else { return [:] }
    var pairs: [String: String] = [:]
    for (index, line) in try readTextFile(file.string).lines.enumerated() where !line.isBlankOrComment {
      // A spreadsheet may have saved it again, with quotes or another separator.
      let separator = line.first(where: CSV.separators.contains) ?? ","
      let fields =
        (try? CSV.rows(of: [line], separator: separator))?.first?.cells.filter { !$0.isEmpty } ?? []
      guard fields.count == 2 else {
        throw ExitStatus.badInput.error(
          withLocation: "\(printablePath(file.string)):\(index + 1): expected two fields; delete this line")
      }
      pairs[fields[0].lowercased()] = fields[1]
    }
    return pairs
  }

  private static func write(_ pairs: [String: String], to file: FilePath) throws {
    // `CSV.cell` could add an apostrophe, which would change a password.
    func field(_ text: String) -> String {
      guard text.contains(where: { $0 == "\"" || CSV.separators.contains($0) }) else { return text }
      return "\"" + text.replacing("\"", with: "\"\"") + "\""
    }
    do {
      try file.replaceFile(with: pairs.map { "\(field($0.key)),\(field($0.value))\n" }.sorted().joined())
    } catch { throw ExitStatus.cannotOpen.error("cannot write \(printablePath(file.string)): \(error)") }
  }
}
