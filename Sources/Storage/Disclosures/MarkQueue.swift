import Core

/// What a process knows about the marks of its log that the cluster may lack. A pure value.
struct MarkQueue {
    typealias Place = DisclosureMark.Place

    /// The first file that this process writes. Marks for earlier ones can only come from the files.
    let first: LogFile
    /// The newest marks that the writer has cut, ascending. The first of a process has the start of `first` as its
    /// `previous`.
    private(set) var held: [DisclosureMark] = []
    /// Where the writer has cut its last mark. Everything before is durable.
    private(set) var end: Place
    /// Whether the cluster may lack a mark before `end`.
    private(set) var lacksMarks: Bool
    private var isAbandoned = false
    /// Places whose hash is known to fit the files.
    private var trusted: [(place: Place, hash: [UInt8])] = []
    /// Two places with no line between them, as the files have shown.
    private var emptyStretch: ClosedRange<Place>?

    /// Since when lines have had no mark in the cluster, in milliseconds since 1970.
    private(set) var unmarkedSince: Int64?
    /// The same of the lines after `end`.
    private var uncutSince: Int64?

    init(first: LogFile, at time: Int64) {
        self.first = first
        end = Place(file: first.number, bytes: 0)
        lacksMarks = first.number > 1
        unmarkedSince = lacksMarks ? time : nil
    }

    /// Takes what a turn of the writer has left.
    mutating func add(_ marks: [DisclosureMark], hasUncutLines: Bool, at time: Int64) {
        guard !isAbandoned else { return }
        if let last = marks.last {
            held = (held + marks).suffix(Limits.disclosureHeldMarks)
            (end, lacksMarks, uncutSince) = (last.place, true, nil)
        }
        if hasUncutLines, uncutSince == nil { uncutSince = time }
        if lacksMarks || hasUncutLines, unmarkedSince == nil { unmarkedSince = time }
    }

    /// The marks in memory that come after a place, and where they begin.
    func held(after place: Place) -> (marks: [DisclosureMark], start: Place) {
        let marks = held.filter { $0.previous >= place }
        return (marks, marks.first?.previous ?? end)
    }

    /// Whether the files must be read to check the cluster's last mark, or to get from it to `start`.
    func needsFiles(from last: DisclosureMark?, to start: Place) -> Bool {
        let place = last?.place ?? .zero
        let known = trusted + held.map { ($0.place, $0.hash) }
        if let last, !known.contains(where: { $0.place == place && $0.hash == last.hash }) { return true }
        return place < start && emptyStretch != place...start
    }

    /// The log is left, and gets no more marks.
    mutating func abandon() { (held, lacksMarks, isAbandoned) = ([], false, true) }

    /// Notes that the files have no line from one place to the other.
    mutating func noteEmpty(from place: Place, to start: Place) { if place < start { emptyStretch = place...start } }

    /// Notes that the cluster has `last`, which fits, and that `missing` continue it as far as `known`.
    mutating func note(last: DisclosureMark?, missing: [DisclosureMark], known: Place) {
        trusted = ((last.map { [$0] } ?? []) + missing).map { ($0.place, $0.hash) }
        held.removeAll { $0.place <= last?.place ?? .zero }
        if missing.isEmpty, known == end { (lacksMarks, unmarkedSince) = (false, uncutSince) }
    }
}
