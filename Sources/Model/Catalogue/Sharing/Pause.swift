import Core
import Records

/// A suspension with notice, of an agreement or of a dataset. It begins and ends by the log's time, like a term.
package struct Pause: Equatable, Sendable {
    /// The pause is in force from the log time `from` until just before `until`.
    package var from: LogTime
    package var until: LogTime
    /// Who announced it, with the reason.
    package var announced: Stamp

    package init(from: LogTime, until: LogTime, announced: Stamp) {
        (self.from, self.until, self.announced) = (from, until, announced)
    }

    package func isInForce(at time: LogTime) -> Bool {
        // A pause that began with its announcement stays in force when a recovery sets the log's time back.
        (from <= time || from == announced.time) && time < until
    }

    /// The pause as `meta` shows it: `{from, until, announced}`.
    package var document: Document {
        [
            "from": .string(TimestampText.write(from.milliseconds)),
            "until": .string(TimestampText.write(until.milliseconds)), "announced": announced.document,
        ]
    }
}

/// An object's one pause, and when the last one before it ended: positions of WATCH from before that stay bad.
package struct Pauses: Equatable, Sendable {
    /// The latest pause: announced, in force or over.
    package private(set) var last: Pause?
    /// The end of the latest pause that had begun when it was replaced or cancelled.
    private var earlierEnd: LogTime?
    /// A dataset's last `Limits.pastReferences` references with which administrators have changed a steward's pause.
    var letters: [String] = []

    package init() {}

    /// Announces a pause in the place of the last one, or cancels that with nil.
    ///
    /// - Parameter time: the entry's time.
    package mutating func set(_ pause: Pause?, at time: LogTime) {
        if let last, last.from <= time { earlierEnd = min(last.until, time) }
        last = pause
    }

    /// The pause that is announced or in force.
    package func pending(at time: LogTime) -> Pause? { last.flatMap { time < $0.until ? $0 : nil } }

    package func isInForce(at time: LogTime) -> Bool { last?.isInForce(at: time) ?? false }

    /// The end of the latest pause that is over at this time.
    package func resumed(by time: LogTime) -> LogTime? {
        // After the log's time was set back, an end in the future would void every new position.
        let earlierEnd = earlierEnd.flatMap { $0 <= time ? $0 : nil }
        guard let last, last.until <= time else { return earlierEnd }
        return max(last.until, earlierEnd ?? last.until)
    }

    // Layout: earlier end i64, the least for none · pause bool, and then from i64, until i64, stamp ·
    // letters, each string16.

    func encoded() -> [UInt8] {
        var out = ByteWriter()
        out.write(earlierEnd?.milliseconds ?? .min)
        out.write(last != nil)
        if let last {
            out.write(last.from.milliseconds)
            out.write(last.until.milliseconds)
            last.announced.encode(into: &out)
        }
        for letter in letters { out.write16(letter) }
        return out.bytes
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            var pauses = Pauses()
            let end = try reader.readInt64()
            if end != .min { pauses.earlierEnd = LogTime(milliseconds: end) }
            if try reader.readBool() {
                let from = LogTime(milliseconds: try reader.readInt64())
                let until = LogTime(milliseconds: try reader.readInt64())
                guard from < until else { throw .invalid(at: reader.position, "a pause ends before it begins") }
                pauses.last = Pause(from: from, until: until, announced: try Stamp(from: &reader))
            }
            while !reader.isAtEnd { pauses.letters.append(try reader.readString16()) }
            return pauses
        }
    }
}
