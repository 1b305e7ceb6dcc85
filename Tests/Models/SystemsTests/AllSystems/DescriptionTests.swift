import Engine
import Systems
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
}
