// Nearly every file that draws also measures text.
@_exported import TextLayout
