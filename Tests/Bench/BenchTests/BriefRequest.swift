import BenchMeasure

@testable import kho_bench

extension TargetSession.Request {
    /// A tenth of a second on one connection.
    static var brief: Self {
        let environment = RunEnvironment(
            processor: "", processors: 2, memoryBytes: 1 << 30, kernel: "Linux", diskSyncNanoseconds: nil,
            build: "debug", revision: "0", loadBefore: 0)
        return Self(
            shape: LoadShape(connections: 1, depth: 1), warmUpSeconds: 0, seconds: 0.1, threads: 1, seed: 1,
            environment: environment)
    }
}
