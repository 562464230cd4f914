import Core

/// The contexts `owner`, `owner-2` and so on that `kho start` saves, and which of them is for the current cluster.
package struct OwnerContexts: Equatable {
    /// The context with the authority and a query node of the current context; nil if none or several have these.
    package private(set) var chosen: String?
    /// The owner contexts of other clusters.
    package private(set) var others: [String]

    package init(in file: ContextFile, environment: (String) -> String? = Environment.value) {
        others = Self.names(in: file)
        func settings(_ name: String?) -> Settings? { Self.settings(name, in: file, environment) }
        // The first start will save it.
        if file.contexts.isEmpty { chosen = "owner" }
        guard let current = settings(nil), let name = current.context else { return }
        let fitting = others.filter { settings($0).map { Self.isOneCluster($0, current) } ?? false }
        chosen = others.contains(name) ? name : fitting.count == 1 ? fitting[0] : nil
        others.removeAll { [chosen] in $0 == chosen }
    }

    /// The owner context that one `kho start` has saved with the current context, if that is its administrator's.
    ///
    /// Nil if a variable chooses the context, the query nodes or a certificate, or if the owner context was changed to
    /// another certificate or cluster.
    ///
    /// - Parameter isStartFolder: whether a path is that of a folder of `kho start`.
    package static func ofStart(
        in file: ContextFile, environment: (String) -> String? = Environment.value, isStartFolder: (String) -> Bool
    ) -> String? {
        let variables: [String] = ["KHO_CONTEXT", "KHO_ENDPOINTS", "KHO_CERT", "KHO_KEY", "KHO_CA"]
        let end: String = "/certificates/admin.crt"
        guard variables.allSatisfy({ environment($0)?.isEmpty ?? true }), let name = file.current,
            let current = settings(name, in: file, environment), let path = current.certificate?.value,
            path.hasSuffix(end)
        else { return nil }
        let folder: String = String(path.dropLast(end.count))
        guard isStartFolder(folder) else { return nil }
        return names(in: file).first { name in
            guard let owner = settings(name, in: file, environment) else { return false }
            return owner.certificate?.value == folder + "/certificates/owner.crt" && isOneCluster(owner, current)
        }
    }

    private static func names(in file: ContextFile) -> [String] {
        file.contexts.map(\.name).filter { name in
            name == "owner" || name.hasPrefix("owner-") && Int(name.dropFirst("owner-".count)) != nil
        }
    }

    private static func settings(_ name: String?, in file: ContextFile, _ environment: (String) -> String?) -> Settings?
    {
        try? Settings.resolve(
            flags: Reach(), contextName: name, contexts: file, system: ContextFile(path: Settings.systemFile),
            environment: environment)
    }

    /// Clusters that run in turn may have one address, and an authority may serve several clusters.
    private static func isOneCluster(_ a: Settings, _ b: Settings) -> Bool {
        func authority(_ settings: Settings) -> String? {
            settings.ca.map { SymbolicLinks.resolved($0.value) ?? $0.value }
        }
        guard authority(a) == authority(b), let ours = a.endpoints?.value, let theirs = b.endpoints?.value else {
            return false
        }
        return ours.contains(where: theirs.contains)
    }
}
