import Core
import Glibc

/// The seed of the random tests.
package enum TestSeed {
    /// The seed of this process: `KHO_SEED`, or else a new one. It is printed when the first test asks for it.
    package static let value: UInt64 = {
        let seed = getenv("KHO_SEED").flatMap { UInt64(String(cString: $0)) } ?? SystemRandom.uint64()
        print("KHO_SEED=\(seed)")
        return seed
    }()

    /// The seed of one of several rounds of a test. Round 0 has the seed of the process.
    package static func value(round: Int) -> UInt64 { value &+ UInt64(round) &* 0x9E37_79B9_7F4A_7C15 }
}
