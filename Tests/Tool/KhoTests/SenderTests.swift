import Archive
import Console
import Core
import Recovery
import SimulatedDisk
import TestSeed
import Testing

/// The senders between a simulated disk and an `UnreliableStore`. The machine is put back to a snapshot once.
@Suite struct SenderTests {
    @Test(arguments: [false, true]) func nothingIsLostAndEveryLostHistoryIsFound(isFolder: Bool) throws {
        var found = 0
        for round in 0..<40 {
            let run = try SenderRun(seed: TestSeed.value(round: round), isFolder: isFolder)
            run.play()
            if run.hasLostHistory { found += 1 }
        }
        #expect(found >= 10, "too few histories were lost to show anything")
    }

    @Test(arguments: [false, true]) func theSenderMayBeKilledAtEveryStep(isFolder: Bool) throws {
        func play(_ prepare: (SenderRun) -> Void) throws -> SenderRun {
            let run = try SenderRun(seed: TestSeed.value, isFolder: isFolder)
            run.store.isSound = true
            prepare(run)
            run.play()
            return run
        }
        let whole = try play { _ in }
        #expect(whole.hasLostHistory && whole.kills == 0)
        for call in 0..<whole.store.calls { #expect(try play { $0.store.killAt = call }.kills == 1) }
        for call in 1...whole.diskCalls { #expect(try play { $0.killAtDiskCall = call }.kills == 1) }
    }

    /// Such a sender believes that it has inspected the series.
    @Test func aSenderThatWasPutBackWithItsMemoryNoticesAnotherNote() throws {
        let run = try SenderRun(seed: 1, isFolder: false)
        run.store.isSound = true
        run.addPiece(day: 1)
        run.round()
        var other = PieceSender(from: ArchiveFolder("/archive", disk: run.disk), to: run.store)
        try other.send(at: MonotonicTime(nanoseconds: 0))
        let lost = SenderRun.series + "/2026-12-01/7-9.piece"
        try run.store.write([9], to: lost)
        try run.store.write(Array("30\n2026-12-01/7-9.piece\n".utf8), to: "ends/" + SenderRun.series)
        run.addPiece(day: 1)
        try other.send(at: MonotonicTime(nanoseconds: 0).adding(milliseconds: 60_000))
        #expect(run.disk.contents("/archive/fetched/" + lost) == [9])
        #expect(run.store.files.keys.count { $0.hasPrefix("ends/" + SenderRun.series + "~") } == 1)
    }

    @Test func aFileThatCannotBeStoredHoldsBackOnlyTheNote() throws {
        let run = try SenderRun(seed: 1, isFolder: false)
        run.store.isSound = true
        for day in 1...2 { run.addPiece(day: day) }
        let first = SenderRun.series + "/2026-12-01"
        run.store.refused = first + "/" + run.disk.list("/archive/" + first)[0]
        run.round()
        #expect(run.store.files.keys.map { $0.hasPrefix(SenderRun.series + "/2026-12-02/") } == [true])
    }

    @Test func aDayIsListedOnlyForItsFirstPiece() throws {
        let run = try SenderRun(seed: 1, isFolder: false)
        run.store.isSound = true
        var sender = PieceSender(from: ArchiveFolder("/archive", disk: run.disk), to: run.store)
        var counts: [Int] = []
        for _ in 0..<3 {
            run.addPiece(day: 1)
            try sender.send(at: MonotonicTime(nanoseconds: 0))
            try sender.send(at: MonotonicTime(nanoseconds: 0))
            counts.append(run.store.calls)
        }
        #expect(counts == [counts[0], counts[0] + 2, counts[0] + 4], "an upload and its sync")
    }
}

/// A node that writes pieces, notes and backups, and its senders. It checks after each round and each upload.
private final class SenderRun {
    static let series: String = "pieces/c/n1"

    let store: UnreliableStore
    var disk: SimulatedDisk { store.disk }
    /// Counted over the senders' calls on both disks.
    var killAtDiskCall: Int?
    private(set) var diskCalls: Int = 0
    private(set) var kills: Int = 0
    /// Whether the store has a piece that the snapshot lacks.
    private(set) var hasLostHistory: Bool = false

    private var random: SeededRandom
    private var now: MonotonicTime = MonotonicTime(nanoseconds: 0)
    private var senders: (pieces: PieceSender, backups: BackupSender)?
    /// The files of the present history. Their first byte is the history's number.
    private var written: [(path: String, bytes: [UInt8])] = []
    private var history: UInt8 = 0
    private var index: Int = 0

    init(seed: UInt64, isFolder: Bool) throws {
        random = SeededRandom(seed: seed)
        store = UnreliableStore(seed: seed, isFolder: isFolder, disk: SimulatedDisk(seed: seed))
        let days = (1...3).map { "\(Self.series)/2026-12-0\($0)" }
        for folder in days + days.map({ "outbox/" + $0 }) + ["ends/pieces/c"] {
            let parts = ("archive/" + folder).split(separator: "/")
            for end in parts.indices { _ = try disk.makeFolder("/" + parts[...end].joined(separator: "/")) }
        }
        disk.syncAll()
    }

    func play() {
        store.willStore = { [unowned self] in check(storing: $0, $1) }
        work(day: 1)
        let snapshot = (disk: disk.copy(seed: random.next()), written: written, index: index)
        history = 1
        work(day: 2)
        hasLostHistory = store.files.contains { $0.key.hasPrefix("pieces/") && $0.value.bytes.first == 1 }

        store.disk = snapshot.disk
        store.expiring = Self.series + "/2026-12-01"
        (written, index, senders, history) = (snapshot.written, snapshot.index, nil, 2)
        work(day: Int.random(in: 2...3, using: &random))
        let wasSound = store.isSound
        store.isSound = true
        round()
        // A power cut may put files back into the outbox, and a listing may be outdated by an expiry.
        if kills > 0 || !wasSound { round() }
        for file in written { #expect(store.keeps(file.bytes, as: file.path) && !waits(file.path), "\(file.path)") }
        let note = "ends/" + Self.series
        #expect(store.files[note]?.bytes == disk.contents("/archive/" + note))
    }

    /// Names repeat after the rewind, since most pieces have one entry.
    func addPiece(day: Int) {
        let last = index + (Int.random(in: 0..<4, using: &random) == 0 ? 2 : 1)
        let name = "2026-12-0\(day)/\(101 + index)-\(100 + last).piece"
        index = last
        add(Self.series + "/" + name)
        disk.absorb("/archive/ends/" + Self.series, Array("30\n\(name)\n".utf8))
        disk.syncAll()
    }

    func round() {
        let folder = ArchiveFolder("/archive", disk: disk)
        var running = senders ?? (PieceSender(from: folder, to: store), BackupSender(from: folder, to: store))
        let before = disk.calls
        if let call = killAtDiskCall { disk.plan(.kill, atCall: before + call - diskCalls) }
        now = now.adding(milliseconds: 60_000)
        _ = try? running.pieces.send(at: now)
        try? running.backups.send(inspected: running.pieces.inspected)
        diskCalls += disk.calls - before
        senders = running
        if disk.isKilled || store.hasKilled {
            (senders, store.killAt, killAtDiskCall) = (nil, nil, nil)
            kills += 1
            disk.cutPower()
        }
        for file in written where !waits(file.path) {
            #expect(store.keeps(file.bytes, as: file.path), "\(file.path) has left the outbox too early")
        }
    }

    private func work(day: Int) {
        add("n1-\(history).kho")
        for _ in 0..<2 {
            for _ in 0..<Int.random(in: 1...2, using: &random) { addPiece(day: day) }
            for _ in 0..<(store.isSound ? 1 : 3) { round() }
        }
    }

    private func add(_ path: String) {
        written.append((path, [history, UInt8(index), 7]))
        for folder in ["/archive/", "/archive/outbox/"] { disk.absorb(folder + path, [history, UInt8(index), 7]) }
    }

    private func waits(_ path: String) -> Bool { disk.contents("/archive/outbox/" + path) != nil }

    private func check(storing path: String, _ bytes: [UInt8]) {
        if hasLostHistory {
            let cut = disk.copy(seed: 1)
            cut.cutPower()
            let day = "/archive/fetched/\(Self.series)/2026-12-02"
            let fetched = cut.list(day).filter { $0.hasSuffix(".piece") }.map { cut.contents(day + "/" + $0)?.first }
            #expect(fetched.contains(1), "\(path) is sent before the lost history is found")
            #expect(path != "last/backup.kho", "the lost history's last backup is replaced")
        }
        guard path == "ends/" + Self.series else { return }
        let named = Self.series + "/" + String(decoding: bytes, as: UTF8.self).split(separator: "\n")[1]
        let piece = written.first { $0.path == named }
        #expect(piece.map { store.keeps($0.bytes, as: named) } == true, "the note is ahead of \(named)")
    }
}
