import Core
import Glibc

// The way from libFuzzer to a target; which one, the environment variable KHO_FUZZ_TARGET says.

private func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

private let target: FuzzTarget = {
    let name = variable("KHO_FUZZ_TARGET") ?? ""
    guard let found = FuzzTarget.all.first(where: { $0.name == name }) else {
        print("KHO_FUZZ_TARGET is one of: " + FuzzTarget.all.map(\.name).joined(separator: " "))
        fflush(nil)
        _exit(64)
    }
    return found
}()

/// Puts the target's seeds into the folder KHO_FUZZ_CORPUS: those among the cases may be older than the code.
@_cdecl("LLVMFuzzerInitialize")
public func initialize(_ count: UnsafeMutableRawPointer?, _ arguments: UnsafeMutableRawPointer?) -> CInt {
    guard let corpus = variable("KHO_FUZZ_CORPUS") else { return 0 }
    do {
        for (number, seed) in try target.seeds().enumerated() {
            try SystemDisk.shared.open("\(corpus)/seed-\(number)", .replace).write(seed, at: 0)
        }
    } catch {
        print("the seeds of \(target.name) cannot be written: \(error)")
        fflush(nil)
        _exit(1)
    }
    return 0
}

@_cdecl("LLVMFuzzerTestOneInput")
public func testOneInput(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    do {
        try target.run(Array(UnsafeBufferPointer(start: start, count: count)))
    } catch {
        print("finding of \(target.name): \(error)")
        fflush(nil)
        abort()
    }
    return 0
}

@_silgen_name("LLVMFuzzerRunDriver")
func runDriver(
    _ count: UnsafeMutablePointer<CInt>, _ arguments: UnsafeMutablePointer<UnsafeRawPointer>,
    _ test: @convention(c) (UnsafePointer<UInt8>?, Int) -> CInt
) -> CInt

/// SwiftPM links this name as `main`, in place of libFuzzer's own.
@_cdecl("kho_fuzz_main")
public func fuzz(_ count: CInt, _ arguments: UnsafeRawPointer) -> CInt {
    var count = count
    var arguments = arguments
    return runDriver(&count, &arguments) { testOneInput($0, $1) }
}
