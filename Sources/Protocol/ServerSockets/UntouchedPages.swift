import Core
import Glibc
@_spi(CustomByteBufferAllocator) import NIOCore
import Synchronization

/// Memory for buffers that are allocated long before they are used: it is not resident until it is written to, and
/// goes back to the system when it is freed.
///
/// One mapping of the process is divided into slots of equal size. A buffer that outgrows its slot, or finds none, is
/// on the heap. Shared by all event loops.
enum UntouchedPages {
    /// Whole pages for NIOSSL's larger buffer, which takes two TLS records.
    private static let slotBytes = max(32 << 10, Int(getpagesize()))
    /// Two slots for each connection, and some for the other ports of the process.
    private static let slots = 2 * (Limits.connections + 1_000)

    /// Addresses of the mapping; none if the system refused it.
    private static let region: Range<Int> = {
        let bytes = slots * slotBytes
        let start = mmap(nil, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
        guard start != MAP_FAILED else { return 0..<0 }
        // One huge page would make 64 slots resident.
        madvise(start, bytes, MADV_NOHUGEPAGE)
        return Int(bitPattern: start)..<Int(bitPattern: start) + bytes
    }()

    /// Addresses of the slots that were freed, and of the first one that was never used.
    private static let unused = Mutex((freed: [Int](), next: region.lowerBound))
    /// Calls of `withAllocator` in progress.
    private static let callers = Atomic(0)

    /// Lends an allocator of such memory. A buffer keeps its allocator for its copies; after the call that allocator
    /// uses the heap, so that copies on a busy connection cost no system call.
    static func withAllocator(_ body: (ByteBufferAllocator) throws -> Void) rethrows {
        callers.add(1, ordering: .relaxed)
        defer { callers.subtract(1, ordering: .relaxed) }
        try body(allocator)
    }

    private static let allocator = ByteBufferAllocator(
        allocate: { UntouchedPages.allocate($0) }, reallocate: { UntouchedPages.reallocate($0, from: $1, to: $2) },
        deallocate: { UntouchedPages.deallocate($0) }, copy: { $0.copyMemory(from: $1, byteCount: $2) })

    private static func allocate(_ bytes: Int) -> UnsafeMutableRawPointer? {
        guard callers.load(ordering: .relaxed) > 0, bytes <= slotBytes else { return malloc(bytes) }
        let slot = unused.withLock { unused -> Int? in
            if let slot = unused.freed.popLast() { return slot }
            guard unused.next < region.upperBound else { return nil }
            defer { unused.next += slotBytes }
            return unused.next
        }
        return slot.flatMap { UnsafeMutableRawPointer(bitPattern: $0) } ?? malloc(bytes)
    }

    private static func reallocate(
        _ old: UnsafeMutableRawPointer?, from oldBytes: Int, to bytes: Int
    ) -> UnsafeMutableRawPointer? {
        guard let old, region.contains(Int(bitPattern: old)) else { return realloc(old, bytes) }
        guard bytes > slotBytes else { return old }
        guard let new = malloc(bytes) else { return nil }
        new.copyMemory(from: old, byteCount: min(oldBytes, slotBytes))
        deallocate(old)
        return new
    }

    private static func deallocate(_ memory: UnsafeMutableRawPointer) {
        let address = Int(bitPattern: memory)
        guard region.contains(address) else { return free(memory) }
        madvise(memory, slotBytes, MADV_DONTNEED)
        unused.withLock { $0.freed.append(address) }
    }
}
