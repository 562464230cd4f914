import Core
import Foundation
import Records
import Synchronization
import Testing

@testable import Store

/// A look at the state is of one moment, whatever comes in between.
@Suite struct ReadViewTests {
    @Test func scansAreTheSameWithoutThePageReader() throws {
        let world = try Fixture()
        try world.makeWorld()
        _ = try world.write((100..<900).map { try world.put("units", "u\($0)", []) })
        func scans() throws -> [[String]] {
            let longest = Array("u5".utf8) + [UInt8](repeating: 0x7A, count: Limits.recordKeyBytes - 2)
            return try [world.keys("units"), world.keys("units", prefix: Array("u2".utf8)), world.keys("units", from: .after(longest)), world.keys("houses")]
        }
        let (with, directory) = (try scans(), world.store.directory)
        try world.store.checkpoint()
        try world.close()
        world.store = try StateStore(directory: directory, cluster: world.cluster, options: .init(mapBytes: 64 << 20, readsPages: false))
        #expect(try scans() == with && with.map(\.count) == [800, 100, 300, 0])
    }

    @Test func itCountsAsALook() throws {
        let world = try Fixture()
        let store = world.store
        #expect(try store.withReadView { _ in store.openReadViews } == 1)
        #expect(store.openReadViews == 0)
        #expect(throws: StoreError.self) { try store.withReadView { _ throws(StoreError) -> Void in throw StoreError.badSnapshot("as if") } }
        #expect(store.openReadViews == 0)
    }

    /// It keeps neither the state that another took the place of nor its files.
    @Test func anotherStateIsSeenOnceItIsInstalled() throws {
        let world = try Fixture()
        try world.makeWorld()
        _ = try world.write([try world.put("units", "u1", [(1, .string("x"))])])
        let other = try Fixture()
        let old = Weak(other.store.open.generation)
        #expect(old.generation != nil)
        let source = try world.store.exportSnapshot()
        let sink = try other.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        // A look that is under way ends on the state on which it began.
        let records = try other.store.withReadView { view throws(StoreError) in
            try other.store.install(sink)
            return try view.figures().count
        }
        #expect(records == 0)
        #expect(old.generation == nil, "somebody keeps the old state open")
        #expect(try other.store.withReadView { $0.state.position } == world.store.applied.position)
        #expect(try other.generations() == ["g-2"])
    }

    private final class Weak {
        weak let generation: Generation?
        init(_ generation: Generation) { self.generation = generation }
    }

    private final class Shared: Sendable {
        let isOver = Atomic(false), looks = Atomic(0), faults = Atomic(0)
    }

    /// Threads look without rest while entries are applied and other states take this one's place: each look is of one moment, and none is older than the one before it.
    @Test func manyLookWhileStatesChange() throws {
        let world = try Fixture()
        try world.makeWorld()
        let store = world.store
        // Each entry from here on makes one record.
        let entries = store.applied.position.index.rawValue
        let shared = Shared()
        let threads = (0..<3).map { _ in
            let done = DispatchSemaphore(value: 0)
            Thread.detachNewThread {
                var last = LogIndex(0)
                while !shared.isOver.load(ordering: .relaxed) {
                    let index = try? store.withReadView { view throws(StoreError) in
                        let records = try view.figures().reduce(0) { $0 + $1.figures.records }
                        let isOfOneMoment = view.catalogue.policyIndex == view.state.policyIndex && records == view.state.position.index.rawValue - entries
                        return isOfOneMoment ? view.state.position.index : LogIndex(0)
                    }
                    if index.map({ $0 < last }) ?? true { shared.faults.add(1, ordering: .relaxed) }
                    last = index ?? last
                    shared.looks.add(1, ordering: .relaxed)
                }
                done.signal()
            }
            return done
        }
        for round in 0..<30 {
            for i in 0..<10 { _ = try world.write([try world.put("units", "u\(round)-\(i)", [(1, .string("x"))])]) }
            // The same state again: a snapshot of it takes its place.
            let source = try store.exportSnapshot()
            let sink = try store.beginInstall(source.header)
            while let chunk = try source.nextChunk() { try sink.write(chunk) }
            try store.install(sink)
        }
        shared.isOver.store(true, ordering: .relaxed)
        for done in threads { done.wait() }
        #expect(shared.faults.load(ordering: .relaxed) == 0)
        #expect(shared.looks.load(ordering: .relaxed) > 0)
        #expect(store.openReadViews == 0)
    }
}
