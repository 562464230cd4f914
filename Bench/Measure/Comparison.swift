/// Several targets under the same work, in turns: the contents of a comparison's `comparison.json`. Each run has its own folder below.
package struct Comparison: Codable, Sendable, Equatable {
    package static let formatNow = 1
    package var format = Comparison.formatNow
    package var beganAt: Int64
    package var environment: RunEnvironment
    package var rounds: Int
    /// In the order in which they ran, round after round.
    package var runs: [Run]
    package var warnings: [String]
    /// Lines of "it must show": what was aimed at and what was reached.
    package var aims: [Aim]
    /// What every target promised, in the order in which they first ran; absent in results of before.
    package var promises: [Promise]?
    /// The access path in one process, if it was measured in the same session.
    package var engines: [EngineResult]?
    /// Why `--stop-at` or Ctrl-C ended it early.
    package var stopped: String?

    package init(beganAt: Int64, environment: RunEnvironment, rounds: Int, runs: [Run], warnings: [String], aims: [Aim], promises: [Promise]? = nil) {
        self.beganAt = beganAt
        self.environment = environment
        self.rounds = rounds
        self.runs = runs
        self.warnings = warnings
        self.aims = aims
        self.promises = promises
    }

    /// What a target promised, and under which workloads: a promise may differ with the work.
    package struct Promise: Codable, Sendable, Equatable {
        package var target: TargetDescription
        package var workloads: [String]
    }

    package struct Run: Codable, Sendable, Equatable {
        /// From 1.
        package var round: Int
        /// Of `TargetDescription`.
        package var target: String
        package var workload: String
        /// `64x16`: connections by depth; `open-5000`: an open load.
        package var shape: String
        /// Of the run, below the comparison's folder.
        package var folder: String
        package var perSecond: Double
        package var p50, p99: UInt64?
        /// Of the first kind of writes, if `p50` and `p99` are those of reads.
        package var writeP50, writeP99: UInt64?
        /// Processor time of the target for each operation, nanoseconds.
        package var processorNanoseconds: Double?
        /// The same by role and thread.
        package var cost: RequestCost?
        /// As `OperationResult` has them, of all kinds in the measured load together; absent in results of before.
        package var errors, late, skipped: UInt64?

        package init(
            round: Int, target: String, workload: String, shape: String, folder: String, perSecond: Double, p50: UInt64?, p99: UInt64?,
            processorNanoseconds: Double?, errors: UInt64? = nil, late: UInt64? = nil, skipped: UInt64? = nil
        ) {
            self.round = round
            self.target = target
            self.workload = workload
            self.shape = shape
            self.folder = folder
            self.perSecond = perSecond
            self.p50 = p50
            self.p99 = p99
            self.processorNanoseconds = processorNanoseconds
            self.errors = errors
            self.late = late
            self.skipped = skipped
        }
    }
}

extension [Comparison.Promise] {
    /// Takes in what a target promised under a workload; the same promise stands once, with all its workloads.
    package mutating func add(_ target: TargetDescription, under workload: String) {
        guard let place = firstIndex(where: { $0.target == target }) else {
            append(Comparison.Promise(target: target, workloads: [workload]))
            return
        }
        if !self[place].workloads.contains(workload) { self[place].workloads.append(workload) }
    }
}
