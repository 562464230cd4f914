import BenchLoad
import BenchMeasure
import BenchProfile
import BenchTargets
import Core
import Synchronization

/// What goes on beside a load: the target's processes are looked at when the measurement begins and ends, and disturbed as the workload says.
@Conductor final class Course {
    private let target: any Target
    private let fault: Workload.Fault?
    private let warmUpSeconds: Double
    private let seconds: Double
    private(set) var usage: ProcessUsage?
    /// The processor time of the target's processes on this machine; nil if it has none.
    private(set) var localSeconds: Double?
    /// Of all processors, while it was measured: what they worked, and what the machine's host withheld.
    private(set) var busySeconds = 0.0, stolenSeconds = 0.0
    /// Of the reads meanwhile, the share that a read lease answered, 0 to 1; nil if the target does not say, or there were none.
    private(set) var leasedShare: Double?
    /// What looks at the processors meanwhile, if that was asked for.
    private let isProfiled: Bool
    private(set) var recording: PerfRecording?
    /// What was done, by the second of the measurement.
    private(set) var events: [Int: String] = [:]
    private nonisolated let beginning = Mutex<MonotonicTime?>(nil)

    init(target: any Target, fault: Workload.Fault?, warmUpSeconds: Double, seconds: Double, isProfiled: Bool) {
        self.target = target
        self.fault = fault
        self.warmUpSeconds = warmUpSeconds
        self.seconds = seconds
        self.isProfiled = isProfiled
    }

    /// Called by the load, with the time from which answers are counted.
    nonisolated func begins(at time: MonotonicTime) { beginning.withLock { $0 = time } }

    /// Waits for the beginning, and comes back at the end.
    func disturb() async throws {
        while beginning.withLock({ $0 }) == nil { try await Task.sleep(for: .milliseconds(1)) }
        guard let begin = beginning.withLock({ $0 }) else { return }
        try await sleep(until: begin.nanoseconds)
        // It takes a moment to begin, and must end before the load does.
        if isProfiled { recording = try PerfRecording.begin(seconds: seconds - TargetSession.profileMargin) }
        let grounds = try await target.readGrounds()
        let readings = target.nodeReadings()
        let meter = ProcessMeter(target.processes), before = EnvironmentProbe.processorSeconds
        if let fault {
            func note(_ text: String) { if !text.isEmpty { events[Int(MonotonicTime.now().milliseconds(since: begin) / 1_000)] = text } }
            try await sleep(until: begin.nanoseconds + UInt64(fault.afterSeconds) * 1_000_000_000)
            note(try await target.begin(fault.kind))
            // A rolling restart ends in steps.
            for _ in 0..<(fault.kind == .rollingRestart ? 3 : 1) {
                try await Task.sleep(for: .seconds(fault.lastsSeconds))
                note(try await target.end(fault.kind))
            }
        }
        try await sleep(until: begin.nanoseconds + UInt64(seconds * 1e9))
        usage = meter.usage
        localSeconds = usage?.processorSeconds
        let after = EnvironmentProbe.processorSeconds
        let lastReadings = target.nodeReadings()
        if usage == nil { usage = ProcessUsage(from: readings, to: lastReadings) }
        usage?.countDroppedFrames(from: readings, to: lastReadings)
        (busySeconds, stolenSeconds) = (after.busy - before.busy, after.stolen - before.stolen)
        if let grounds { leasedShare = try await target.readGrounds()?.leasedShare(since: grounds) }
    }

    private func sleep(until time: UInt64) async throws {
        let now = MonotonicTime.now().nanoseconds
        if time > now { try await Task.sleep(nanoseconds: time - now) }
    }
}
