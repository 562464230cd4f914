import CExpat
import Core
import Glibc

/// What expat may hold for one part: a tag of 4 GiB, a million elements in each other or ever new names would fill the
/// memory otherwise. Its own limit allows a hundred times what was read.
///
/// expat's allocator is told only a size, so the thread knows whose memory it is.
struct XMLMemory: ~Copyable {
    /// Bytes that are left.
    private let left: UnsafeMutablePointer<Int>

    /// A tag may take a quarter of it: a buffer that grows has twice its bytes, and needs the old one meanwhile.
    private static let bytesMax = 16 << 20

    init() {
        left = .allocate(capacity: 1)
        left.initialize(to: Self.bytesMax)
    }

    deinit { left.deallocate() }

    /// Runs what calls expat, whose memory is counted here.
    func counting<Result: ~Copyable>(_ body: () -> Result) -> Result {
        pthread_setspecific(Self.key, left)
        defer { pthread_setspecific(Self.key, nil) }
        return body()
    }

    static var functions: XML_Memory_Handling_Suite {
        XML_Memory_Handling_Suite(
            malloc_fcn: { allocate($0) }, realloc_fcn: { reallocate($0, $1) }, free_fcn: { release($0) })
    }

    fileprivate static let key: pthread_key_t = {
        var key = pthread_key_t()
        let code = pthread_key_create(&key, nil)
        invariant(code == 0, "the system gives no key for a thread's data: \(code)")
        return key
    }()
}

/// Each allocation is preceded by its size, padded to keep the alignment.
private let headerBytes = 16

private func allocate(_ size: Int) -> UnsafeMutableRawPointer? {
    guard let left = pthread_getspecific(XMLMemory.key)?.assumingMemoryBound(to: Int.self), size <= left.pointee,
        let piece = malloc(size + headerBytes)
    else { return nil }
    left.pointee -= size
    piece.storeBytes(of: size, as: Int.self)
    return piece + headerBytes
}

private func reallocate(_ old: UnsafeMutableRawPointer?, _ size: Int) -> UnsafeMutableRawPointer? {
    guard let old else { return allocate(size) }
    guard let new = allocate(size) else { return nil }
    new.copyMemory(from: old, byteCount: min(size, (old - headerBytes).load(as: Int.self)))
    release(old)
    return new
}

private func release(_ piece: UnsafeMutableRawPointer?) {
    guard let piece = piece.map({ $0 - headerBytes }) else { return }
    pthread_getspecific(XMLMemory.key)?.assumingMemoryBound(to: Int.self).pointee += piece.load(as: Int.self)
    free(piece)
}
