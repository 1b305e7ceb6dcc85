// `import Platform` also provides swift-system (`FilePath`, `FileDescriptor`, `Errno`) and the essentials of
// Foundation (`FileManager`, `Date`, `JSONEncoder`), so no other module needs a conditional import.

@_exported import SystemPackage

// On Linux, the rest of Foundation would add 40 MB of ICU data. On macOS, it's all one system framework.
#if canImport(Darwin)
  @_exported import Foundation
#else
  @_exported import FoundationEssentials
#endif
