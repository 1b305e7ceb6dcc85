// The engine's errors are diagnostics, and nearly every file that reads a run also puts it into words.
@_exported import Text
