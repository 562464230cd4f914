import Localization

/// One thing that `kho deploy` does. Each can be repeated, and none deletes data.
enum Step: Equatable {
    /// Completes the secrets directory.
    case secrets
    /// These three change files, and restart nothing.
    case install([String]), certify([String]), configure([String])
    /// Stops nodes that no rolling restart can upgrade.
    case stop([String])
    /// Stops `khod`, and renames the data directory.
    case setAside([String])
    /// Makes the data directory if there is none, and starts or restarts `khod`.
    case start([String])
    case form([String])
    case add(String), promote(String), replace(String, by: String), remove(String)
    /// Takes the id of a predecessor.
    case fence(String)
    /// A rolling restart.
    case restart([String])
    /// Raises a level that is not served, after a backup on a storage node.
    case upgrade(backingUp: String?)
    /// Enters the principals of `kho-http`, and the stewards' issuer.
    case register
    /// Starts the archive's units and `kho-http`.
    case serve([String])
    case backup(String), drill(String)
    /// Replaces the certificates of a node or of a purpose of `kho-http`, and revokes the older ones.
    case revoke(String)

    /// The nodes that it concerns.
    var nodes: [String] {
        switch self {
        case .secrets, .fence, .upgrade, .register: []
        case .install(let names), .certify(let names), .configure(let names), .setAside(let names), .start(let names),
            .stop(let names), .form(let names), .restart(let names), .serve(let names):
            names
        case .add(let name), .promote(let name), .replace(let name, _), .remove(let name), .backup(let name),
            .drill(let name), .revoke(let name):
            [name]
        }
    }

    /// What it does, after the names of its nodes.
    func phrase(installing version: String) -> Message {
        switch self {
        case .secrets: "create or renew the files in secrets/"
        case .install: "install release \(version)"
        case .certify: "issue or renew the certificates"
        case .configure: "write the configuration"
        case .stop: "stop, since this release cannot be upgraded while it serves"
        case .setAside: "stop, and move the data directory aside"
        case .start: "start the node"
        case .form: "form the cluster"
        case .add: "join the cluster"
        case .promote: "become a voter"
        case .replace(_, let successor): "leave the cluster, and give the vote to \(successor)"
        case .remove: "leave the cluster"
        case .fence(let id): "fence the old cluster \(id)"
        case .restart: "restart, one at a time"
        case .upgrade(let name?): "store a backup on \(name), and raise the cluster's level, which cannot be undone"
        case .upgrade(nil): "raise the cluster's level, which cannot be undone"
        case .register: "register kho-http in the catalogue"
        case .serve: "start the other services"
        case .backup: "store a backup"
        case .drill: "run the drill"
        case .revoke: "get a new certificate, and revoke all older ones"
        }
    }
}
