import Core
import HTTPGateway
import Records

/// What is wrong with an answer, and what to do about it.
struct Fault: Sendable {
    /// The input's name; nil if it concerns none.
    let input: String?
    let text: String
}

/// Reads a form's answers into a verb's request, and collects all faults. The node judges the request again.
struct Answers: Sendable {
    let data: FormData
    private let words: Words
    private let today: LocalDay
    private var members: [Document.Member] = []
    private(set) var faults: [Fault] = []

    init(_ data: FormData, _ visit: Visit) {
        self.data = data
        words = visit.words
        today = visit.today
    }

    var request: Document { .object(members) }
    var reason: String? { request.filled("reason") }

    mutating func set(_ member: StewardVerb.Member, _ value: Document) {
        members.removeAll { $0.name == member.rawValue }
        members.append(Document.Member(member.rawValue, value))
    }

    mutating func set(_ member: StewardVerb.Member, day: LocalDay) {
        set(member, .string(CalendarDate(day: day.rawValue).text))
    }

    mutating func set(_ member: StewardVerb.Member, names: [String]) { set(member, .array(names.map { .string($0) })) }

    mutating func fail(_ input: String, _ text: String) { faults.append(Fault(input: input, text: text)) }

    /// Takes a text as the member of the same name.
    ///
    /// - Parameter missing: the fault of an empty answer; nil if that is allowed.
    mutating func takeText(_ member: StewardVerb.Member, missing: String? = nil) {
        let text: String = data[member.rawValue]
        let excess: Int = text.unicodeScalars.count - member.fittingCharacters(of: text)
        if excess > 0 {
            let count: String = words.number(UInt64(excess))
            fail(member.rawValue, words.say("The text is too long. Characters to remove: \(count)"))
        } else if !text.isEmpty {
            set(member, .string(text))
        } else if let missing {
            fail(member.rawValue, missing)
        }
    }

    /// A day from today on; nil if the answer is empty or faulty.
    mutating func day(_ input: String, missing: String? = nil) -> LocalDay? {
        guard !data[input].isEmpty else {
            if let missing { fail(input, missing) }
            return nil
        }
        guard let day = Typed.day(data[input]) else {
            fail(input, words.noDay)
            return nil
        }
        guard day < today else { return day }
        let typed: String = words.day(day)
        fail(input, words.say("\(typed) has passed. Enter today or a later day"))
        return nil
    }

    /// The ticked fields: at least one.
    mutating func fields() -> [String] {
        let names: [String] = data[all: "field"]
        if names.isEmpty {
            fail("field", words.say("Tick at least one field beside the one that identifies each record"))
        }
        return names
    }

    /// The ticked actions: at least one, and no `watch` without `scan`.
    mutating func actions() -> [String] {
        let names: [String] = data[all: "action"]
        if names.isEmpty {
            fail("action", words.say("Tick at least one way to use the records"))
        } else if names.contains("watch"), !names.contains("scan") {
            let (watch, scan): (String, String) = (words.action("watch"), words.action("scan"))
            fail("action", words.say("“\(watch)” works only together with “\(scan)”"))
        }
        if names.contains("add"), !names.contains("write") {
            let (add, write) = (words.action("add"), words.action("write"))
            fail("action", words.say("“\(add)” works only together with “\(write)”"))
        }
        return names
    }

    /// Takes the box of `Controls.caseRule`.
    mutating func takeCaseRule() { if !data["caseRequired"].isEmpty { set(.caseRequired, true) } }

    /// The daily limit; nil if the answer is faulty, or is empty where there is no limit yet. `match` needs one.
    mutating func limit(atMost current: Int64?) -> Int64? {
        if data["limit"].isEmpty, current == nil {
            let match = words.action("match")
            if data[all: "action"].contains("match") { fail("limit", words.say("“\(match)” needs a daily limit")) }
            return nil
        }
        let highest = current ?? Int64(UInt32.max)
        if let limit = Typed.whole(data["limit"]), (1...highest).contains(limit) { return limit }
        let most = words.number(UInt64(clamping: highest))
        fail("limit", words.say("Enter a daily limit from 1 to \(most)"))
        return nil
    }
}

extension Words {
    var noDay: String { say("Enter a real day as day/month/year, such as 31/12/2027") }
    var questionsAreLimited: String { say("Questions of yes or no need a limit, and each counts as one record.") }
}

extension StewardVerb.Member {
    /// The input that holds the member; nil if none does.
    var input: String? {
        switch self {
        case .consumer, .consumerAgency: "consumer"
        case .consumerGroup: "group"
        case .members: "member"
        case .fields: "field"
        case .actions: "action"
        case .condition: "conditions"
        case .recordsADay: "limit"
        case .purpose, .reference, .reason, .from, .until, .caseRequired: rawValue
        default: nil
        }
    }

    /// How many of the text's characters the catalogue takes. It measures a reason in bytes, and others in characters.
    fileprivate func fittingCharacters(of text: String) -> Int {
        guard self == .reason else { return self == .purpose ? Limits.reasonBytes : Limits.nameBytes }
        var bytes: Int = 0
        return Array(text.unicodeScalars).prefix { scalar in
            bytes += UTF8.width(scalar)
            return bytes <= Limits.reasonBytes
        }.count
    }
}
