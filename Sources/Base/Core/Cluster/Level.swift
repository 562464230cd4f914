/// What entries of the log make: a number in the replicated state, which an administrator raises.
///
/// Nodes of different releases apply one log, and must make one state of it. So whatever changes what an entry makes,
/// corrections included, waits for a level of its own; `kho cluster upgrade` raises the level once every member knows
/// it. What a released level means never changes. What readers are shown does not depend on it, except by `fold()`.
package struct Level: RawRepresentable, Hashable, Comparable, Sendable {
    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// The behaviour of release 0.1.0. A state that names no level has this one.
    package static let first = Level(rawValue: 0)

    /// From release 0.2.0 on:
    /// - What a document leaves out of an object stays as it is, `null` takes it away, and only a verb gives back a
    ///   right that was taken (`Catalogue.completed`).
    /// - Objects can be deleted, and one entry can hold several changes of the catalogue.
    /// - Names are measured in letters, not in bytes.
    /// - A condition's `|` and `%` are characters of their own before or after one that combines with them.
    /// - Text has no characters newer than `TextRules.newestCharacters` (`boundsCharacters`).
    /// - Rights are applied as the documents promise them (`correctsRights`).
    /// - There are issuers of tokens, and principals have identities there (`knowsIssuers`).
    /// - Datasets have what people and harvesters read about them, and the time of their last change (`knowsAbout`).
    package static let completedDocuments = Level(rawValue: 1)

    /// From release 0.3.0 on: certificates can be revoked (`knowsRevocations`).
    package static let revocations = Level(rawValue: 2)

    /// From release 0.4.0 on:
    /// - A right that was taken away stays so, whatever files are applied (`keepsWithdrawals`).
    /// - A write is refused if a name that it used may have moved (`checksDescriptions`).
    /// - Issuers can require more forms of claims (`knowsClaimForms`).
    /// - A dataset's key has a title (`knowsKeyTitles`).
    /// - Reads are logged and counted; datasets name their person, and agreements have a daily limit
    ///   (`logsDisclosures`).
    /// - Datasets can keep their changes for WATCH (`knowsChanges`).
    /// - Datasets can have indexes, and agreements the action `probe` (`knowsIndexes`).
    /// - There are rules, stewards, listed datasets, stamps and pauses (`knowsStewardship`).
    package static let three = Level(rawValue: 3)

    /// From release 0.5.0 on:
    /// - Every value of the state has a checksum (`checksEverything`).
    /// - Deleted fields and idle sessions leave the state without further writes (`sweepsDeletedData` of Store).
    /// - An owner can erase a record, and a write can require that none was erased since (`knowsErasures` of Store).
    /// - The state knows where a disclosure log may be incomplete, and which losses were recorded (`knowsLogGaps`).
    /// - A position of WATCH names the history that it is from (`knowsHistories`).
    /// - A replaced index stays in force until its successor is built (`keepsReplacedIndexes`).
    /// - New indexes have folding 2, and those of folding 1 are replaced (`foldsAllPunctuation`).
    /// - An approval can narrow the actions, and a verb can be bound to the catalogue that it was tried on
    ///   (`guardsDecisions`). A new dataset keeps the day of its entry (`datesDatasets`).
    package static let four = Level(rawValue: 4)

    /// From release 0.6.0 on:
    /// - An owner can extend agreements, which remember whether an administrator has shortened them (`extendsTerms`).
    /// - A steward can have the mark `clerk` (`knowsClerks`).
    /// - A step of an index's build can be short (`knowsShortSteps`).
    package static let five = Level(rawValue: 5)

    /// From release 0.7.0 on:
    /// - A build can insert entries in the order of its index (`knowsIndexHints`).
    /// - A batch says that its unchanged rows were left out (`notesOmittedRows`).
    /// - A file can narrow an agreement that was extended (`narrowsExtendedAgreements`).
    /// - A write can depend on the values that its writer sees (`comparesShownValues`).
    /// - A dataset can name the fields of which its key is made (`knowsKeyParts`).
    package static let six = Level(rawValue: 6)

    /// From release 0.8.0 on:
    /// - A catalogue takes fewer agencies, principals and datasets than agreements (`boundsCatalogue`).
    /// - One entry can move identities between principals, in any order (`movesIdentities`).
    /// - A deleted agency leaves its name (`keepsAgencyNames`).
    /// - There are groups, and attributes can be lists (`knowsGroups`).
    /// - An agreement can allow new records without covering every field (`knowsAdding`).
    /// - A cluster logs the fences that it has put on others (`logsFences`).
    /// - The last step of a build says that it is the last (`checksBuildEnds`).
    package static let seven = Level(rawValue: 7)

    /// From release 0.9.0 on:
    /// - A key is as sensitive as its parts, and a principal can be `limited`.
    /// - A member that was withdrawn from one agreement waits in the next, and letters about members stay with them.
    /// - A write cannot contradict `keyFrom` (`checksKeyParts` of Records).
    /// - Query nodes reserve shares of daily limits.
    /// - Every dataset keeps the time of its last change.
    /// - Each node builds an index itself, and unique checks begin when it is ready.
    /// - A cluster that may have forgotten a withdrawal is closed.
    /// - An import is a load, which takes effect as a whole and brings no erased record back (`knowsLoads` of Store).
    package static let eight = Level(rawValue: 8)

    /// The newest level that this build knows.
    package static let newest = eight

    /// The newest level of the last release. Below it a node replicates, and waits for `kho cluster upgrade`.
    package static let oldestServed: Level = seven

    /// Whether a node serves clients, and proposes entries of its own, at this level.
    package var isServed: Bool { self >= .oldestServed }

    /// The first release that knows the level; nil for a level that this build does not know.
    package var release: String? {
        let releases = ["0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0"]
        return Int(rawValue) < releases.count ? releases[Int(rawValue)] : nil
    }

    /// Whether agencies, principals and datasets have limits of their own.
    package var boundsCatalogue: Bool { self >= .seven }

    /// Whether a principal can take an identity that a later change of the same entry gives up.
    package var movesIdentities: Bool { self >= .seven }

    /// Whether the catalogue remembers the name of a deleted agency.
    package var keepsAgencyNames: Bool { self >= .seven }

    /// Whether the catalogue holds groups, agreements with them, and attributes that are lists.
    package var knowsGroups: Bool { self >= .seven }

    /// Whether there is the action `add`, and agreements remember that they have covered every field.
    package var knowsAdding: Bool { self >= .seven }

    /// Whether there is `Command.fence`.
    package var logsFences: Bool { self >= .seven }

    /// Whether a step of no records must complete its index.
    package var checksBuildEnds: Bool { self >= .seven }

    /// Whether an entry can name records that a build is to index ahead of its cursor.
    package var knowsIndexHints: Bool { self >= .six }

    /// Whether a batch says that its unchanged rows were left out.
    package var notesOmittedRows: Bool { self >= .six }

    /// Whether a file can narrow an extended agreement without the owner's letter.
    package var narrowsExtendedAgreements: Bool { self >= .six }

    /// Whether a write can depend on the values that its writer sees.
    package var comparesShownValues: Bool { self >= .six }

    /// Whether a dataset can have `keyFrom`.
    package var knowsKeyParts: Bool { self >= .six }

    /// Whether a step of an index's build can name how many records it covers.
    package var knowsShortSteps: Bool { self >= .five }

    /// Whether stored text is bound to the characters that every replica's runtime knows.
    package var boundsCharacters: Bool { self >= .completedDocuments }

    /// Whether entries are judged by these rules:
    /// - Who may get, scan and count all fields of all records may ask for conditions of writes. At the first level the
    ///   reserved actions `watch` and `export` are needed too.
    /// - An agreement's condition can stand beside the right to write, and bounds it. At the first level it is refused.
    /// - A class that shows no field shows no record, code lists aside. At the first level it shows the keys.
    /// - Keys have a sensitivity, and a class that shows more is refused. At the first level all are public.
    /// - An agreement's condition compares attributes of principals with strings alone.
    /// - An agreement can be applied as it is shown, deleted fields in its condition included.
    package var correctsRights: Bool { self >= .completedDocuments }

    /// Whether the catalogue holds issuers of tokens, and the identities of principals.
    package var knowsIssuers: Bool { self >= .completedDocuments }

    /// Whether datasets have what their owners tell people about them.
    package var knowsAbout: Bool { self >= .completedDocuments }

    /// Whether the catalogue holds revocations of certificates.
    package var knowsRevocations: Bool { self >= .revocations }

    /// Whether entries are judged by these rules:
    /// - A deleted agreement, principal or issuer is remembered, and a document makes it again without force.
    /// - `active: null` does not activate a principal or an issuer.
    /// - `fields: "*"` grants no field that came after the agreement first had them all.
    /// - An added agreement never takes the conditions `absent` and `present` from a writer.
    /// - What is shown can be made in another cluster: agreements on deleted fields, code lists that name themselves.
    /// - The order of a principal's attributes is no change.
    package var keepsWithdrawals: Bool { self >= .three }

    /// Whether a write can say by which catalogue its names became numbers, and is refused if that has changed since.
    package var checksDescriptions: Bool { self >= .three }

    /// Whether `require` takes several values for a claim, names nested claims, and matches one word of `scope`.
    package var knowsClaimForms: Bool { self >= .three }

    /// Whether a dataset's key can have a title.
    package var knowsKeyTitles: Bool { self >= .three }

    /// Whether nodes keep a disclosure log, and the state takes its marks.
    package var logsDisclosures: Bool { self >= .three }

    /// Whether a dataset can say `changes: true`, and the state notes since when rights have held.
    package var knowsChanges: Bool { self >= .three }

    /// Whether a dataset can have secondary indexes, and an agreement the action `probe`.
    package var knowsIndexes: Bool { self >= .three }

    /// Whether the catalogue holds rules, stewards, listed datasets, references, stamps and pauses.
    package var knowsStewardship: Bool { self >= .three }

    /// Whether every value of the state has a checksum.
    package var checksEverything: Bool { self >= .four }

    /// Whether the state holds the times for which a disclosure log may be incomplete.
    package var knowsLogGaps: Bool { self >= .four }

    /// Whether the state can tell its own history from one that was lost.
    package var knowsHistories: Bool { self >= .four }

    /// Whether a replaced index stays in force until its successor is built.
    package var keepsReplacedIndexes: Bool { self >= .four }

    /// Whether new indexes have folding 2.
    package var foldsAllPunctuation: Bool { self >= .four }

    package static func < (a: Level, b: Level) -> Bool { a.rawValue < b.rawValue }
}

extension Level: CustomStringConvertible {
    package var description: String { String(rawValue) }
}
