import Engine
import Foundation
import Systems
import TestSupport
import Testing

/// Checks the description of every system in the catalog.
@Suite struct DescriptionTests {
  @Test func `every system lists its sources and what it leaves out`() {
    for entry in Catalog.netsplit.all {
      let description = entry.schema.description
      #expect(!description.sources.isEmpty, "\(description.name)")
      #expect(!description.omissions.isEmpty, "\(description.name)")
    }
  }

  @Test(arguments: Catalog.netsplit.names)
  func `a system names the file that has its handlers`(_ name: String) throws {
    let path = try #require(Catalog.netsplit[name]?.schema.description.algorithmFile)
    let code = try String(contentsOf: projectRoot.appending(path: "Sources/Models/\(path)"), encoding: .utf8)
    // Only a handler, or a function that it calls, gets the means to send a message.
    #expect(code.contains("_ io: inout"), "\(path) has no handler")
  }
}
