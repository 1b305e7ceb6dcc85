extension Command {
  /// A command without its arguments. The raw value is the keyword that starts its text form.
  public enum Kind: String, CaseIterable, Sendable {
    case crash, restart, freeze, thaw, slow
    case partition, isolate, cut, restore, clog, heal, link
    case drop, duplicate, hold, release, deliver, corrupt
    case clock, fire
    case request = "op"
    case set

    /// The kinds that end a fault.
    public static let repairs: [Kind] = [.restart, .thaw, .release, .restore, .heal]

    public var isRepair: Bool { Self.repairs.contains(self) }
  }

  public var kind: Kind {
    switch self {
    case .fault(let fault): fault.kind
    case .call: .request
    case .set: .set
    }
  }

  /// The keyword that starts the command's text form, such as `crash`. To decide something, use `kind`.
  public var name: String { kind.rawValue }
}

extension Fault {
  public var kind: Command.Kind {
    switch self {
    case .crash: .crash
    case .restart: .restart
    case .freeze: .freeze
    case .thaw: .thaw
    case .slow: .slow
    case .partition: .partition
    case .isolate: .isolate
    case .cut: .cut
    case .restore: .restore
    case .clog: .clog
    case .heal: .heal
    case .link: .link
    case .drop: .drop
    case .duplicate: .duplicate
    case .hold: .hold
    case .release: .release
    case .deliver: .deliver
    case .corrupt: .corrupt
    case .clock: .clock
    case .fire: .fire
    }
  }
}
