import AdminWire
import Core
import Disclosures
import Logging
import NodeFiles
import Store
import Threads

/// A node's disclosure log.
extension ReplicaStack {
    /// Opens the disclosure log. Blocks on the disk.
    static func openDisclosures(
        _ configuration: NodeConfiguration, store: StateStore, clock: DisclosureClock, end: DisclosureEnd?,
        audit: AuditFile, logger: Logger
    ) -> DisclosureLog {
        var options = DisclosureLog.Options(folder: configuration.disclosures.folder, node: configuration.name)
        options.freeBytesMin = configuration.disclosureFreeBytesMin
        options.keepDays = configuration.disclosures.keepDays
        options.wrote = { end?.wrote($0, bytes: $1, at: $2) }
        // While the node can go back to the last release, that must find the size of the lines at a file's end.
        options.blockBytes = { store.level >= .eight ? Limits.disclosureBlockBytes : .max }
        options.wallClock = { clock.now }
        options.stateDay = LocalDay(at: store.applied.time.milliseconds)
        options.marked = { log, days in
            // Without a state all of today's lines are read.
            guard store.damage == nil else { return .init() }
            let marked = try? store.withReadView { view throws(StoreError) in
                var marked = DisclosureLog.Marked()
                marked.last = try view.lastMark(ofLog: log)?.mark
                for day in days {
                    marked.charges += try view.charges(ofLog: log, on: day).map {
                        .init(day: day, agreement: $0.agreement, records: $0.records)
                    }
                }
                return marked
            }
            return marked ?? .init()
        }
        options.isOfOtherMember = { mark in
            guard mark.node != configuration.name, store.damage == nil else { return false }
            let members = try? store.withReadView { view throws(StoreError) in try view.membership().members }
            guard members?.contains(where: { $0.name == mark.node }) == true else { return false }
            logger.warning(
                "the disclosure folder has a copy of another member's log: this node writes a log of its own",
                metadata: ["log": "\(Hex.encode(mark.log))", "member": "\(mark.node)"])
            return true
        }
        options.broken = { log, what in
            audit.write("disclosuresBroken", [("log", .string(Hex.encode(log))), ("what", .string(what))])
            logger.error(
                "files of the disclosure log were changed or removed: see kho disclosure verify",
                metadata: ["what": "\(what)"])
        }
        return DisclosureLog(options)
    }

    /// Writes what was counted so far, and waits until the state here has its mark. True also if there was nothing to
    /// mark; false if the counts cannot be written, or the time is over.
    func markDisclosuresNow(within limit: Duration) async -> Bool {
        guard store.level.isServed else { return disclosures.logThatLacksMarks == nil }
        await query?.flushCounts()
        return await disclosureUpkeep.markNow(within: limit)
    }

    /// Stops the log after the last answer, while the replica still runs. A mark that is not taken is made again at the
    /// next start.
    func stopDisclosures() async {
        if replica.raftStatus.leader != .none { _ = await markDisclosuresNow(within: .seconds(1)) }
        disclosureUpkeep.stop()
        await Blocking.run { [disclosures] in disclosures.stop() }
    }

    /// Whether the node raises the alarm `DISCLOSURES`.
    var hasDisclosureAlarm: Bool {
        let metrics = disclosures.metrics
        return store.level.isServed && (metrics.trouble != nil || metrics.wasBroken || gaps.isAlarm)
    }

    func disclosureStatus(_ configuration: NodeConfiguration) -> NodeStatus.Disclosures {
        let metrics = disclosures.metrics
        var status = NodeStatus.Disclosures()
        status.folder = configuration.disclosures.folder
        status.trouble = metrics.trouble.map(configuration.sentence)
        status.wasBroken = metrics.wasBroken
        if let first = metrics.missing.first {
            (status.missingFiles, status.firstMissingFile) = (Int64(metrics.missing.count), first.name)
        }
        // A disk that hangs must not hold up the answer.
        let folder = metrics.trouble == .hangs ? nil : try? SystemDisk.shared.nearestFolder(to: status.folder)
        if let disk = folder.flatMap(DiskSpace.init(at:)) {
            (status.diskFreeBytes, status.diskBytes) = (Int64(disk.freeBytes), Int64(disk.bytes))
        }
        status.unmarkedSeconds = metrics.unmarkedSince.map { max(0, disclosures.now - $0) / 1_000 }
        return status
    }
}
