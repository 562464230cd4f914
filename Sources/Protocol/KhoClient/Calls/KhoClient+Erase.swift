import Core
import Records
import Wire

extension KhoClient {
    /// Removes the record so that no restoration from the archive and no undo brings it back.
    ///
    /// Anybody but the dataset's owner gets `DENIED`, and nothing is deleted. A missing record is no error, so use the
    /// condition `present` to notice a mistyped key.
    /// The archive has the erasure once `awaitArchive` returns true.
    @discardableResult
    public func erase(
        _ key: [UInt8], in dataset: DatasetID, if condition: WriteCondition = .none,
        _ options: WriteOptions = WriteOptions()
    ) async throws(KhoError) -> KhoReply<LogIndex> {
        try await send([.erasure(of: key, in: dataset, if: condition)], options)
    }

    /// Waits until every node that archives has stored the entry of an erasure, and with it all earlier ones.
    ///
    /// Returns false if no node archives, or if the time passes first, as while a member is silent or has the alarm
    /// `ARCHIVE`. A restoration may then bring the record back. It is refused where an erasure would be.
    ///
    /// - Parameter dataset: the code of a dataset that the caller owns.
    public func awaitArchive(
        of index: LogIndex, in dataset: String, timeout: Duration = .seconds(30)
    ) async throws(KhoError) -> Bool {
        let end = ContinuousClock.now + timeout
        while true {
            let terms = try await steward(.erasure, ["dataset": .string(dataset), "members": true])
            if let isStored = Self.isArchived(index, by: terms) { return isStored }
            guard ContinuousClock.now < end else { return false }
            do { try await Task.sleep(for: .milliseconds(200)) } catch { throw KhoError.cancelled }
        }
    }

    /// Nil while an archive may lack the entry; false if there is no archive.
    ///
    /// - Parameter terms: the answer of the steward method `erasure`.
    static func isArchived(_ index: LogIndex, by terms: Document) -> Bool? {
        // A silent member may have an archive. With the alarm, the stored index may be of another history.
        guard terms["silent"]?.array?.isEmpty == true, let members = terms["members"]?.array else { return nil }
        let archiving = members.filter { $0["archiveDays"]?.int != nil }
        for member in archiving {
            let stored = UInt64(clamping: member["archivedIndex"]?.int ?? 0)
            if member["cannotArchive"]?.bool == true || stored < index.rawValue { return nil }
        }
        return !archiving.isEmpty
    }
}
