import Catalogue
import Core
import Records

/// What one principal may do with one dataset, as of one policy index: agreements in force and the rights of the dataset's
/// class, compiled. No rights is a plan too, with nothing in it: deny by default. Its rights never change; an object, so that to hand it on costs one count of
/// references and not one for each of its parts.
package final class AccessPlan: Sendable {
    /// One source of rights: some actions, some fields, of the records that fulfil a condition.
    package struct Grant: Sendable {
        package let actions: Actions
        package let fields: FieldMask
        /// With the principal's attributes and the families of codes in place; nil for every record.
        package let condition: Condition?
        /// Where it comes from, for explanations.
        package let source: Source
        /// The agreement's daily limit.
        package var recordsADay: UInt32?

        /// `Agreement.account`; nil for the owner and for the dataset's class.
        package var account: String?
        /// `Agreement.isCaseRequired`.
        package var isCaseRequired: Bool = false
    }

    package enum Source: Sendable, Equatable {
        case owner
        case datasetClass(DatasetClass)
        case agreement(code: String)
    }

    package let principal: PrincipalID
    package let dataset: DatasetID
    package let policyIndex: LogIndex
    package let grants: [Grant]
    /// Actions that some grant allows for some record.
    package let actions: Actions
    /// The visible schema: fields that some grant shows in some record. Any other is an unknown field to the principal. Its version is the
    /// dataset's if every field is visible, else 0: it would tell that hidden fields change.
    package let schema: Schema
    /// The dataset's name for its key.
    let keyName: String
    package let visible: FieldMask
    /// The fields that the principal knows of: those that it may see, and those that it may only write, which are withheld in
    /// every record.
    package let known: FieldMask
    /// Every field of the dataset is shown in every record, to each action of `Actions.served`.
    package let hidesNothing: Bool
    /// The plan holds for times of the log before this one; nil: until the next change of policy.
    package let validUntil: LogTime?
    /// Whether the dataset is open or an open code list, so that stale answers reveal nothing that was revoked.
    package let isOpen: Bool
    /// Every field of the dataset as it is now. A record may still hold values of fields that were deleted.
    let existing: FieldMask
    /// Those of them that a new record must have.
    let required: FieldMask
    /// Whether some grant has `add`, also a paused one.
    let hasAdd: Bool
    /// Reading actions for which every record shows all of the visible schema: none has to be looked at for that. Empty if grants differ in their actions, or have conditions.
    private let unconditional: Actions
    /// The condition of the one grant that there is, if it is such a test, as that of most is who see some of the records. Then it is all that a record is asked, and the grant's actions and fields are the plan's.
    private let onlyTest: EqualityTest?
    /// The fields that may be written, in some records at the least.
    package let writable: FieldMask
    /// The fields that may be written in every record; nil if every right to write has a condition.
    let writableEverywhere: FieldMask?
    /// The same without `needsProbe`, so that most writes are decided by one test.
    let writableFreely: FieldMask?
    /// Unique fields that the principal may neither put nor update, since a refusal would tell that a value is taken:
    /// it may not scan or count an index's unique fields in every record, and has no `probe` on them.
    package let needsProbe: FieldMask
    /// Unique fields whose refusals are logged: the principal learns by `probe` alone that a value is taken, or the value
    /// is personal and not its own agency's.
    package let probed: FieldMask
    /// Whether there is a field that every record shows, so that its reader knows which keys there are.
    package let showsEveryKey: Bool
    /// Whether the dataset has a replaced index. Any step of a build may then change the catalogue, and `folding`.
    package let hasReplacedIndex: Bool
    /// Whether some of the grants, without the others, would allow a put only by a condition. Such a writer may put if absent, and
    /// a further grant must not take that away. False below `Level.three`.
    package let putsByCondition: Bool
    /// Nil if nothing that the plan shows has to be logged, since it is not personal.
    package let personal: PersonalData?
    /// `personal != nil`, without counting a reference for each GET.
    package let showsPersonalData: Bool
    /// Who reads what by this plan.
    package let usageKey: UsageKey
    /// What was read by this plan since `PlanCache.takeCounts`. Unchecked because only
    /// the event loop whose cache compiled the plan counts here, and calls nothing meanwhile.
    @exclusivity(unchecked) package nonisolated(unsafe) var counts = ReadCounts()
    /// The prepared lookups, the oldest first. Unchecked for the same reason: each event loop has plans of its own.
    @exclusivity(unchecked) nonisolated(unsafe) var lookups: [PreparedLookup] = []
    /// If the dataset keeps its changes: the agreements in force, and then those that are over, the latest first.
    let terms: [Term]
    package let pausing: Pausing
    /// The fields that only a pause keeps out of `known`.
    package let pausedFields: FieldMask
    /// What the grants let a writer learn of unique values.
    package let unique: UniqueRights
    /// What `fold()` means in its queries.
    package let folding: Folding
    /// The retired codes of its fields.
    package let successors: FieldSuccessors
    /// The key of opaque versions; nil unless the plan hides something, and may read and write all fields of some record.
    let versionKey: [UInt8]?

    /// Compiles a plan. Costs by the number of agreements between the two.
    ///
    /// - Parameters:
    ///   - level: whose rules hold, where an entry is applied. What readers are shown depends on none.
    ///   - horizon: the clocks' time, if the log's lags. It only takes away: terms that have ended by then, and what a
    ///     pause holds back then.
    package static func compile(
        for principal: Principal, dataset: Dataset, in catalogue: Catalogue, at time: LogTime, level: Level = .newest,
        horizon: LogTime = .zero
    ) -> AccessPlan {
        let horizon = max(time, horizon)
        return compile(for: principal, dataset: dataset, in: catalogue, at: time, horizon, level: level, heeding: .all)
    }

    private static func compile(
        for principal: Principal, dataset: Dataset, in catalogue: Catalogue, at time: LogTime, _ horizon: LogTime,
        level: Level, heeding: HeededPauses
    ) -> AccessPlan {
        var pausing = Pausing()
        var agreementEnds: [LogTime] = []
        var grants: [Grant] = []
        var terms: [Term] = []
        var validUntil: LogTime?
        func bound(_ limit: LogTime?) {
            guard let limit, limit > time else { return }
            validUntil = min(validUntil ?? limit, limit)
        }
        func expect(_ pause: Pause?) {
            bound(pause?.from)
            bound(pause?.until)
            pausing.note(pause)
        }
        let all = dataset.schema.mask
        // An administrator runs the cluster and sees no records by that, nor does a gateway for itself.
        if principal.id == .anonymous {
            // What is shared by default is for registered systems, and so are an open dataset's fields that are not public.
            if dataset.sharing == .open, showsEverybody(dataset, level: level) {
                grants.append(Grant(actions: .read, fields: fields(ofClassOf: dataset), condition: nil, source: .datasetClass(.open)))
            }
        } else if principal.active, principal.role == .consumer {
            if principal.owns(dataset) {
                grants.append(Grant(actions: [.read, .write], fields: all, condition: nil, source: .owner))
            }
            if showsEverybody(dataset, level: level) {
                grants.append(Grant(actions: .read, fields: fields(ofClassOf: dataset), condition: nil, source: .datasetClass(dataset.sharing)))
            }
            let attributes = principal.attributes.map { (name: $0.name, value: $0.value) }
            let successors = catalogue.successors(in: dataset)
            func grant(of agreement: Agreement) -> Grant {
                Grant(
                    actions: agreement.actions(on: dataset), fields: agreement.fields.intersection(all),
                    condition: agreement.condition?.substituting(attributes).counting(successors), source: .agreement(code: agreement.code),
                    recordsADay: agreement.recordsADay, account: agreement.account, isCaseRequired: agreement.isCaseRequired)
            }
            for agreement in catalogue.agreements(of: principal, about: dataset.id) where agreement.state == .approved {
                bound(agreement.from)
                bound(agreement.until)
                if let from = agreement.from, time < from { continue }
                if let until = agreement.until, horizon >= until {
                    if dataset.keepsChanges, until.milliseconds >= time.milliseconds - Limits.changeMilliseconds, !agreement.pauses.isInForce(at: time) {
                        terms.append(Term(of: agreement, giving: grant(of: agreement), at: time, isOver: true))
                    }
                    continue
                }
                expect(agreement.pauses.pending(at: time))
                if let pause = agreement.pauses.last, pause.isInForce(at: time) || pause.isInForce(at: horizon),
                    heeding.includes(pause)
                {
                    agreementEnds.append(pause.until)
                    continue
                }
                grants.append(grant(of: agreement))
                if dataset.keepsChanges { terms.append(Term(of: agreement, giving: grants[grants.count - 1], at: time, isOver: false)) }
            }
        }
        let isAgreementPaused = !agreementEnds.isEmpty
        if !grants.isEmpty || isAgreementPaused, !grants.contains(where: { $0.source == .owner }) {
            expect(dataset.pauses.pending(at: time))
            pausing.resumed = dataset.pauses.resumed(by: time)
            let isPaused = dataset.pauses.isInForce(at: time) || dataset.pauses.isInForce(at: horizon)
            pausing.isOfDataset = heeding == .all && isPaused
        }
        if let end = pausing.isOfDataset ? dataset.pauses.last?.until : Pausing.nextEnd(among: agreementEnds) {
            let fewer: HeededPauses = .ofAgreements(endingAfter: pausing.isOfDataset ? time : end)
            pausing.end = end
            pausing.lifted = compile(
                for: principal, dataset: dataset, in: catalogue, at: time, horizon, level: level, heeding: fewer)
        }
        if pausing.isOfDataset { (grants, terms) = ([], []) }
        return AccessPlan(
            principal: principal, dataset: dataset, in: catalogue, grants: grants, terms: terms, validUntil: validUntil,
            level: level, pausing: pausing, policyIndex: heeding == .all ? catalogue.policyIndex : LogIndex(.max))
    }

    /// The plan of a reader in a closed cluster. It has no right, not even the owner's.
    static func closed(for principal: Principal, dataset: Dataset, in catalogue: Catalogue) -> AccessPlan {
        AccessPlan(
            principal: principal, dataset: dataset, in: catalogue, grants: [], terms: [], validUntil: nil,
            level: .newest, pausing: Pausing(), policyIndex: catalogue.policyIndex)
    }

    /// The plan with the grants of `encodedGrants`, whatever has become of their agreements.
    package static func restored(
        from bytes: [UInt8], for dataset: Dataset, in catalogue: Catalogue
    ) throws(DecodingError) -> AccessPlan {
        AccessPlan(
            principal: .anyone(of: dataset.owner), dataset: dataset, in: catalogue, grants: try grants(decoding: bytes),
            terms: [], validUntil: nil, level: catalogue.level, pausing: Pausing(), policyIndex: catalogue.policyIndex)
    }

    /// Whether every registered system sees the dataset's records, at the least their keys. A class that shows no field
    /// shows no record; but a code list is there for its keys.
    package static func showsEverybody(_ dataset: Dataset, level: Level = .newest) -> Bool {
        guard dataset.sharing != .sharedOnRequest else { return false }
        return dataset.kind == .codeList || !level.correctsRights || !fields(ofClassOf: dataset).isEmpty
    }

    /// The fields that every principal may read by the dataset's class.
    static func fields(ofClassOf dataset: Dataset) -> FieldMask {
        guard let most = dataset.sharing.showsUpTo else { return .none }
        return FieldMask(dataset.schema.fields.lazy.filter { $0.sensitivity <= most }.map(\.id))
    }

    /// Whether every field is shown in every record, to each of these actions.
    static func showsAll(_ fields: FieldMask, by grants: [Grant], to actions: [Actions]) -> Bool {
        actions.allSatisfy { action in
            let shown = grants.filter { $0.condition == nil && $0.actions.contains(action) }
            return fields.isSubset(of: shown.reduce(FieldMask.none) { $0.union($1.fields) })
        }
    }

    private init(
        principal: Principal, dataset: Dataset, in catalogue: Catalogue, grants: [Grant],
        terms: [Term], validUntil: LogTime?, level: Level, pausing: Pausing, policyIndex: LogIndex
    ) {
        self.principal = principal.id
        self.dataset = dataset.id
        (self.policyIndex, self.pausing) = (policyIndex, pausing)
        keyName = dataset.keyName
        self.grants = grants
        self.terms = terms.sorted { $0.until?.milliseconds ?? .max > $1.until?.milliseconds ?? .max }
        required = dataset.requiredFields
        hasAdd = grants.contains { $0.actions.contains(.add) } || pausing.lifted?.hasAdd == true
        self.validUntil = validUntil
        actions = grants.reduce(into: Actions()) { $0.formUnion($1.actions) }
        let readable = grants.filter { !$0.actions.isDisjoint(with: .read) }
        let visible = readable.reduce(FieldMask.none) { $0.union($1.fields) }
        self.visible = visible
        let personal = PersonalData(dataset, grants: grants, visible: visible, in: catalogue)
        (self.personal, showsPersonalData) = (personal, personal != nil)
        let name = principal.id == .anonymous ? principal.code : "\(principal.role.rawValue)/\(catalogue.path(of: principal.id))"
        let owner = catalogue.agency(dataset.owner)?.code ?? ""
        usageKey = UsageKey(owner: owner, dataset: dataset.code, principal: name)
        let seesEveryField = dataset.schema.mask.isSubset(of: visible)
        schema = Schema(version: seesEveryField ? dataset.schema.version : 0, fields: dataset.schema.fields.filter { visible.contains($0.id) })
        // At the first level one grant must have all of the actions, the reserved ones too.
        let reads = level.correctsRights ? Actions.served : [.read]
        hidesNothing = Self.showsAll(dataset.schema.mask, by: grants, to: reads)
        let reading = readable.first?.actions.intersection(.read) ?? []
        unconditional = readable.allSatisfy { $0.condition == nil && $0.actions.intersection(.read) == reading } ? reading : []
        existing = dataset.schema.mask
        let test = grants.count == 1 ? grants[0].condition.flatMap { EqualityTest($0) } : nil
        onlyTest = test.flatMap { test in dataset.schema.mask.contains(test.field) ? test : nil }
        isOpen = dataset.sharing == .open
        let writers = grants.filter { $0.actions.contains(.write) }
        let writable = writers.reduce(FieldMask.none) { $0.union($1.fields) }
        self.writable = writable
        known = visible.union(writable)
        pausedFields = pausing.lifted?.withoutPauses.known.subtracting(visible.union(writable)) ?? FieldMask.none
        let unbounded = writers.filter { $0.condition == nil }
        let everywhere = unbounded.isEmpty ? nil : unbounded.reduce(FieldMask.none) { $0.union($1.fields) }
        let unique = UniqueRights(dataset, grants)
        self.unique = unique
        folding = catalogue.folding(of: dataset)
        successors = catalogue.successors(in: dataset)
        let gotten = grants.reduce(FieldMask.none) { $1.actions.contains(.get) ? $0.union($1.fields) : $0 }
        let hasVersions = catalogue.level.answersQuestions && !hidesNothing && existing.isSubset(of: writable.intersection(gotten))
        versionKey = hasVersions ? catalogue.tokenKey : nil
        hasReplacedIndex = dataset.indexes.contains(where: \.isReplaced)
        writableEverywhere = everywhere
        writableFreely = everywhere?.subtracting(unique.barred)
        (needsProbe, probed) = (unique.barred, unique.probed)
        if level.keepsWithdrawals {
            showsEveryKey = grants.contains { $0.condition == nil && !$0.actions.isDisjoint(with: Actions(Actions.served)) && !$0.fields.isEmpty }
            putsByCondition = Self.needsCondition(toWrite: dataset.schema.mask, bySomeOf: writers)
        } else {
            showsEveryKey = !unconditional.isDisjoint(with: Actions(Actions.served)) && !visible.isEmpty
            putsByCondition = false
        }
    }

    /// Whether the principal has the owner's rights.
    package var isOwner: Bool { grants.contains { $0.source == .owner } }

    /// The action by which the principal reads a record whose key it has, to compare it: `get`, unless a right
    /// shows it more by `scan`.
    package var lookup: Actions {
        let getting = grants.filter { $0.actions.contains(.get) }
        let showsAll = grants.allSatisfy { grant in
            !grant.actions.contains(.scan)
                || getting.contains {
                    grant.fields.isSubset(of: $0.fields) && ($0.condition == nil || $0.condition == grant.condition)
                }
        }
        return showsAll && !getting.isEmpty ? .get : .scan
    }

    /// One GET was answered.
    @inline(__always)
    package func countGet(isFound: Bool) {
        counts.requests &+= 1
        if isFound { counts.records &+= 1 } else { counts.notFound &+= 1 }
    }

    /// Whether the plan still holds at this policy index and this time of the log.
    package func holds(policyIndex: LogIndex, at time: LogTime) -> Bool {
        self.policyIndex == policyIndex && validUntil.map { time < $0 } ?? true
    }

    /// The fields that the record shows for the action; nil if the record is hidden. Rights add up record by record.
    package func mask(of record: borrowing RecordView, for action: Actions) -> FieldMask? {
        if unconditional.contains(action) { return visible }
        if let onlyTest { return actions.contains(action) && onlyTest.holds(of: record) ? grants[0].fields : nil }
        var mask = FieldMask.none
        var shown = false
        // By place: a grant that is copied has its text's references counted, for each record.
        for place in grants.indices where grants[place].actions.contains(action) && holds(grants[place], for: record) {
            mask = mask.union(grants[place].fields)
            shown = true
        }
        return shown ? mask : nil
    }

    /// Whether some reading action shows the record. Whom none does must not learn that it is there.
    package func shows(_ record: borrowing RecordView) -> Bool {
        if !unconditional.isEmpty { return true }
        for grant in grants where !grant.actions.isDisjoint(with: .read) && holds(grant, for: record) { return true }
        return false
    }

    /// Whether the grant covers the record. Its condition sees every field of the dataset, shown or not.
    /// A condition on a deleted field is UNKNOWN in every record, also where an old value remains: no right hangs on
    /// when a record was last written, nor grows by a deletion.
    func holds(_ grant: borrowing Grant, for record: borrowing RecordView) -> Bool {
        grant.condition.map { $0.evaluate(record, shown: existing) == .true } ?? true
    }
}
