/// What `kho-bench changes` or `kho-bench indexes` found.
package struct TrialResult: Codable, Sendable {
    package var environment: RunEnvironment
    /// Every figure, with its rounds. The names say the sizes.
    package var aims: [Aim] = []
    /// If one has failed, no figure counts.
    package var checks: [CheckResult] = []
    package var warnings: [String] = []

    package init(environment: RunEnvironment) { self.environment = environment }
}
