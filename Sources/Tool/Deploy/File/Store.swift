import Core

/// Where the archive is kept.
enum Store: Equatable {
    /// The endpoint is a URL without a path.
    case bucket(String, endpoint: String)
    /// A directory that all machines mount.
    case folder(String)

    /// What reaches a bucket. Its members are lines of rclone's configuration.
    struct Credentials: Equatable {
        var key: String
        var secret: String
        var region: String?
    }

    /// The name of the bucket's service in rclone's configuration.
    static let remote: String = "far"

    /// Parses `s3://HOST/BUCKET`, the same with `s3+http` for a store without TLS, or an absolute path.
    init?(_ text: String) {
        // A shell and systemd both read it from `archive.env`.
        guard text.utf8.allSatisfy({ (0x61...0x7A).contains($0 | 0x20) || "0123456789-_./:+".utf8.contains($0) })
        else { return nil }
        let parts = text.split(separator: "/").map(String.init)
        if text.hasPrefix("/"), !parts.isEmpty {
            self = .folder("/" + parts.joined(separator: "/"))
            return
        }
        guard parts.count == 3, let scheme = ["s3:": "https", "s3+http:": "http"][parts[0]],
            Endpoint(parts[1], defaultPort: 443) != nil
        else { return nil }
        self = .bucket(parts[2], endpoint: "\(scheme)://\(parts[1])")
    }

    var isBucket: Bool { if case .bucket = self { true } else { false } }

    /// The store as rclone and `KHO_ARCHIVE_TO` name it.
    var target: String {
        switch self {
        case .bucket(let name, _): "\(Self.remote):\(name)"
        case .folder(let path): path
        }
    }

    /// The options of rclone's remote; none for a folder.
    func options(_ credentials: Credentials?) -> [(name: String, value: String)] {
        guard case .bucket(_, let endpoint) = self, let credentials else { return [] }
        let options: [(name: String, value: String?)] = [
            ("type", "s3"), ("provider", "Other"), ("endpoint", endpoint), ("region", credentials.region),
            ("access_key_id", credentials.key), ("secret_access_key", credentials.secret), ("no_check_bucket", "true"),
        ]
        return options.compactMap { option in option.value.map { (option.name, $0) } }
    }

    /// The text of `rclone.conf`, which is a secret.
    func configuration(_ credentials: Credentials?) -> String {
        isBucket ? "[\(Self.remote)]\n" + options(credentials).map { "\($0.name) = \($0.value)\n" }.joined() : ""
    }
}
