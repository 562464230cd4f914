import BenchLoad
import Core
import Cryptography
import Harness
import JSON
import Records

/// What `prepare --province` adds. The tester has the key that signs the tokens. It names only the 99 communes among
/// the readers, since no other principal has an identity at its issuer.
extension BenchCatalogue {
    /// The names of the third file for `kho apply`, and of the issuer's private key, in the tester's folder.
    package static let provinceFile: String = "province.yaml", signingKeyFile: String = "tokens.key"

    var province: ProvinceCatalogue {
        ProvinceCatalogue(
            dataset: code(of: .province), agreement: "\(code(of: .province))-communes", issuer: "\(agency)-tokens",
            owner: agency, communes: readers, gateway: (readers, System.gateway.rawValue))
    }

    /// Reads the key of a tester's folder.
    package static func signingKey(in folder: String) throws(BenchError) -> KeyPair {
        let path = "\(folder)/\(signingKeyFile)"
        guard let pem = try? Files.bytes(path), let key = try? KeyPair(pem: pem) else {
            throw BenchError(
                "\(path) is missing or is no private key",
                remedy: "copy it from the folder that kho-bench prepare --province wrote")
        }
        return key
    }

    /// The content of `provinceFile`, with one object on each line.
    package func provinceYAML(trusting key: KeyPair) -> String {
        let lines = province.objects(trusting: key).map { kind, object in
            "- {\"kind\":\"\(kind)\"," + JSONWriter.compact(object).dropFirst()
        }
        return file([lines.joined(separator: "\n")])
    }

    /// The part of `script` that applies `provinceFile`, if the folder has it.
    var provinceScript: String {
        let certificate = "$authority/\(name(of: .gateway))"
        return """
            if [ -f "$here/\(Self.provinceFile)" ]; then
                # The tester's key would sign for all principals of an issuer that merely has this code.
                issuers=$(kho issuer list -o csv)
                if echo "$issuers" | cut -d, -f1 | grep -qxF \(province.issuer) &&
                    ! kho issuer show \(province.issuer) -o json | grep -qF '"\(principal(of: .gateway))"'; then
                    echo "the issuer \(province.issuer) is not one of kho-bench; the tester chooses other codes:" >&2
                    echo "  \(prepareAnother) --province" >&2
                    exit 1
                fi
                kho apply -f "$here/\(Self.provinceFile)"
                [ -f "\(certificate).crt" ] ||
                    kho cert client --role gateway --agency \(readers) --system \(System.gateway) \
            --name \(name(of: .gateway)) --dir "$authority"
                cp "\(certificate).crt" "\(certificate).key" "$here"
            fi
            """
    }

    /// The administrator's commands that delete the communes, the issuer and the gateway.
    var provinceRemoval: [String] {
        let numbers = "$(seq -w 0 \(Register.communes.count - 1))"
        return [
            "for n in \(numbers); do kho principal delete \(readers)/c$n --yes; done",
            "kho issuer delete \(province.issuer)", "kho principal delete \(principal(of: .gateway))",
        ]
    }
}
