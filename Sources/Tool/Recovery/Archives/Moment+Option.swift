import Console
import Core
import Localization
import Records
import Replay

extension Moment {
    /// Parses an option's value: a log index, also as `kho` groups it, or what `TimeOption` takes. A day means its
    /// beginning.
    package init(_ text: String, of option: String, now: Int64 = WallClock.now()) throws(CommandError) {
        if text.wholeMatch(of: /[0-9]+|[0-9]{1,3}(?:[,.][0-9]{3})+/) != nil, let index = Int64(text.filter(\.isNumber))
        {
            self = .index(LogIndex(UInt64(index)))
            return
        }
        guard TimeOption(text) != .malformed,
            let time = try TimeOption.moment(text, of: option, isEnd: false, now: now)
        else {
            throw .usage(
                "\(option) must be a log index, or a time such as '2026-12-28 10:01' or 6h, not \"\(text)\"")
        }
        self = .time(LogTime(milliseconds: time))
    }

    /// The moment in a sentence.
    package var phrase: Message {
        switch self {
        case .end: "the end of the archive"
        case .index(let index): "log index \(HumanText.grouped(index.rawValue))"
        case .time(let time): TimeOption.phrase(time.milliseconds)
        }
    }
}

extension ArchivePoint {
    /// The entry in a sentence.
    package var phrase: Message {
        "log index \(HumanText.grouped(index.rawValue)), written at \(TimestampText.write(time.milliseconds))"
    }
}
