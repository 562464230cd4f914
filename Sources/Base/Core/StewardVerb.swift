/// The changes that a steward can make to an agreement or a dataset, and the members of their requests.
///
/// The catalogue, both ports, the HTTP routes, the OpenAPI document and `kho` read this table. The raw value is the
/// verb's name on the wire and in the log. The members and their order decide whether a log entry is refused, and with
/// which hint, so changing them needs a new `Level`.
package enum StewardVerb: String, CaseIterable, Sendable {
    case propose = "agreement.propose"
    case withdraw = "agreement.withdraw"
    case approve = "agreement.approve"
    case refuse = "agreement.refuse"
    case suspend = "agreement.suspend"
    case revoke = "agreement.revoke"
    case extend = "agreement.extend"
    case pauseAgreement = "agreement.pause"
    case pauseDataset = "dataset.pause"
    case review = "dataset.review"
    case confirm = "dataset.confirm"
    /// Makes an approved agreement about the dataset with a group.
    case offer = "dataset.offer"

    /// The kind of object that a verb changes.
    package enum Subject: String, Sendable {
        case agreement, dataset
    }

    /// A member of a request. The raw value is its name in the document.
    package enum Member: String, Sendable {
        case code, dataset, consumer, consumerAgency, actions, fields, purpose, from, until, recordsADay
        case reference, reason, urgent, cancel, seen, also, consumerGroup, members, lift, caseRequired
        case condition = "where"
    }

    /// The verb with this `word`; nil if the subject has none.
    package init?(_ subject: Subject, word: String) { self.init(rawValue: subject.rawValue + "." + word) }

    /// The kind of object that the verb changes.
    package var subject: Subject {
        switch self {
        case .propose, .withdraw, .approve, .refuse, .suspend, .revoke, .extend, .pauseAgreement: .agreement
        case .pauseDataset, .review, .confirm, .offer: .dataset
        }
    }

    /// The name without its subject, as URLs and commands have it: `approve`.
    package var word: String { String(rawValue.dropFirst(subject.rawValue.count + 1)) }

    /// Whether a request names an existing object by `code`. A proposal gets its code from the catalogue.
    package var takesCode: Bool { self != .propose }

    /// Whether the verb announces or cancels a pause.
    package var isPause: Bool { self == .pauseAgreement || self == .pauseDataset }

    /// Whether the owner may say by `seen` which state of the object the verb is meant for.
    package var takesSeen: Bool { self == .approve || self == .review || self == .offer || isPause }

    /// The members that a steward may send beside `code`. The node judges `seen` and `lift`, and keeps them out of the
    /// log. Over HTTP a review has the body of the verbs without `seen`.
    package var members: [Member] {
        loggedMembers(at: .newest) + (takesSeen && self != .review ? [.seen] : [])
            + (self == .approve || isPause ? [.lift] : [])
    }

    private func loggedMembers(at level: Level) -> [Member] {
        let members: [Member] = level.knowsGroups ? [.members] : []
        let rule: [Member] = level >= .eight ? [.caseRequired] : []
        return switch self {
        case .propose:
            [
                .dataset, .consumer, .consumerAgency, .actions, .fields, .condition, .purpose, .from, .until,
                .recordsADay, .reference,
            ] + rule
        case .offer:
            [.consumerGroup, .actions, .fields, .condition, .purpose, .from, .until, .recordsADay, .reference] + rule
        case .approve:
            [.fields, .condition, .until, .recordsADay, .reason] + (level.guardsDecisions ? [.actions] : []) + members
                + rule
        case .suspend, .revoke: [.reason] + members
        case .extend: [.until, .reason, .also]
        case .pauseAgreement, .pauseDataset: [.from, .until, .reason, .urgent, .cancel]
        case .withdraw, .refuse, .review, .confirm: [.reason]
        }
    }

    /// The `members` that every request needs.
    package var requiredMembers: [Member] {
        switch self {
        case .propose: [.dataset, .actions, .fields, .purpose]
        case .offer: [.consumerGroup, .actions, .fields, .purpose]
        case .refuse: [.reason]
        case .extend: [.until]
        case .withdraw, .approve, .suspend, .revoke, .pauseAgreement, .pauseDataset, .review, .confirm: []
        }
    }

    /// All members that an entry may have. An administrator who decides for the owner cites its letter in `reference`.
    package func allowedMembers(forAdministrator: Bool, at level: Level) -> [Member] {
        let code: [Member] = takesCode ? [.code] : []
        let letter: [Member] = forAdministrator && (self == .approve || self == .extend || isPause) ? [.reference] : []
        return code + loggedMembers(at: level) + letter
    }
}

extension Level {
    /// Whether an approval can narrow the actions, and a verb can be bound to the catalogue that it was tried on.
    package var guardsDecisions: Bool { self >= .four }

    /// Whether a new dataset keeps the day on which it was entered.
    package var datesDatasets: Bool { self >= .four }

    /// Whether there is the verb `extend`, and agreements remember that an administrator has shortened them.
    package var extendsTerms: Bool { self >= .five }

    /// Whether a steward can have the mark `clerk`.
    package var knowsClerks: Bool { self >= .five }
}
