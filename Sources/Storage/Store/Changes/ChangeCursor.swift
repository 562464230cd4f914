import Core

/// A position among the stored changes: the last one that was examined, or the end of an entry.
package struct ChangeCursor: Comparable, Sendable {
    package var index: LogIndex
    /// Which row of the entry, and which change of that row. Both are `.max` at the entry's end.
    package var part: UInt16, change: UInt16
    /// The entry's time.
    package var time: LogTime

    package init(index: LogIndex, part: UInt16, change: UInt16, time: LogTime) {
        (self.index, self.part, self.change, self.time) = (index, part, change, time)
    }

    /// The cursor after everything that is applied.
    package init(endOf state: AppliedState) {
        self.init(index: state.position.index, part: .max, change: .max, time: state.time)
    }

    package static func < (a: ChangeCursor, b: ChangeCursor) -> Bool {
        (a.index, a.part, a.change) < (b.index, b.part, b.change)
    }
}

/// What a reader does with a row that it is offered.
package enum RowIntake: Sendable {
    /// It takes the row, and more.
    case more
    /// It takes the row, and no more.
    case last
    /// It does not take the row, which is offered again from the cursor that comes back.
    case refused
}
