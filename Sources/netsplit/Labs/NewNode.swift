import ArgumentParser
import Console
import Labs
import Sessions

/// `netsplit new node`, which writes the starter file for a lab.
struct NewNode: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node", abstract: "Create a starter file for a lab, with the protocol already handled.",
    discussion: "The file goes in the current folder and has no dependencies. Existing files are never "
      + "overwritten.")

  @Argument(help: "The lab's id, as listed by `netsplit lab`.", completion: .lab) var lab: String
  @Option(help: "The programming language.") var language = Starter.Language.python

  func run() throws {
    let starter = Starter(for: try find(lab: lab), in: language)
    do {
      try TextFile.create(starter.fileName, starter.text)
    } catch {
      guard case .exists = error else { throw ExitStatus.cannotOpen.error(error.description) }
      throw ExitStatus.cannotOpen.error(
        "\(starter.fileName) already exists. To start over, rename it or use another folder. To test it, "
          + "run:\n  \(starter.testCommand)")
    }
    printLine(
      """
      Created \(starter.fileName). Your part is at the bottom of the file.

      Read the brief:
        netsplit lab \(starter.lab.id)
      Fill in the handlers, and run the stages:
        \(starter.testCommand)
      Watch your nodes on screen, and break them yourself:
        netsplit play \(starter.lab.workload) -- \(starter.runCommand)
      If you get stuck:
        netsplit lab \(starter.lab.id) --hint
      """)
  }
}

extension Starter.Language: ExpressibleByArgument {}
