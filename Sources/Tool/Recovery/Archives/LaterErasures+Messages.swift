import Console
import Core
import Localization
import Replay
import Store

extension LaterErasures {
    /// Returns the number of removed records. It names the other clusters that erased some, and needs `--force` for one
    /// that ran beside this one or is a stranger, and to keep a record whose erasure is in doubt.
    package func admit(_ all: [Removal], in cluster: ClusterID, force: Bool) throws(CommandError) -> Int {
        let foreign: [Removal] = all.filter { $0.cluster != cluster && $0.records > 0 }
        if !force, let id = foreign.map(\.cluster).first(where: strangers.contains) {
            throw .checkFailed(
                "another cluster of this name has erased records, and the archive does not show how it is related",
                details: foreign.map(\.line), remedy: Branch.adviceOnStranger(id))
        }
        if !force, let id = foreign.map(\.cluster).first(where: concurrent.contains) {
            throw .checkFailed(
                "another cluster of this name erased records while this one still ran, so it may be a trial",
                details: foreign.map(\.line),
                remedy: "--force to leave those records out, or --ignore-erasures-of \(id.description) to keep them")
        }
        try Self.admitKept(in: all, force: force)
        let rewritten = all.flatMap { $0.lines(of: $0.rewritten) }
        if !rewritten.isEmpty {
            StandardStreams.warn(
                "the lost history has erased these records, so they are left out although they were written after the snapshot"
            )
            for line in rewritten { StandardStreams.tell("  \(line)") }
        }
        for removal in foreign { StandardStreams.warn(removal.line) }
        for id in strangers where foreign.contains(where: { $0.cluster == id }) {
            StandardStreams.warn("the archive does not show where \(id.description) parted, so all its erasures count")
        }
        if !foreign.isEmpty {
            StandardStreams.note("they are left out; if that cluster was a trial, repeat with --ignore-erasures-of ID")
        }
        for removal in all where removal.isByLaterDataset { StandardStreams.warn(removal.reuseLine) }
        return all.map(\.records).reduce(0, +)
    }

    private static func admitKept(in all: [Removal], force: Bool) throws(CommandError) {
        let lines = all.flatMap { $0.lines(of: $0.kept) }
        guard !lines.isEmpty else { return }
        let message: Message =
            "these records were erased, and the archive does not show whether they were made again since"
        guard force else {
            throw .checkFailed(message, details: lines, remedy: "another copy of the archive, or --force to keep them")
        }
        StandardStreams.warn(message)
        for line in lines { StandardStreams.tell("  \(line)") }
        StandardStreams.note("they are kept; ask their owner to erase those that should be gone")
    }

    /// Says what was erased again, and what may have come back.
    ///
    /// - Parameter level: of the moment.
    package func tell(erased count: Int, at level: Level) {
        if count > 0 {
            StandardStreams.note("records that were erased later, and are left out: \(HumanText.grouped(count))")
        }
        if presumed > 0 {
            StandardStreams.warn(
                "erasures that could not be replayed, and are taken to have succeeded: \(HumanText.grouped(presumed))")
        }
        if !level.knowsErasures { StandardStreams.warn(Self.unmarked) }
    }

    /// For a history below level 4.
    package static let unmarked: Message = """
        below level 4 there are no erasures, so records that were deleted then at a person's request may come back
        """
}

extension LaterErasures.Removal {
    fileprivate func lines(of keys: [[UInt8]]) -> [Message] {
        keys.map { .verbatim(dataset + " " + HumanText.escaped(String(decoding: $0, as: UTF8.self))) }
    }

    /// For one in a later dataset, which may be unrelated.
    package var reuseLine: Message {
        let count: String = HumanText.grouped(records)
        return "records left out because a later dataset with the code \(dataset) erased their keys: \(count)"
    }

    /// For one by another cluster.
    package var line: Message {
        "records of \(dataset) that only the other cluster \(cluster.description) erased: \(HumanText.grouped(records))"
    }
}
