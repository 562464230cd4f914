import AdminWire

/// What an owner may not have meant by an approval. `kho` and the stewards' pages only put these into words.
///
/// Fields and actions are given by their names.
package enum ApprovalWarning: Equatable, Sendable {
    /// The key is personal, and `scan` lists all keys, or counts by prefix spell them out.
    case allKeys(byCounting: Bool)
    /// The key is personal, and the consumer can try whether one exists.
    case keysCanBeTried
    case personalFields([SeenField])
    /// Neither `get` nor `scan` shows these personal fields, but a count that filters by one reveals it.
    case countReveals([SeenField])
    /// No action shows this personal key and these personal fields, but `match` confirms a guess.
    case matchConfirms([SeenField])
    /// The condition names an attribute that this system lacks, or a deleted field.
    case systemGetsNothing(ApprovalPreview.System)
    /// The same of many systems of a group.
    case systemsGetNothing([ApprovalPreview.System])
    case noRecord
    /// What `write` allows beside updates.
    case writes(adds: Bool, deletes: Bool)
    /// These unique fields cannot be written without `probe`.
    case lacksProbe([String])
    /// With `probe`, no condition limits which values the consumer can test.
    case probes
    /// `export` allows no request; `scan` decides on exports.
    case exportWithoutScan
    case noLastDay
    /// A daily limit counts only personal data and questions by `match`, and the agreement gives neither.
    case limitWithoutEffect
    /// The consumer's other rights give what this agreement holds back.
    case otherRightsGiveFields([String])
    case otherRightsGiveAllRecords
    case otherRightsAllow([String])
    case otherRightsHaveNoLimit
    /// The consumer may write fields by which this agreement selects records.
    case selfOpening(fields: [String], agreement: String)
    /// It gives more than the consumer's last agreement for the dataset did.
    case beyond(agreement: String, ApprovalPreview.Excess)
    case termIsOver
    /// The agreement or its dataset has a pause, which no approval ends.
    case paused

    /// The warnings of an approval. Keys come first, since nobody has chosen to give them.
    ///
    /// - Parameters:
    ///   - asked: the agreement's actions before the approval.
    ///   - datasetFields: all fields of the dataset. If they are unknown, `write` is taken to cover them.
    ///   - findsNoRecord: whether the owner has counted the records that the agreement gives, and found none.
    package static func all(
        of preview: ApprovalPreview, asked: [String] = [], datasetFields: [String] = [], findsNoRecord: Bool = false
    ) -> [ApprovalWarning] {
        let agreement = preview.agreement, actions = agreement.actions
        let personal = agreement.fields.filter(\.isPersonal)
        var all: [ApprovalWarning] = []
        func add(_ warning: ApprovalWarning, if applies: Bool) { if applies { all.append(warning) } }

        let givesKeys = agreement.reads && agreement.key.isPersonal
        let scans = actions.contains("scan"), counts = actions.contains("count")
        add(scans || counts ? .allKeys(byCounting: !scans) : .keysCanBeTried, if: givesKeys)
        add(.personalFields(personal), if: agreement.reads && !personal.isEmpty)
        add(.countReveals(personal), if: counts && !scans && !actions.contains("get") && !personal.isEmpty)
        let confirmed = [agreement.key].filter(\.isPersonal) + personal
        add(.matchConfirms(confirmed), if: agreement.matches && !agreement.reads && !confirmed.isEmpty)
        all += preview.beyondLast.excesses.map { .beyond(agreement: preview.beyondLast.agreement, $0) }
        let empty = preview.systems.filter(\.getsNothing)
        all += empty.count > 5 ? [.systemsGetNothing(empty)] : empty.map { .systemGetsNothing($0) }
        let isExplained = !preview.systems.isEmpty && preview.systems.allSatisfy(\.getsNothing)
        add(.noRecord, if: findsNoRecord && !isExplained)
        let isWhole = Set(datasetFields).isSubset(of: agreement.fieldNames)
        let writes = preview.writes ?? (isWhole || actions.contains("add"), isWhole, [])
        add(.writes(adds: writes.adds, deletes: writes.deletes), if: actions.contains("write"))
        add(.lacksProbe(writes.lacksProbe), if: !writes.lacksProbe.isEmpty)
        add(.probes, if: actions.contains("probe"))
        add(.exportWithoutScan, if: actions.contains("export") && !scans)
        add(.noLastDay, if: agreement.until == nil)
        let isImpersonal = agreement.describesFields && personal.isEmpty && !agreement.key.isPersonal
        add(.limitWithoutEffect, if: agreement.recordsADay != nil && isImpersonal && !agreement.matches)

        let reading = preview.otherGrants.filter(\.reads)
        var known = Set(agreement.onlyMatches ? [] : agreement.fieldNames)
        let fields = reading.flatMap(\.fieldNames).filter { known.insert($0).inserted }
        add(.otherRightsGiveFields(fields), if: !fields.isEmpty)
        add(.otherRightsGiveAllRecords, if: agreement.condition != nil && reading.contains { $0.condition == nil })
        let held = Set(preview.otherGrants.flatMap(\.rights)).subtracting(actions)
        add(.otherRightsAllow(asked.filter { held.contains($0) }), if: !held.isDisjoint(with: asked))
        add(.otherRightsHaveNoLimit, if: agreement.recordsADay != nil && reading.contains { $0.recordsADay == nil })
        for found in preview.selfOpening { all.append(.selfOpening(fields: found.fields, agreement: found.agreement)) }

        let hasPause = agreement.pause != nil || agreement.datasetPause != nil
        add(agreement.term == .past ? .termIsOver : .paused, if: agreement.term == .past || hasPause)
        return all
    }
}
