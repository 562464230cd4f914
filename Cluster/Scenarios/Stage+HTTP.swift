import Harness

extension Stage {
    /// Issues the certificate `system` to a gateway, starts `kho-http` with it, and returns its port.
    func startHTTP(agency: String, system: String) throws -> Int {
        try cluster.issue(.client(role: "gateway", agency: agency, system: system, name: system))
        let (ports, files) = (HeldPort.forGood(2), cluster.certificates)
        let configuration = """
            nodes = \(cluster.queryNodes.map(\.clientAddress))
            url = "http://127.0.0.1:\(ports[0])"
            [tls]
            certificate = "\(files)/\(system).crt"
            key = "\(files)/\(system).key"
            ca = "\(files)/ca.crt"
            [listen]
            address = "127.0.0.1:\(ports[0])"
            monitor = "127.0.0.1:\(ports[1])"
            [tokens]
            header = "X-JWT-Assertion"

            """
        let (file, log) = (folder + "/kho-http.toml", folder + "/kho-http.log")
        try Files.write(configuration, to: file)
        companions.append(
            try ChildProcess(cluster.programs + "/kho-http", ["--config", file], output: log, errors: log))
        return ports[0]
    }
}
