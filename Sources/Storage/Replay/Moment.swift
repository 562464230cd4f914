import Core

/// A place in a cluster's history, as a person names it.
package enum Moment: Equatable, Sendable {
    /// After the last entry that the archive has.
    case end
    /// After the entry with this index.
    case index(LogIndex)
    /// After the last entry that is not later than this time.
    case time(LogTime)
}

/// An entry's index and time.
package struct ArchivePoint: Equatable, Sendable {
    package var index: LogIndex
    package var time: LogTime

    package init(index: LogIndex, time: LogTime) { (self.index, self.time) = (index, time) }

    func isBefore(_ moment: Moment) -> Bool {
        switch moment {
        case .end: true
        case .index(let other): index < other
        case .time(let other): time < other
        }
    }

    func isAfter(_ moment: Moment) -> Bool {
        switch moment {
        case .end: false
        case .index(let other): index > other
        case .time(let other): time > other
        }
    }
}

/// The history from one entry to another.
package struct ArchivePeriod: Equatable, Sendable {
    package var start: ArchivePoint
    package var end: ArchivePoint

    /// Both bounds are included.
    func contains(_ moment: Moment) -> Bool { !start.isAfter(moment) && !end.isBefore(moment) }
}
