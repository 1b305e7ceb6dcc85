import Engine
import Systems
import Testing

@Suite struct DescriptionTests {
  @Test func everySystemNamesItsSourcesAndWhatItLeavesOut() {
    for entry in Catalog.netsplit.all {
      let description = entry.schema.description
      #expect(!description.sources.isEmpty, "\(description.name)")
      #expect(!description.leftOut.isEmpty, "\(description.name)")
    }
  }
}
