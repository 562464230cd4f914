import Core

/// One event of the disclosure log. Members that are empty are not written.
package struct DisclosureLine: Equatable, Sendable {
    package enum Event: String, Sendable, CaseIterable {
        /// Personal data of these records was shown.
        case read
        /// A scan or a count selected records by personal data, or a MATCH asked about a record.
        case asked
        /// An administrator had the access to a record explained.
        case explained
        /// An administrator or a steward searched the log.
        case searched
        /// All reads of a principal in a dataset, in at most ten minutes.
        case counts
        /// The answer with this id was never sent, so its lines are void. They stay charged.
        case dropped

        /// `DisclosureLine.charge` of a line with so many keys.
        func charge(keys: Int) -> UInt64 { self == .read ? UInt64(keys) : self == .asked ? 1 : 0 }
    }

    /// One part of what was asked for, such as `filter`.
    package struct Criterion: Equatable, Sendable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) { (self.name, self.value) = (name, value) }
    }

    /// Milliseconds since 1970. The log sets it when it writes the line.
    package var time: Int64 = 0
    /// The node's name. The log sets it.
    package var node = ""
    package var event: Event
    /// `disclosure` in the answer's info; 0 where there is no answer.
    package var id: UInt64 = 0
    /// The applied index of the state that was read.
    package var index: UInt64 = 0
    /// `role/agency/system`, or `anonymous`.
    package var principal: String
    /// The certificate's principal, where it presented another one's token.
    package var gateway = ""
    /// In a `counts` line, the agency that owns the dataset.
    package var owner = ""
    package var dataset = ""
    /// `GET`, `MULTIGET`, `SCAN`, `COUNT`, `WATCH`, `MATCH`, or that of a write.
    package var operation = ""
    /// Codes of agreements, or `owner`. An agreement that has the code `owner` is `agreement/owner`. One with a group
    /// is followed by `@` and the member.
    package var right: [String] = []
    /// The personal fields that were shown, or that the filter names.
    package var fields: [String] = []
    /// Makes a `read` line that of a *lookup*, which stands for an `asked` line with these fields too. See `parts`.
    package var askedFields: [String] = []
    package var purpose = ""
    /// The request stated no purpose, so `purpose` is that of its agreements.
    package internal(set) var isUnstated: Bool = false
    package var caseNumber = ""
    package var endUser = ""
    /// Which of `purpose`, `case` and `endUser` come from a signed token.
    package var signed: [String] = []
    /// An `asked` line has prefix, from, to and filter here, and a lookup's its filter. `explained` and `searched` have
    /// the options except key and person.
    package var selection: [Criterion] = []
    /// An `asked` line has the keys that its filter names, and those of the one person whom its key bounds single out.
    /// That of a count also has the only record that matched.
    package var keys = TextList()
    /// The keys were absent or hidden, and are written as `notFound`.
    package var isNotFound = false
    /// For each key its person's number, or null. Empty if the dataset names none. A `searched` line may have a person
    /// without a key.
    package var persons = TextList()
    /// In a `counts` line, the day of the reads, which may be the one before the line's time.
    package var day: LocalDay?
    /// The sums of a `counts` line.
    package var counts = ReadCounts()

    package init(_ event: Event, principal: String) { (self.event, self.principal) = (event, principal) }

    /// What `right` says of the dataset's owner.
    package static let ownerRight = "owner"
    /// The parts of a selection that have the count of a batch's unchanged operations, and the number of a load.
    package static let unchangedCriterion: String = "unchanged", loadCriterion: String = "load"
    /// The part of a selection that has the answer to a MATCH: `yes` or `no`.
    package static let answerCriterion: String = "answer"
    private static let agreementNamedOwner = "agreement/owner"

    /// Takes the purposes of its agreements, unless it has one.
    package mutating func assume(purposes: [String]) {
        guard purpose.isEmpty else { return }
        purpose = purposes.filter { !$0.isEmpty }.joined(separator: "; ")
        isUnstated = !purpose.isEmpty
    }

    /// What `right` says of an agreement.
    package static func right(ofAgreement code: String) -> String { code == ownerRight ? agreementNamedOwner : code }

    /// The agreement's code in one of `agreements`.
    package static func agreement(in account: String) -> String {
        String(decoding: account.utf8.prefix { $0 != UInt8(ascii: "@") }, as: UTF8.self)
    }

    /// The accounts that `right` names: the codes of agreements, each with its member if it has one.
    package var agreements: [String] {
        right.compactMap { $0 == Self.ownerRight ? nil : $0 == Self.agreementNamedOwner ? Self.ownerRight : $0 }
    }

    /// What the line counts against the `recordsADay` of each of its agreements.
    package var charge: UInt64 { event.charge(keys: keys.count) + (isLookup ? 1 : 0) }

    var isLookup: Bool { event == .read && !askedFields.isEmpty }

    /// The lines that this one stands for: for a lookup's an `asked` and a `read` line, and otherwise itself.
    package var parts: [DisclosureLine] {
        guard isLookup else { return [self] }
        var read: DisclosureLine = self
        read.askedFields = []
        var asked: DisclosureLine = read
        (asked.event, asked.fields, asked.keys, asked.persons) = (.asked, askedFields, TextList(), TextList())
        read.selection = []
        return [asked, read]
    }

    /// What a `counts` line adds to a mark; nil for other lines.
    var usage: DisclosureMark.Usage? {
        guard event == .counts else { return nil }
        let key: UsageKey = UsageKey(owner: owner, dataset: dataset, principal: principal)
        return DisclosureMark.Usage(day: day ?? LocalDay(at: time), key: key, counts: counts)
    }
}
