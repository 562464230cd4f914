import Harness

extension Stage {
    /// Issues the certificate `system` to a gateway, starts `kho-http` with it, and returns its port.
    func startHTTP(agency: String, system: String) throws -> Int {
        try cluster.issue(.client(role: "gateway", agency: agency, system: system, name: system))
        let service = try LocalHTTP(cluster, certificate: system, more: "[tokens]\nheader = \"X-JWT-Assertion\"")
        companions.append(service.process)
        return service.port
    }
}
