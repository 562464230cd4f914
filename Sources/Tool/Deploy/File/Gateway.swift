import Configuration

/// One instance of `kho-http` in the cluster's file.
struct Gateway: Equatable {
    /// Whom it serves, by its key in the file. Each purpose has its own principal, user, unit, ports and settings.
    enum Purpose: String, CaseIterable {
        case bus, `public`, stewards
        /// An instance that only its settings describe.
        case general = "http"

        /// The name of its files, user, unit and principal.
        var name: String { "kho-" + rawValue }
        /// The table of its settings.
        var table: String { rawValue + "_settings" }
        var configurationPath: String { "/etc/kho/\(name).toml" }

        /// The default ports for callers and for Prometheus. The monitor's follows that for callers.
        var ports: (callers: Int, metrics: Int?) {
            switch self {
            case .bus: (8_060, 7_404)
            case .public: (8_070, 7_405)
            case .stewards: (8_090, 7_406)
            case .general: (8_080, nil)
            }
        }

        /// The keys and tables that its settings may not have.
        var fixedKeys: [String] {
            switch self {
            case .bus: ["steward"]
            case .public: ["steward", "tokens"]
            case .stewards: ["tokens", "listen.certificate"]
            case .general: []
            }
        }
    }

    let purpose: Purpose
    /// The address at which callers reach it.
    let url: String

    /// The address without a slash at its end.
    var origin: String { url.hasSuffix("/") ? String(url.dropLast()) : url }

    /// The settings that follow from its purpose.
    var defaults: [(key: String, value: TOMLFile.Value)] {
        switch purpose {
        case .bus: [("tokens.header", .string("X-JWT-Assertion"))]
        case .stewards:
            [("tokens.header", .string("Authorization")), ("steward.sign_out", .string("/oidc?logout=\(origin)/"))]
        case .public, .general: []
        }
    }
}
