/// A `kho-http` process in front of a `LocalCluster`, on ports of its own. Its owner ends it.
package struct LocalHTTP {
    package let port: Int
    package let monitor: Int
    /// The path of its files without their extensions: `toml`, `out` for the request log, and `err`.
    package let files: String
    package let process: ChildProcess

    /// Its plain address.
    package var url: String { "http://127.0.0.1:\(port)" }

    /// A server that runs already, such as a proxy in front of `kho-http`.
    package init(port: Int, monitor: Int, files: String, process: ChildProcess) {
        self.port = port
        self.monitor = monitor
        self.files = files
        self.process = process
    }

    /// Writes the configuration and starts the process, without waiting for it.
    ///
    /// - Parameters:
    ///   - certificate: the name of a gateway's certificate that the cluster has issued.
    ///   - url: the public address, if it is not the plain one.
    ///   - nodes: the addresses that it asks, if they are not those of all query nodes.
    ///   - more: lines that continue the table `[listen]`, and further tables.
    package init(
        _ cluster: LocalCluster, certificate: String, url: String? = nil, nodes: [String]? = nil, more: String = "",
        arguments: [String] = []
    ) throws(ProcessError) {
        let ports = HeldPort.forGood(2)
        port = ports[0]
        monitor = ports[1]
        files = "\(cluster.folder)/\(certificate)-\(port)"
        let configuration = """
            nodes = \(nodes ?? cluster.queryNodes.map(\.clientAddress))
            url = "\(url ?? "http://127.0.0.1:\(ports[0])")"
            [tls]
            certificate = "\(cluster.certificates)/\(certificate).crt"
            key = "\(cluster.certificates)/\(certificate).key"
            ca = "\(cluster.certificates)/ca.crt"
            [listen]
            address = "127.0.0.1:\(port)"
            monitor = "127.0.0.1:\(monitor)"
            \(more)

            """
        try Files.write(configuration, to: files + ".toml")
        process = try ChildProcess(
            cluster.programs + "/kho-http", ["--config", files + ".toml"] + arguments, output: files + ".out",
            errors: files + ".err")
    }
}
