import Glibc
import Testing

extension Trait where Self == ConditionTrait {
    /// Leaves a test out of the short run, since it takes many seconds.
    package static var slow: Self { .disabled(if: isShortRun, "it is slow") }

    /// Leaves a test out of the short run, which installs only what building Kho needs.
    package static func needs(_ program: String) -> Self { .disabled(if: isShortRun, "it needs \(program)") }

    private static var isShortRun: Bool { getenv("KHO_SHORT") != nil }
}
