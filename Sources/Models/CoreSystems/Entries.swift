import Engine

// These are created here, so that the compiler specializes the engine for each of them.
extension SystemEntry {
  package static let raft: SystemEntry = SystemEntry(Raft.self)
  package static let raftReconfig: SystemEntry = SystemEntry(RaftReconfig.self)
  package static let kafka: SystemEntry = SystemEntry(Kafka.self)
  package static let dynamo: SystemEntry = SystemEntry(Dynamo.self)
  package static let gfs: SystemEntry = SystemEntry(GFS.self)
}
