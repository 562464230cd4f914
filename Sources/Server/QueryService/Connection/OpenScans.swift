import Gate

/// The scans in flight of one connection, by stream. A pure value.
///
/// A lookup is none of them unless it becomes a scan, so credit that comes before that is kept for it.
struct OpenScans {
    private var scans: StreamTable<ScanState> = StreamTable()
    private var earlyCredit: StreamTable<Int> = StreamTable()

    var isEmpty: Bool { scans.isEmpty && earlyCredit.isEmpty }
    var entries: [(stream: UInt32, value: ScanState)] { scans.entries }

    subscript(stream: UInt32) -> ScanState? { scans[stream] }

    /// Adds a scan whose first step is still to come.
    mutating func add(_ scan: ScanState, on stream: UInt32) {
        scans[stream] = scan
        if let batches = earlyCredit.remove(stream) { _ = scan.nextStep(granting: batches, on: stream) }
    }

    /// Keeps credit for a request in flight that is no scan yet.
    mutating func keepCredit(_ batches: Int, on stream: UInt32) {
        earlyCredit[stream] = (earlyCredit[stream] ?? 0) + batches
    }

    mutating func remove(_ stream: UInt32) {
        scans.remove(stream)
        earlyCredit.remove(stream)
    }
}
