import Core

/// What a process knows about the marks of its log that the cluster may lack. A pure value.
struct MarkQueue {
    typealias Position = DisclosureMark.Position

    /// The first file that this process writes. Marks for earlier ones can only come from the files.
    let first: LogFile
    /// The newest marks that the writer has cut, ascending. The first of a process has the start of `first` as its
    /// `previous`.
    private(set) var held: [DisclosureMark] = []
    /// Where the writer has cut its last mark. Everything before is durable.
    private(set) var end: Position
    /// Whether the cluster may lack a mark before `end`.
    private(set) var lacksMarks: Bool
    private var isAbandoned = false
    /// Positions whose hash is known to fit the files.
    private var trusted: [(position: Position, hash: [UInt8])] = []
    /// Two positions with no line between them, as the files have shown.
    private var emptyStretch: ClosedRange<Position>?

    /// Since when lines have had no mark in the cluster, in milliseconds since 1970.
    private(set) var unmarkedSince: Int64?
    /// The same time for the lines after `end`.
    private var uncutSince: Int64?

    init(first: LogFile, at time: Int64) {
        self.first = first
        end = Position(file: first.number, bytes: 0)
        lacksMarks = first.number > 1
        unmarkedSince = lacksMarks ? time : nil
    }

    /// Takes what a turn of the writer has left.
    mutating func add(_ marks: [DisclosureMark], hasUncutLines: Bool, at time: Int64) {
        guard !isAbandoned else { return }
        if let last = marks.last {
            held = (held + marks).suffix(Limits.disclosureHeldMarks)
            (end, lacksMarks, uncutSince) = (last.position, true, nil)
        }
        if hasUncutLines, uncutSince == nil { uncutSince = time }
        if lacksMarks || hasUncutLines, unmarkedSince == nil { unmarkedSince = time }
    }

    /// The marks in memory that come after a position, and where they begin.
    func held(after position: Position) -> (marks: [DisclosureMark], start: Position) {
        let marks = held.filter { $0.previous >= position }
        return (marks, marks.first?.previous ?? end)
    }

    /// Whether the files must be read to check the cluster's last mark, or to get from it to `start`.
    func needsFiles(from last: DisclosureMark?, to start: Position) -> Bool {
        let position = last?.position ?? .zero
        let known = trusted + held.map { ($0.position, $0.hash) }
        if let last, !known.contains(where: { $0.position == position && $0.hash == last.hash }) { return true }
        return position < start && emptyStretch != position...start
    }

    /// The log is left, and gets no more marks.
    mutating func abandon() { (held, lacksMarks, isAbandoned) = ([], false, true) }

    /// Notes that the files have no line from one position to the other.
    mutating func noteEmpty(from position: Position, to start: Position) {
        if position < start { emptyStretch = position...start }
    }

    /// Notes that the cluster has `last`, which fits, and that `missing` continue it as far as `known`.
    mutating func note(last: DisclosureMark?, missing: [DisclosureMark], known: Position) {
        trusted = ((last.map { [$0] } ?? []) + missing).map { ($0.position, $0.hash) }
        held.removeAll { $0.position <= last?.position ?? .zero }
        if missing.isEmpty, known == end { (lacksMarks, unmarkedSince) = (false, uncutSince) }
    }
}
