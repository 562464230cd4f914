import Core
import Records

/// A state agency: owns datasets and principals.
package struct Agency: Equatable, Sendable {
    package var id: AgencyID
    package var code: String
    package var name: String
}

/// What a certificate's holder is for.
package enum Role: String, Sendable, CaseIterable {
    /// A consumer or publisher system of an agency.
    case consumer
    /// LGSP itself.
    case gateway
    /// Runs the cluster and the catalogue; has no right to any record by that.
    case administrator
}

/// A system that holds a certificate. Found by role, agency and code, which are the certificate's URI.
package struct Principal: Equatable, Sendable {
    package var id: PrincipalID
    /// The system's name within its agency.
    package var code: String
    package var agency: AgencyID
    package var role: Role
    package var name: String
    /// What row conditions may compare with, as `$principal.name`.
    package var attributes: [Attribute]
    package var active: Bool
    /// What issuers' tokens call it: at most one name for each issuer, in the order of the issuers' numbers.
    package var identities: [Identity] = []
    /// Whether it proposes and decides for its agency. Only a consumer can.
    package var steward = false
    /// Whether the stewards' pages let it upload, and show it its own agency's personal data. Only a steward can.
    package var clerk: Bool = false
    /// Whether it has only what a system of any other agency would have, and its agreements. Only a consumer can.
    package var isLimited: Bool = false

    /// Whether it has the owner's rights to the dataset, while it is active. No other rule makes a principal the owner.
    package func owns(_ dataset: Dataset) -> Bool { role == .consumer && agency == dataset.owner && !isLimited }

    /// Whether it decides for its agency. A limited one could otherwise approve its own agreements.
    package var actsAsSteward: Bool { steward && !isLimited }

    /// Nobody in particular. No catalogue has it, so no agreement can name it and no write be by it.
    package static let anonymous = Principal(
        id: .anonymous, code: "anonymous", agency: AgencyID(rawValue: 0), role: .consumer, name: "", attributes: [], active: true)

    /// Any system of the agency. No catalogue has it: for reading a state that serves nobody, as the owner of a dataset would.
    package static func anyone(of agency: AgencyID) -> Principal {
        Principal(id: PrincipalID(.max), code: "", agency: agency, role: .consumer, name: "", attributes: [], active: true)
    }

    package struct Attribute: Equatable, Sendable {
        package var name: String
        /// A string, or a list whose texts ascend.
        package var value: Value
    }

    package struct Identity: Equatable, Sendable {
        package var issuer: IssuerID
        package var value: String
    }
}

/// Who may see a dataset without an agreement.
package enum DatasetClass: String, Sendable, CaseIterable {
    /// Every principal sees the fields of sensitivity `public`.
    case open
    /// Every principal sees the fields of sensitivity `public` and `internal`.
    case sharedByDefault
    /// Only agreements give rights.
    case sharedOnRequest

    /// Classes that the regulation keeps out of the repository, with what is said to who tries.
    static let refused: [String: String] = [
        "secret": "state secrets are not kept in the shared repository",
        "internal": "an agency's internal data is not kept in the shared repository",
        "temporary": "temporary data is not kept in the shared repository",
    ]

    /// The most sensitive data that it shows to every principal; nil if it shows them nothing.
    package var showsUpTo: Sensitivity? {
        switch self {
        case .open: .public
        case .sharedByDefault: .internal
        case .sharedOnRequest: nil
        }
    }
}

package enum DatasetKind: String, Sendable, CaseIterable {
    case data
    /// A shared list of codes; values of other datasets may be bound to its keys.
    case codeList
    case masterData
}

/// A dataset: a schema, an owner, a class.
package struct Dataset: Equatable, Sendable {
    package var id: DatasetID
    package var code: String
    package var name: String
    package var owner: AgencyID
    package var sharing: DatasetClass
    package var kind: DatasetKind
    /// What the record's key is called in files and tables.
    package var keyName: String
    /// The key's heading for people; nil where that is its name.
    package var keyTitle: String?
    /// How carefully the keys are to be handled: who sees a record sees its key.
    package var keySensitivity = Sensitivity.public
    /// Where a record has the number of the person whom it is about.
    package var person: Person?
    /// Its changes are kept, so that consumers can follow it by WATCH.
    package var keepsChanges = false
    /// Its secondary indexes, built or not, listed or replaced, by ascending numbers.
    package var indexes: [IndexDefinition] = []
    package var schema: Schema
    /// The number that the next new field gets.
    package var nextField: UInt16
    /// `entered` as its number, or 0. It fits the padding here, so copying a dataset costs no more.
    var enteredDay: Int32 = 0
    /// The day on which it came into the catalogue; nil if that was below `Level.datesDatasets`.
    package var entered: LocalDay? { enteredDay == 0 ? nil : LocalDay(rawValue: enteredDay) }
    /// What its owner tells people; apart, since datasets are copied on the way of each write. Where it is there, the time
    /// of the last change is kept with the records' figures.
    package var told: Told?
    package var about: AboutDataset? { told.map { told in switch told { case let .about(about): about } } }

    /// Behind one reference, as `told`; nil where all of it is as in a new dataset.
    var kept: Kept?

    package indirect enum Told: Equatable, Sendable { case about(AboutDataset) }
    indirect enum Kept: Equatable, Sendable { case care(Care) }

    /// What few datasets have. Only `listed`, `keyParts` and `successors` are in the document.
    struct Care: Equatable, Sendable {
        var listed = false
        var keyParts: [FieldID] = []
        var successors: CodeSuccessors = CodeSuccessors()
        var reviewed: Stamp?
        var confirmed: Stamp?
        var pauses = Pauses()
    }

    var care: Care {
        get { if case let .care(care)? = kept { care } else { Care() } }
        set { kept = newValue == Care() ? nil : .care(newValue) }
    }

    /// Whether every registered system can find it, also without a right to it. Such a dataset has `about`.
    package var listed: Bool {
        get { care.listed }
        set { care.listed = newValue }
    }

    /// When its entry in the catalogue was last found right.
    package var reviewed: Stamp? {
        get { care.reviewed }
        set { care.reviewed = newValue }
    }

    /// When its records were last found current.
    package var confirmed: Stamp? {
        get { care.confirmed }
        set { care.confirmed = newValue }
    }

    /// A pause keeps everybody but the owner from its records.
    package var pauses: Pauses {
        get { care.pauses }
        set { care.pauses = newValue }
    }

    package enum Person: Equatable, Sendable {
        case key
        case field(FieldID)
    }

    /// The fields that are `personal` or `sensitive`.
    package var personalFields: FieldMask { FieldMask(schema.fields.lazy.filter { $0.sensitivity >= .personal }.map(\.id)) }
}

/// What an agreement allows.
@usableFromInline package struct Actions: OptionSet, Hashable, Sendable {
    @usableFromInline package let rawValue: UInt16
    @inlinable package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// As every set has it; asked of each record, so without a protocol's detours.
    @inlinable package func contains(_ other: Actions) -> Bool { rawValue & other.rawValue == other.rawValue }

    package static let get = Actions(rawValue: 1)
    package static let scan = Actions(rawValue: 2)
    package static let count = Actions(rawValue: 4)
    package static let watch = Actions(rawValue: 8)
    package static let export = Actions(rawValue: 16)
    package static let write = Actions(rawValue: 32)
    /// To write values of unique columns, and so to learn whether they are taken.
    package static let probe = Actions(rawValue: 64)
    /// With `write`: to add records that have no other fields, and so to learn whether their keys are taken.
    package static let add = Actions(rawValue: 128)
    /// To ask whether a record has given values in all fields of the agreement. It shows nothing.
    package static let match = Actions(rawValue: 256)
    package static let read: Actions = [.get, .scan, .count, .watch, .export]
    /// The actions by which a plan counts as seeing everything. They decide conditions of writes at released levels, so
    /// they never change: `watch` shows what `scan` shows, and `export` is reserved.
    package static let served: [Actions] = [.get, .scan, .count]

    package static let names: [(String, Actions)] = [
        ("get", .get), ("scan", .scan), ("count", .count), ("watch", .watch), ("export", .export), ("write", .write),
        ("add", .add), ("probe", .probe), ("match", .match),
    ]

    /// All but `match`, as formats with one byte have them.
    package var byte: UInt8 { UInt8(truncatingIfNeeded: rawValue) }

    package init(byte: UInt8) { rawValue = UInt16(byte) }
}

package enum AgreementState: String, Sendable, CaseIterable {
    case proposed, approved, suspended, revoked, ended
}

/// The unit of permission: a provider lets a consumer do some actions with some fields of the records that fulfil a condition.
package struct Agreement: Equatable, Sendable {
    package enum Consumer: Hashable, Sendable {
        case principal(PrincipalID)
        case agency(AgencyID)
        case group(GroupID)

        package var isGroup: Bool { if case .group = self { true } else { false } }
    }

    /// What the dataset's owner has said of an agreement, through its steward or by a letter.
    package enum OwnersWord: UInt8, Sendable { case consent = 1, suspension }

    package var id: AgreementID
    package var code: String
    package var dataset: DatasetID
    package var consumer: Consumer
    package var actions: Actions
    package var fields: FieldMask
    package var condition: Condition?
    package var purpose: String
    /// In force from this time of the log, and before that one.
    package var from: LogTime?
    package var until: LogTime?
    package var state: AgreementState
    /// The dataset's `nextField` when the agreement first had all fields. 0 until then, and only then does `fields: "*"` add
    /// any. Nil in one that was made below `Level.three`.
    package var starBound: UInt16?
    /// Records with personal data that it shows in a day; nil for any number.
    package var recordsADay: UInt32?
    /// Whether a request must name a case to be shown personal data by it, or to ask by `match`.
    package var isCaseRequired: Bool = false
    /// The number of the letter or of the national portal's request.
    package var reference: String?

    // No document has what follows.

    /// Who proposed it, who last approved, refused, withdrew or revoked it, and who last suspended it.
    package var proposed: Stamp?
    package var decided: Stamp?
    package var suspended: Stamp?
    /// Who last extended it.
    package var extended: Stamp?
    /// Nil until its terms change at `Level.extendsTerms`. Read `shortening`.
    var notedShortening: Shortening?
    /// The first `decided`: past months are counted by it, and its act is `approve` if the agreement was ever approved.
    package var answered: Stamp?
    /// While a pause is in force the agreement grants nothing.
    package var pauses = Pauses()
    /// Whether a steward has once decided on it, or an approval has narrowed it. Files then need a new reference.
    package var isOwnersDecision = false
    /// The last one; nil if the owner has said nothing. An administrator's own suspension does not hide it.
    package var ownersWord: OwnersWord?
    /// The references that it had before, at most `Limits.pastReferences`.
    package var pastReferences: [String] = []
    /// Whether it has allowed to write every field at `Level.knowsAdding`, and has lost none since.
    var wasWhole: Bool = false
    /// What was decided about single members of its group, ascending by their codes.
    package internal(set) var memberStates: [MemberState] = []
    /// Nil unless this is an expansion.
    package internal(set) var membership: GroupMembership?

    /// Takes over all that no document has.
    package mutating func keepStewardship(of other: Agreement) {
        (proposed, decided, suspended, pauses) = (other.proposed, other.decided, other.suspended, other.pauses)
        (isOwnersDecision, pastReferences, answered) = (other.isOwnersDecision, other.pastReferences, other.answered)
        ownersWord = other.ownersWord
        extended = other.extended
        notedShortening = other.notedShortening
        wasWhole = other.wasWhole
        memberStates = other.memberStates
    }
}

extension Level {
    /// Whether entries are judged by these rules:
    /// - A key is at least as sensitive as its parts.
    /// - A principal can be `limited`.
    /// - A member that is stopped under one agreement waits under the next, and letters about members stay with them.
    /// - A document can say what is `withdrawn`.
    package var grantsNothingByOmission: Bool { self >= .eight }

    /// How many objects of a kind can be made. A catalogue that has more keeps them.
    ///
    /// Nodes tell the digests and indexes of all datasets, and the certificates of all principals, in one frame each.
    func countMax(of kind: ObjectKind) -> Int {
        guard boundsCatalogue else { return Limits.catalogueObjects }
        return switch kind {
        case .agency, .dataset: 5_000
        case .principal: 20_000
        case .group: Limits.groups
        default: Limits.catalogueObjects
        }
    }
}

/// The kinds of object; the raw value is the first byte of an object's key in the store.
package enum ObjectKind: UInt8, Sendable, CaseIterable {
    case agency = 1
    case principal = 2
    case dataset = 3
    case agreement = 4
    case issuer = 5
    case revocation = 6
    case rules = 7
    case group = 8

    package var name: String { "\(self)" }
    package init?(name: some StringProtocol) {
        guard let kind = Self.allCases.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else { return nil }
        self = kind
    }
}
