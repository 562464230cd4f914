/// The agency that `kho start` registers, with its one system.
package enum FirstAgency {
    package static let code = "my-agency"
    static let system = "owner"
    static let name = "My agency"
}
