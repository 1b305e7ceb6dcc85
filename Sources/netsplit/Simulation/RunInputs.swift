import ArgumentParser
import Console
import Engine
import Sessions

/// Parses `name=value` as the command `set name value`.
func readSetting(_ setting: String, _ text: CommandText) throws -> Command {
  guard let equals = setting.firstIndex(of: "="), equals != setting.startIndex else {
    throw ExitStatus.usage.error(
      "--set \(quotedForMessage(setting)): expected name=value, such as rule=majority")
  }
  let name = setting[..<equals]
  let value = setting[setting.index(after: equals)...]
  do {
    return try text.parse("set \(name) \(value)")
  } catch { throw ExitStatus.usage.error("--set \(quotedForMessage(setting)): \(error.message)") }
}

/// Parses the value of `--until`, where a run ends.
func readEnd(_ text: String) throws -> Position {
  do {
    return try Position(parsing: text)
  } catch { throw ExitStatus.usage.error("--until \(quotedForMessage(text)): \(error.message)") }
}

/// The same for a run with a fault plan, which ends at a time and not at an event.
func readPlanEnd(_ text: String) throws -> Instant {
  let position = try readEnd(text)
  guard position.events == nil else {
    throw ExitStatus.usage.error("--until \(quotedForMessage(text)): a fault plan ends at a time such as 60s")
  }
  return position.instant
}

/// Parses kinds of fault such as `crash,partition`. The result has each kind once.
func readKinds(_ text: String) throws -> [FaultKind] {
  let names = FaultKind.allCases.map(\.rawValue)
  let chosen = try text.split(separator: ",", omittingEmptySubsequences: false).map { word in
    guard let kind = FaultKind(rawValue: String(word)) else {
      throw ExitStatus.usage.error(
        "--kinds \(quotedForMessage(text)): unknown fault kind \(quotedForMessage(word))"
          + "\(didYouMean(String(word), among: names)) (kinds: \(names.joined(separator: ", ")))")
    }
    return kind
  }
  return FaultKind.allCases.filter(chosen.contains)
}

/// Reads the file of `--script`.
func readScript(_ path: String, _ text: CommandText) throws -> Script {
  let file = try open(path)
  do {
    return try ScriptText.read(file.lines, text: text)
  } catch { throw ExitStatus.badInput.error(at: located(path, error)) }
}

/// Draws the fault plan of `--faults`, as `netsplit chaos` does, also where `--until` says nothing.
func readPlan(
  _ number: UInt64, _ entry: SystemEntry, until: String?, kinds: String?, _ settings: [Command]
) throws -> (Chaos, FaultPlan) {
  let chaos = Chaos(
    entry, until: try until.map(readPlanEnd), settings: settings, kinds: try kinds.map { try readKinds($0) })
  do {
    return (chaos, try chaos.plan(number))
  } catch { throw ExitStatus.usage.error("--until \(chaos.length): \(error)") }
}

/// Quotes a word for the shell, if it needs quotes.
func shellWord(_ text: String) -> String {
  let isBare =
    !text.isEmpty
    && text.utf8.allSatisfy { byte in
      switch byte {
      case 0x30...0x39, 0x41...0x5A, 0x61...0x7A: true
      default: "_-=.,%+:/@".utf8.contains(byte)
      }
    }
  return isBare ? text : "'" + text.replacing("'", with: "'\\''") + "'"
}
