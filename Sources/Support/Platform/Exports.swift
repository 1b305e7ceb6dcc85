// `import Platform` also provides swift-system (`FilePath`, `FileDescriptor`, `Errno`) and the few types of
// Foundation that we use, so no other module needs a conditional import.

@_exported import SystemPackage

// On macOS, exporting the whole framework would make names such as `Operation` and `ProgressReporting`
// ambiguous. On Linux, anything beyond the essentials would add 40 MB of ICU data.
// `Tests/Scripts/darwin-names` checks that the two lists match, so that a build on Linux shows that the one
// for macOS is complete.
#if canImport(Darwin)
  @_exported import struct Foundation.Data
  @_exported import struct Foundation.Date
  @_exported import struct Foundation.FileAttributeType
  @_exported import class Foundation.FileManager
  @_exported import class Foundation.JSONDecoder
  @_exported import class Foundation.JSONEncoder
  @_exported import class Foundation.ProcessInfo
  @_exported import struct Foundation.URL
  @_exported import struct Foundation.UUID
#else
  @_exported import struct FoundationEssentials.Data
  @_exported import struct FoundationEssentials.Date
  @_exported import struct FoundationEssentials.FileAttributeType
  @_exported import class FoundationEssentials.FileManager
  @_exported import class FoundationEssentials.JSONDecoder
  @_exported import class FoundationEssentials.JSONEncoder
  @_exported import class FoundationEssentials.ProcessInfo
  @_exported import struct FoundationEssentials.URL
  @_exported import struct FoundationEssentials.UUID
#endif
