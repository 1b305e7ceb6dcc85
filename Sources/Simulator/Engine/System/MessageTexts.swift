/// Describes a run's messages in order. Reflection is slow, so the copies of a broadcast share one text.
struct MessageTexts<S: System> {
  let store: MessageStore<S>
  let abridgesLogs: Bool
  /// The latest message of each kind.
  var latest: [Int: (message: S.Process.Message, text: String)] = [:]

  /// - Parameter index: An index in `Trace.messages`.
  mutating func text(ofMessage index: Int) -> String {
    guard case .message(let message) = store.receivedContent(index) else { return describe(index) }
    let kind: Int = message.kind
    if let previous = latest[kind], Self.haveSameBytes(previous.message, message) { return previous.text }
    let text: String = describe(index)
    latest[kind] = (message, text)
    return text
  }

  private func describe(_ index: Int) -> String {
    store.payload(index, abridgingLogs: abridgesLogs).description
  }

  /// Messages needn't be `Equatable`, but two live values with the same bytes are the same. Equal ones can
  /// differ in their padding, which only costs time.
  private static func haveSameBytes(_ a: S.Process.Message, _ b: S.Process.Message) -> Bool {
    withUnsafeBytes(of: a) { first in withUnsafeBytes(of: b) { first.elementsEqual($0) } }
  }
}
