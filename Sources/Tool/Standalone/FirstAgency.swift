/// The agency that `kho start` registers, with its one system.
package enum FirstAgency {
    /// The agency's code.
    package static let code = "my-agency"
    static let system = "owner"
    static let name = "My agency"
}
