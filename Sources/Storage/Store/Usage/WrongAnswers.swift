import Catalogue
import Core
import Cryptography
import LMDB

/// The questions by MATCH that a query node has answered with no. The state counts them for each day, agreement and
/// key, so that all nodes stop a guesser together, and no restart forgets one.
///
///     day i32 | to the end: subject, 16 bytes
package struct WrongAnswers: Equatable, Sendable {
    /// Stands for an agreement's account and a key. It is keyed, so that no entry or row tells a person's number.
    package struct Subject: Hashable, Sendable {
        fileprivate let high: UInt64, low: UInt64
    }

    package let day: LocalDay
    /// Each counts once more.
    package let subjects: [Subject]

    package init(day: LocalDay, subjects: [Subject]) {
        self.day = day
        self.subjects = subjects
    }

    func encode(into out: inout ByteWriter) {
        out.write(day.rawValue)
        for subject in subjects { subject.encode(into: &out) }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        day = LocalDay(rawValue: try reader.readInt32())
        var subjects: [Subject] = []
        while !reader.isAtEnd { subjects.append(try Subject(high: reader.readUInt64(), low: reader.readUInt64())) }
        self.subjects = subjects
    }
}

extension WrongAnswers.Subject {
    /// The subject of an account's questions about a key.
    package init(account: String, key: [UInt8], in catalogue: Catalogue) {
        var text = ByteWriter()
        text.write16("match")
        text.write16(account)
        let code = HMACSHA256.authenticate(text.bytes + key, key: catalogue.tokenKey)
        high = code[..<8].reduce(0) { $0 << 8 | UInt64($1) }
        low = code[8..<16].reduce(0) { $0 << 8 | UInt64($1) }
    }

    fileprivate func encode(into out: inout ByteWriter) {
        out.write(high)
        out.write(low)
    }

    fileprivate func rowKey(on day: LocalDay) -> [UInt8] {
        UsageRows.key(.wrongAnswers) { out in
            out.write(day.rawValue ^ .min)
            encode(into: &out)
        }
    }
}

extension ReadView {
    /// How often the subject has got a no on this day, up to 255.
    package func wrongAnswers(to subject: WrongAnswers.Subject, on day: LocalDay) throws(StoreError) -> UInt8 {
        try UsageRows.value(of: subject.rowKey(on: day), reader.transaction, databases)?.first ?? 0
    }
}

extension Applier {
    /// Counts the answers. An entry that is repeated after a lost outcome counts twice, which only stops a guesser sooner.
    func take(
        _ answers: WrongAnswers, at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome {
        guard catalogue.level.answersQuestions else { throw .unknownCommand(entry.index) }
        for subject in answers.subjects {
            let key = subject.rowKey(on: answers.day)
            let count = try UsageRows.value(of: key, transaction, databases)?.first ?? 0
            try set(key, to: [min(count, 254) + 1], in: .usage, &transaction)
        }
        let today = min(answers.day, LocalDay(at: entry.time.milliseconds))
        try forget([.wrongAnswers], beforeEveOf: today, most: 2 * Limits.wrongAnswersPerEntry, &transaction)
        return .written(entry.index)
    }
}

extension Limits {
    /// Subjects in one entry.
    package static let wrongAnswersPerEntry: Int = 1_024
    /// The noes for one key after which an agreement's questions about it stop until midnight. Typing errors need two
    /// or three, and guessing a birthday 180.
    package static let wrongAnswersADay: UInt8 = 5
}
