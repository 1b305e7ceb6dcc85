import Documents
import Engine
import Lessons

/// The alerts and incidents that come with a library of lessons.
package struct IncidentLibrary: Sendable {
  package private(set) var alerts: [Alert] = []
  /// What's wrong with the files that couldn't be loaded.
  package private(set) var problems: [String] = []
  /// The path of each incident, by its id. The course comes first, so a user's file can't replace its own.
  private var paths: [String: String] = [:]
  private let systems: Catalog

  /// - Parameter drafts: Files that an author is working on, which take precedence over the library's.
  package init(library: LessonLibrary, drafts: [String] = []) {
    systems = library.systems
    func documents(_ suffix: String) -> [String] {
      drafts.filter { $0.hasSuffix(suffix) } + library.documents(withSuffix: suffix)
    }
    /// Returns false if a draft has the id, and throws if another file does.
    func claim(_ id: String, for path: String, in owners: inout [String: String]) throws(LessonFileError)
      -> Bool
    {
      if let owner = owners[id] {
        guard drafts.contains(owner) else { throw .duplicate(id, at: path, of: owner) }
        return false
      }
      owners[id] = path
      return true
    }
    var alertPaths: [String: String] = [:]
    for path in documents(DocumentKind.alert.suffix) {
      do {
        let alert = try Self.alert(at: path, systems: library.systems)
        if try claim(alert.id, for: path, in: &alertPaths) { alerts.append(alert) }
      } catch { problems += error.lines }
    }
    for path in documents(DocumentKind.incident.suffix) {
      do {
        let ids = try Self.read(path, Incident.ids)
        let ownAlert = ids.alert == nil ? try load(path, of: nil, seed: 0).alert : nil
        guard try claim(ids.incident, for: path, in: &paths), let ownAlert else { continue }
        if try claim(ownAlert.id, for: path, in: &alertPaths) { alerts.append(ownAlert) }
      } catch { problems += error.lines }
    }
    // `check` and `prove` report on drafts themselves.
    if drafts.isEmpty { removeBroken(among: library.ownDocuments, alertPaths: alertPaths) }
  }

  /// Reports and leaves out the incidents in `files` that can't be opened, and the alerts that lack a cause.
  private mutating func removeBroken(among files: [String], alertPaths: [String: String]) {
    for (id, path) in paths.sorted(by: { $0.key < $1.key }) where files.contains(path) {
      do {
        _ = try load(path, of: nil, seed: 0)
      } catch {
        problems += error.lines
        paths[id] = nil
      }
    }
    for alert in alerts {
      guard let path = alertPaths[alert.id], files.contains(path),
        let cause = alert.causes.first(where: { paths[$0] == nil })
      else { continue }
      let message = "the incident \(quotedForMessage(cause)) is missing or broken; fix it, or remove it here"
      problems += LessonFileError.invalidField("causes", at: path, message).lines
      alerts.removeAll { $0.id == alert.id }
    }
  }

  package func alert(_ id: String) -> Alert? { alerts.first { $0.id == id } }

  package static func alert(at path: String, systems: Catalog) throws(LessonFileError) -> Alert {
    try read(path) { (text) throws(Diagnostic) in try Alert(parsing: text, systems: systems) }
  }

  /// Returns the incident for a seed. The subject is an alert's id, or the path of an alert or an incident.
  ///
  /// A `causeKey` from an earlier attempt takes precedence over the seed's choice of cause.
  package func incident(subject: String, seed: UInt64, causeKey: String? = nil) throws(IncidentError)
    -> Incident
  {
    let kind = DocumentKind(path: subject)
    if kind == .incident { return try incident(at: subject, of: nil, seed: seed) }
    var alert = alert(subject)
    if kind == .alert {
      do { alert = try Self.alert(at: subject, systems: systems) } catch { throw IncidentError(error) }
    }
    guard let alert else { throw IncidentError(description: message(forUnknownAlert: subject)) }
    guard let causeKey else { return try incident(id: alert.cause(seed: seed), of: alert, seed: seed) }
    guard let cause = alert.causes.first(where: { Alert.key(ofCause: $0, seed: seed) == causeKey }) else {
      throw IncidentError(description: "the alert \(quotedForMessage(alert.id)) no longer has this incident")
    }
    return try incident(id: cause, of: alert, seed: seed)
  }

  /// Returns the incident that a record is about, from its own documents if it has any.
  package func incident(in record: DrillRecord) throws(IncidentError) -> Incident {
    guard let text = record.documents.first else {
      return try incident(subject: record.subject, seed: record.seed, causeKey: record.causeKey)
    }
    do throws(Diagnostic) {
      let alert = record.documents.count > 1 ? try Alert(parsing: record.documents[1], systems: systems) : nil
      return try Incident(
        parsing: text, at: record.subject, alert: alert, systems: systems, seed: record.seed)
    } catch { throw IncidentError(description: "its copy of the incident can't be read: \(error.message)") }
  }

  /// Returns a particular incident, whichever one the seed would have picked.
  ///
  /// - Parameter alert: An alert that lists it as a cause, or nil for the one that the incident names.
  package func incident(id: String, of alert: Alert? = nil, seed: UInt64) throws(IncidentError) -> Incident {
    guard let path = paths[id] else {
      throw IncidentError(
        description: "no \(DocumentKind.incident.suffix) file has the id \(quotedForMessage(id))")
    }
    return try incident(at: path, of: alert, seed: seed)
  }

  private func incident(at path: String, of alert: Alert?, seed: UInt64) throws(IncidentError) -> Incident {
    do { return try load(path, of: alert, seed: seed) } catch { throw IncidentError(error) }
  }

  private func load(_ path: String, of chosen: Alert?, seed: UInt64) throws(LessonFileError) -> Incident {
    let id = try Self.read(path, Incident.ids).alert
    if let id, chosen?.id != id, alert(id) == nil {
      throw .invalidField("alert", at: path, message(forUnknownAlert: id))
    }
    let shared = id.flatMap { chosen ?? alert($0) }
    return try Self.read(path) { (text) throws(Diagnostic) in
      try Incident(parsing: text, at: path, alert: shared, systems: systems, seed: seed)
    }
  }

  private func message(forUnknownAlert id: String) -> String {
    let advice = alerts.isEmpty ? "add one" : "choose \(alternatives(alerts.map(\.id)))"
    return "the alert \(quotedForMessage(id)) is missing or broken; check its file, or \(advice)"
  }

  private static func read<Content>(_ path: String, _ parse: (String) throws(Diagnostic) -> Content)
    throws(LessonFileError) -> Content
  {
    let text = try LessonLibrary.text(at: path)
    do {
      return try parse(text)
    } catch {
      var problem = error
      // The shop has too many settings and metrics for a message to list.
      if error.cause == .unknownSettingOrName {
        problem.message += " (`netsplit inspect shop` lists the choices)"
      }
      throw .invalidLesson(path, [problem])
    }
  }
}

/// Why an incident couldn't be loaded.
package struct IncidentError: Error, Equatable, Sendable, CustomStringConvertible {
  package let description: String
}

extension IncidentError {
  fileprivate init(_ error: LessonFileError) { self.init(description: error.lines.joined(separator: "\n")) }
}

extension Alert {
  /// Returns what a saved attempt calls a cause. It differs for each seed, so that it gives nothing away.
  package static func key(ofCause id: String, seed: UInt64) -> String {
    String(Digest(lines: [id, "\(seed)"]).value, radix: 16)
  }

  /// Returns the id of the incident that a seed picks.
  package func cause(seed: UInt64) -> String {
    var random = Random(seed: seed, stream: "cause of \(id)")
    return random.element(of: causes)
  }

  /// Returns the next seed that picks another cause, or just the next seed if there's only one cause.
  package func seed(after seed: UInt64) -> UInt64 {
    (1...100).lazy.map { seed &+ $0 }.first { cause(seed: $0) != cause(seed: seed) } ?? seed &+ 1
  }
}
