import Raft
import RaftStorageModel
import Testing

@testable import RaftStorage

/// Checks storage after a crash. The violation is nil if recovery was correct.
private struct CrashTrial {
  /// Runs a history until the power fails in operation `point`, restarts, and compares. Also returns whether the power
  /// failed.
  static func run(seed: UInt64, point: Int?, steps: Int, defect: StorageDefect?, zeroedBytes: Int) -> (
    violation: String?, failed: Bool
  ) {
    do {
      var base = try Member.setUp(DefectiveFiles()).base
      base.powerFailsAt = point.map { base.operations + $0 }
      var member = try Member.start(
        DefectiveFiles(base, defect: defect), RandomSource(seed: seed), zeroedBytes: zeroedBytes)
      do throws(StorageError) {
        for _ in 0..<steps { try member.step() }
      } catch {
        guard member.log.files.base.isOff else { return ("\(error)", false) }
      }
      let off = member.log.files.base
      for (draw, survival) in [MemoryFiles.Survival.none, .all, .drawn, .drawn, .drawn].enumerated() {
        var random = RandomSource(seed: seed, stream: UInt64((point ?? 0) * 8 + draw))
        let found = off.afterPowerLoss(survival, &random)
        if let violation = check(found, member.possible, defect) {
          return ("power lost in operation \(point ?? -1), \(survival): \(violation)", off.isOff)
        }
      }
      return (nil, off.isOff)
    } catch {
      // Either the power failed before the member was created, or start-up itself failed.
      if case .file(let failure) = error, failure.reason == .powerLost { return (nil, true) }
      return ("\(error)", false)
    }
  }

  static func check(_ files: MemoryFiles, _ possible: [Model], _ defect: StorageDefect?) -> String? {
    do throws(StorageError) {
      let (_, recovered) = try Member.open(DefectiveFiles(files, defect: defect))
      guard possible.contains(Model(recovered)) else {
        return "found \(recovered.state.hardState), end \(Model(recovered).end), expected one of "
          + possible.map { "\($0.hardState), end \($0.end)" }.joined(separator: " or ")
      }
      return nil
    } catch {
      return "\(error)"
    }
  }

  /// Crashes at every operation of a history. Returns the first violation and the number of operations.
  static func all(seed: UInt64, steps: Int, defect: StorageDefect? = nil, zeroedBytes: Int = 0) -> (
    violation: String?, points: Int
  ) {
    var point = 0
    while true {
      let (violation, failed) = run(seed: seed, point: point, steps: steps, defect: defect, zeroedBytes: zeroedBytes)
      if let violation { return (violation, point) }
      if !failed { return (nil, point) }
      point += 1
    }
  }
}

@Suite("Crashes: at every operation, everything reported durable is found, and nothing unknown") struct CrashTests {
  @Test(arguments: [1, 2, 3] as [UInt64])
  func aCrashAtAnyOperationIsRecoverable(seed: UInt64) {
    let (violation, points) = CrashTrial.all(seed: seed, steps: 60)
    #expect(violation == nil)
    #expect(points > 150)
    let zeroing = CrashTrial.all(seed: seed, steps: 60, zeroedBytes: 4_096)
    #expect(zeroing.violation == nil)
    #expect(zeroing.points > points, "zeros were written")
  }

  @Test(arguments: [StorageDefect.acknowledgesBeforeSync, .neverSynchronizesDirectory, .leavesSnapshotUnsynchronized])
  func aDefectIsFound(defect: StorageDefect) {
    #expect(CrashTrial.all(seed: 1, steps: 60, defect: defect).violation != nil)
  }

  @Test(arguments: [0, 4_096])
  func repeatedCrashesAndRestarts(zeroedBytes: Int) throws {
    var random = RandomSource(seed: 99)
    var files = try Member.setUp(DefectiveFiles())
    var (crashes, discarded, starts, segments) = (0, 0, 0, 0)
    var possible = [Model()]
    while crashes < 700 {
      let life = random.split()
      files.base.powerFailsAt = Int(random.next(below: 60))
      var member: MemberLife<DefectiveFiles>
      do throws(StorageError) {
        let (log, recovered) = try Member.open(files, zeroedBytes: zeroedBytes)
        #expect(possible.contains(Model(recovered)))
        member = MemberLife(log, Model(recovered), life)
        starts += 1
        if recovered.discarded != nil { discarded += 1 }
      } catch {
        // The power failed during start-up. At most, that made unacknowledged writes durable.
        guard case .file(let failure) = error, failure.reason == .powerLost else { throw error }
        crashes += 1
        files = DefectiveFiles(files.base.afterPowerLoss(.none, &random))
        continue
      }
      do throws(StorageError) {
        while true { try member.step() }
      } catch {
        guard member.log.files.base.isOff else { throw error }
      }
      crashes += 1
      possible = member.possible
      segments = max(segments, Int(member.log.segments.last?.number ?? 0))
      let survival: MemoryFiles.Survival = random.nextBool(probability: 0.2) ? .all : .drawn
      files = DefectiveFiles(member.log.files.base.afterPowerLoss(survival, &random))
    }
    #expect(starts > 350)
    #expect(discarded > 4)
    #expect(segments > 20)
  }

  @Test func aSetUpMayBeInterruptedAnywhere() throws {
    var point = 0
    while true {
      var files = DefectiveFiles()
      files.base.powerFailsAt = point
      do throws(StorageError) {
        try WriteAheadLog<DefectiveFiles>.setUp(
          in: &files, identity: Member.identity, bootstrap: Model.bootstrap, settings: Member.settings)
        break
      } catch {
        #expect(files.base.isOff)
      }
      for (draw, survival) in [MemoryFiles.Survival.none, .all, .drawn, .drawn, .drawn].enumerated() {
        var random = RandomSource(seed: 5, stream: UInt64(point * 8 + draw))
        var again = DefectiveFiles(files.base.afterPowerLoss(survival, &random))
        if try IdentityFile.read(&again) == nil { again = try Member.setUp(again) }
        let recovered = try Member.open(again).recovered
        #expect(Model(recovered) == Model())
      }
      point += 1
    }
    #expect(point > 10)
  }
}
