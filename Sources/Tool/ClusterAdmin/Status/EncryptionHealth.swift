import AdminWire
import Volumes

/// The row `encryption` of `kho cluster health`. It fails only for a node whose configuration requires encryption.
struct EncryptionHealth {
    /// The members that answer.
    let members: [(name: String, status: EncryptionStatus)]
    /// The names of the others.
    var silent: [String] = []

    var check: ClusterStatus.Check {
        var (failures, warnings, notes): ([String], [String], [String]) = ([], [], [])
        for (name, status) in members {
            let findings: [String] = Self.findings(of: name, status)
            guard !findings.isEmpty else { continue }
            switch status.setting.flatMap(EncryptionPolicy.init) {
            case .required: failures += findings + ["\(name) requires encryption and will not start again"]
            case .external: notes.append("\(name) is set to \"external\"")
            case .waived: notes.append("\(name) is set to \"none\"")
            case nil: warnings += findings
            }
        }
        let isUnseen = members.contains { $0.status.places.contains { $0.protection == "unknown" } }
        if !warnings.isEmpty {
            warnings.append(
                isUnseen
                    ? "if the disks are encrypted, say so with [storage] encryption = \"external\""
                    : "encrypt the disks or set [storage] encryption")
        }
        let all: [String] = failures + warnings + notes + silent.map { "unknown: \($0) does not report" }
        return ClusterStatus.Check(
            name: "encryption", holds: failures.isEmpty, warns: failures.isEmpty && !warnings.isEmpty,
            finding: all.isEmpty ? "all nodes keep data and keys on encrypted storage" : all.joined(separator: "; "))
    }

    /// An exposed data directory stands for the whole node.
    private static func findings(of name: String, _ status: EncryptionStatus) -> [String] {
        let all: [String?] = status.places.map { place in
            switch Protection(rawValue: place.protection) ?? .unknown {
            case .plain: "\(name) keeps \(place.path) unencrypted"
            case .unknown: "\(name) cannot tell whether \(place.path) is encrypted"
            case .fscrypt, .dmCrypt, .external: nil
            }
        }
        if let data = all.first ?? nil { return [data] }
        return all.compactMap(\.self)
    }
}

extension ClusterStatus {
    var encryption: Check {
        EncryptionHealth(
            members: nodes.compactMap { node in node.replica.map { (node.name, $0.encryption) } },
            silent: nodes.filter { $0.replica == nil }.map(\.name)
        ).check
    }
}
