import ArgumentParser

/// The client's files.
struct CertificateOptions: ParsableArguments {
    @Option(help: ConnectionHelp.cert, completion: .file())
    var cert: String?
    @Option(help: ConnectionHelp.certKey, completion: .file())
    var certKey: String?
    @Option(help: ConnectionHelp.ca, completion: .file())
    var ca: String?
}
