import Archive
import Core
import Store

/// The lane of one rewrite, with a low priority: all work on the copy but the switch. A failure ends only the rewrite.
final class RewriteLane: LaneWork {
    enum Item: Sendable {
        case checkRoom
        case copy
        /// Copies the rest without pauses.
        case hurry
        case apply([LogEntry])
        case closeOldFile
        /// Notes the time, once the old file is closed.
        case finish(LogTime)
    }

    /// What goes on without a further item.
    private enum Work {
        case none
        case copying
        case closing(thenNoting: LogTime?)
    }

    /// Also the pause between two pieces of the old file that are freed.
    private static let pollMilliseconds: UInt64 = 20

    private let lane: Lane<Item>
    private let context: ReplicaContext
    private let copy: StateCopy
    private let reply: RewriteReply
    private let work: LaneOwned<Work> = .init(.none)
    private let isPaced: LaneOwned<Bool> = .init(true)

    init(_ context: ReplicaContext, copy: StateCopy, reply: @escaping RewriteReply) {
        (self.context, self.copy, self.reply) = (context, copy, reply)
        lane = Lane(.rewrite, host: context.host)
    }

    func start() { lane.start(self) }
    func post(_ item: Item) { lane.post(item) }
    /// Has the copy closed. Not while the apply lane has it.
    func close() { lane.close() }
    /// The same, and waits for it.
    func stop() { lane.stop() }

    // MARK: The work

    func begin() -> LanePause {
        context.host.standBack()
        return .untilPosted
    }

    func take(_ items: [Item]) -> LanePause {
        do throws(RewriteFailure) {
            for item in items { try carryOut(item) }
            switch exchange(&work.value, with: .none) {
            case .none: return .untilPosted
            case .copying: return try copyChunk()
            case .closing(let time): return try closeOldFile(thenNoting: time)
            }
        } catch {
            reply(.failed(error))
            return .untilPosted
        }
    }

    func end() {
        copy.close()
        reply(.closed)
    }

    private func carryOut(_ item: Item) throws(RewriteFailure) {
        switch item {
        case .checkRoom:
            try checkRoom()
            reply(.hasRoom)
        case .copy:
            try growing(copy.begin)
            work.value = .copying
        case .hurry: isPaced.value = false
        case .apply(let entries):
            try growing { () throws(StoreError) in try copy.apply(entries) }
            if let index = copy.applied { reply(.reached(index)) }
        case .closeOldFile: work.value = .closing(thenNoting: nil)
        case .finish(let time): work.value = .closing(thenNoting: time)
        }
    }

    private func copyChunk() throws(RewriteFailure) -> LanePause {
        let begin: MonotonicTime = context.host.now()
        guard let bytes = try growing(copy.copyChunk) else {
            if let index = copy.applied { reply(.reached(index)) }
            return .untilPosted
        }
        guard !copy.isInTheWay else { throw .outrun }
        try growing(copy.writeOut)
        work.value = .copying
        guard isPaced.value else { return .until(begin) }
        let nanoseconds: Int = bytes * 1_000_000_000 / max(1, context.options.snapshotBytesPerSecond)
        return .until(MonotonicTime(nanoseconds: begin.nanoseconds + UInt64(nanoseconds)))
    }

    private func closeOldFile(thenNoting time: LogTime?) throws(RewriteFailure) -> LanePause {
        guard copy.closeOldFile() else {
            work.value = .closing(thenNoting: time)
            return .until(context.host.now().adding(milliseconds: Self.pollMilliseconds))
        }
        guard let time else { return .untilPosted }
        do throws(StoreError) { try copy.finish(at: time) } catch { throw RewriteFailure(error) }
        reply(.finished)
        return .untilPosted
    }

    /// Does something that may grow the copy. The room is checked after it, and explains an error if it is short.
    private func growing<Value>(_ body: () throws(StoreError) -> Value) throws(RewriteFailure) -> Value {
        let result: Result<Value, StoreError> = .init(catching: body)
        if case .failure(let error) = result, error.isDamage { throw RewriteFailure(error) }
        try checkRoom()
        return try result.mapError { RewriteFailure($0) }.get()
    }

    /// Counts as if the copy were removed, as it will be when somebody reads the numbers.
    private func checkRoom() throws(RewriteFailure) {
        // This is `low_space`. Four times that includes what a disclosure log keeps.
        let low: Int = context.options.lowDiskBytes - context.options.keptDiskBytes
        let needed: Int = copy.expectedBytes + Limits.spareSpaceFactor * min(low, .max / 8)
        let free: Int = context.machine.freeDiskBytes
        guard free >= needed - copy.bytes else { throw .noRoom(neededBytes: needed, freeBytes: free + copy.bytes) }
    }
}
