import BenchMeasure
import CLoadSockets
import Foundation
import Synchronization

/// Keeps the threads of loads and the servers on processors of their own.
///
/// The whole process moves to the targets' processors, so that every server that it starts inherits them. Only the
/// threads of a load leave for the generator's.
package enum Affinity {
    /// Processors that a mask holds: the most that Linux can be built for.
    package static let processorsMax = 8_192

    private static let generator = Mutex<[Int]?>(nil)

    /// The processors on which the calling thread may run, ascending.
    package static var allowed: [Int] {
        var mask = [UInt](repeating: 0, count: processorsMax / UInt.bitWidth)
        guard kho_get_affinity(0, processorsMax / 8, &mask) > 0 else { return [] }
        return (0..<processorsMax).filter { mask[$0 / UInt.bitWidth] >> ($0 % UInt.bitWidth) & 1 == 1 }
    }

    /// Applies to the rest of the process's life. Call it before a server is started.
    package static func apply(_ placement: Placement) throws {
        let home = placement.targets.isEmpty ? placement.generator : placement.targets
        // A thread that is not moved yet may start another one, so the list is read until it has no new ones.
        var moved: Set<Int32> = []
        while true {
            let all = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/task").compactMap { Int32($0) }
            let threads = all.filter { moved.insert($0).inserted }
            if threads.isEmpty { break }
            for thread in threads { try confine(thread, to: home) }
        }
        generator.withLock { $0 = placement.generator }
    }

    /// Moves the calling thread to the generator's processors, if there is a placement.
    static func joinGenerator() throws(ProtocolFailure) {
        if let processors = generator.withLock({ $0 }) { try confine(0, to: processors) }
    }

    /// Thread 0 is the caller. A thread that has ended is no error.
    private static func confine(_ thread: Int32, to processors: [Int]) throws(ProtocolFailure) {
        var mask = [UInt](repeating: 0, count: processorsMax / UInt.bitWidth)
        for number in processors { mask[number / UInt.bitWidth] |= 1 << (number % UInt.bitWidth) }
        guard kho_set_affinity(thread, processorsMax / 8, mask) == 0 || errno == ESRCH else {
            let reason = String(cString: strerror(errno))
            throw ProtocolFailure("a thread cannot be moved to processors \(Placement.list(processors)): \(reason)")
        }
    }
}
