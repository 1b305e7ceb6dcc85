import Engine

/// What the master, a worker or the file system has decided, and how that's worded.
enum MapReduceDecision: Reportable {
  typealias TaskID = MapReduce.TaskID

  // The master
  case declareDead(NodeID, silence: Duration)
  /// Gives up on the work of everyone that it has just declared dead.
  case writeOff([NodeID], silence: Duration, mapOutputs: Int)
  case takeBack(NodeID)
  case rebuildSchedule

  // A worker
  case discardMapOutput
  case finishBackup(TaskID)

  // The file system
  case commitAgain(TaskID, MapReduce.OutputMode)

  var note: Note? {
    guard case .declareDead(let worker, let silence) = self else { return nil }
    return "declares \(worker) dead: no heartbeat for \(silence)"
  }

  var telling: Telling? {
    switch self {
    case .declareDead: nil
    case .writeOff(let workers, let silence, mapOutputs: 0):
      Telling("declared \(Note(workers)) dead, after at least \(silence) of silence")
    case .writeOff(let workers, let silence, let count):
      Telling(
        """
        declared \(Note(workers)) dead, after at least \(silence) of silence, and wrote off \
        \(counted(count, "map output")) stored there
        """)
    case .takeBack(let worker):
      Telling(
        "heard from \(worker) again, and took back its map output",
        repeated: "got {} reports from workers that it had given up on, and took back their map output")
    case .rebuildSchedule:
      Telling("had lost its schedule, so it waited for the workers' reports before assigning any task")
    case .discardMapOutput:
      Telling("came back without any of the map output from before the crash", isDetail: true)
    case .finishBackup(let task):
      Telling("finished the backup copy of \(task)", repeated: "finished {} backup copies", isDetail: true)
    case .commitAgain(let task, .append):
      Telling(
        "got the output of \(task) again, and added it to the earlier output",
        repeated: "got a reduce task's output again {} times, and added it to the earlier output")
    case .commitAgain(let task, .rename):
      Telling(
        "got the output of \(task) again, and let it replace the earlier output",
        repeated: "got a reduce task's output again {} times, and let it replace the earlier output",
        isDetail: true)
    }
  }
}
