// Nearly every system uses some of the parts in `CoreSystems/Shared`.
@_exported import CoreSystems
