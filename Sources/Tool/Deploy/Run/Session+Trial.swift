import Console
import Core
import Records

/// Keeps a rehearsal out of production's archive.
extension Session {
    /// A cluster that runs adds to its archive within so many seconds: an idle one closes a piece each minute.
    private static let archivingSeconds: Int = 90

    /// Stops the archive's units, which spare machines may have from an earlier use. The plan starts them again unless
    /// the new cluster is a trial.
    ///
    /// - Parameter id: of a trial that has run on these machines.
    func withholdArchive(droppingTrial id: String?) throws {
        try connections.expect(on: found.machines) { Bundle(["withhold", id ?? ""], for: $0.name) }
    }

    /// Whether the cluster whose data this one has is lost. A rehearsal may be unable to reach its nodes, but sees its
    /// archive grow.
    func findsOriginalLost() async throws -> Bool {
        let addresses = found.possibleOriginal?.addresses.compactMap { Endpoint($0) } ?? []
        guard try await secrets.leaders(at: addresses).isEmpty, let end = try archiveEnds() else { return false }
        let age = Int((WallClock.now() - (end.map(\.time).max() ?? 0)) / 1_000)
        var clock = Stopwatch()
        defer { clock.clear() }
        while clock.seconds + max(age, 0) < Self.archivingSeconds {
            clock.pause(milliseconds: 5_000)
            guard try archiveEnds()?.map(\.index) == end.map(\.index) else { return false }
        }
        return true
    }

    /// Throws if the cluster is left from a rehearsal, after which the original has gone on.
    func checkIsCurrent() throws {
        let founded = found.own.compactMap { Int64($0.report.fact("founded")?.first ?? "") }.max()
        guard !found.isArchived, isTrial || found.cluster?.unfenced.isEmpty == false, let founded,
            let last = try archiveEnds()?.map(\.time).max(), last > founded * 1_000
        else { return }
        throw CommandError(
            8005, "these machines have an earlier rehearsal, which lacks the archive's later writes and erasures",
            details: found.own.map { .verbatim($0.name) },
            remedy: "to restore, stop khod there and move /var/lib/kho/data aside; to rehearse again, --trial")
    }

    /// The last entry of each period of the archive; nil if that cannot be read.
    private func archiveEnds() throws -> [(index: Int64, time: Int64)]? {
        let reader = Array(found.own.filter { preflight.readers.contains($0.name) }.prefix(1))
        let list = try connections.run(on: reader) { Bundle(["list"], for: $0.name) }.first?.document
        return list?["periods"]?.array?.map {
            ($0["lastIndex"]?.int ?? 0, TimestampText.parse($0["lastTime"]?.string ?? "") ?? 0)
        }
    }
}
