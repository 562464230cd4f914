import ArgumentParser

/// The texts of the connection options, which several groups of options declare. `HelpLayout` finds them by these.
enum ConnectionHelp {
    static let endpoints: ArgumentHelp = ArgumentHelp("Query nodes, HOST[:7400], comma-separated.", valueName: "hosts")
    static let adminEndpoints: ArgumentHelp = ArgumentHelp(
        "Nodes' administration addresses, HOST[:7402], comma-separated.", valueName: "hosts")
    static let cert: ArgumentHelp = ArgumentHelp("Client certificate (PEM).", valueName: "file")
    static let certKey: ArgumentHelp = ArgumentHelp("Private key of the certificate (PEM).", valueName: "file")
    static let ca: ArgumentHelp = ArgumentHelp("Certificate of the cluster's authority (PEM).", valueName: "file")
    static let context: ArgumentHelp = ArgumentHelp("Context to use instead of the current one.", valueName: "name")
}
