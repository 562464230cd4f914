import Core
import Harness
import KhoClient

/// How a tester reaches a running cluster: its query nodes, and the folder with the consumers' certificates.
package struct ClusterAccess: Sendable {
    package let endpoints: [Endpoint]
    package let folder: String
    package let catalogue: BenchCatalogue

    /// Checks the endpoints, which commas separate, and finds the agency by the owner's certificate file.
    package init(endpoints list: String, folder: String) throws(BenchError) {
        endpoints = try Consumer.endpoints(in: list)
        let suffix = "-\(BenchCatalogue.System.owner).crt"
        let owners = Files.names(in: folder).filter { $0.hasSuffix(suffix) }
        guard owners.count < 2 else {
            throw BenchError(
                "\(folder) has the certificates of several agencies: \(owners.joined(separator: ", "))",
                remedy: "give --certificates a folder that kho-bench prepare made for one of them")
        }
        guard let owner = owners.first else {
            let script = "\(folder)/\(BenchCatalogue.scriptFile)"
            throw BenchError(
                "\(folder) has no certificate AGENCY\(suffix)",
                remedy: Files.exists(script)
                    ? "an administrator of the cluster issues it: sh \(script)"
                    : "name the folder with --certificates, or make one: kho-bench prepare --out \(folder)")
        }
        self.folder = folder
        catalogue = try BenchCatalogue(agency: String(owner.dropLast(suffix.count)))
    }

    /// A command of `kho-bench` for this cluster, to be pasted into a shell.
    package func command(_ name: String) -> String {
        let list = endpoints.map(\.description).joined(separator: ",")
        return "kho-bench \(name) --endpoints \(Self.quoted(list)) --certificates \(Self.quoted(folder))"
    }

    /// A word for the shell.
    package static func quoted(_ word: String) -> String {
        let isPlain = word.allSatisfy { $0.isLetter || $0.isNumber || "-_.,:/".contains($0) }
        return isPlain ? word : "'" + word.replacing("'", with: "'\\''") + "'"
    }

    /// The remedy when the catalogue or the certificates are not as `prepare` has them.
    var askAdministrator: String {
        "an administrator of the cluster runs: sh \(Self.quoted("\(folder)/\(BenchCatalogue.scriptFile)"))"
    }

    /// The remedy when a principal or an agreement has no rights.
    var regainRights: String {
        "\(askAdministrator)\n  if its rights were withdrawn or deleted since, begin anew: \(catalogue.prepareAnother)"
    }

    /// The remedy when the cluster lacks a dataset. The folder may lack its file too.
    func remedy(forMissing dataset: SyntheticDataset) -> String {
        let prepare = "kho-bench prepare --agency \(catalogue.agency)"
        if dataset == .province, !Files.exists("\(folder)/\(BenchCatalogue.provinceFile)") {
            return "\(prepare) --province --out \(Self.quoted(folder))\n  then \(askAdministrator)"
        }
        return askAdministrator
    }

    /// A token for each commune of the province, signed with the folder's key.
    func tokens() throws -> [[UInt8]] {
        try catalogue.province.tokens(signedBy: BenchCatalogue.signingKey(in: folder))
    }

    /// One of the catalogue's principals.
    package func consumer(_ system: BenchCatalogue.System) -> Consumer {
        let path: String = "\(folder)/\(catalogue.name(of: system))"
        return Consumer(
            endpoints: endpoints,
            tls: KhoTLS(certificate: path + ".crt", key: path + ".key", authority: folder + "/ca.crt"),
            principal: system == .gateway ? nil : catalogue.principal(of: system),
            filesRemedy: "for new copies of the files \(askAdministrator)",
            rightsRemedy: regainRights)
    }
}
