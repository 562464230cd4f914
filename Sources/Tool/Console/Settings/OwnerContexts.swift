import Core

/// The contexts `owner`, `owner-2` and so on that `kho start` saves, and which of them is for the current cluster.
package struct OwnerContexts: Equatable {
    /// The context with the authority and a query node of the current context; nil if none or several have these.
    package private(set) var chosen: String?
    /// The owner contexts of other clusters.
    package private(set) var others: [String]

    package init(in file: ContextFile, environment: (String) -> String? = Environment.value) {
        others = file.contexts.map(\.name).filter { name in
            name == "owner" || name.hasPrefix("owner-") && Int(name.dropFirst("owner-".count)) != nil
        }
        func settings(_ name: String?) -> Settings? {
            try? Settings.resolve(
                flags: Reach(), contextName: name, contexts: file, system: ContextFile(path: Settings.systemFile),
                environment: environment)
        }
        // The first start will save it.
        if file.contexts.isEmpty { chosen = "owner" }
        guard let current = settings(nil), let name = current.context else { return }
        let fitting = others.filter { settings($0).map { Self.isOneCluster($0, current) } ?? false }
        chosen = others.contains(name) ? name : fitting.count == 1 ? fitting[0] : nil
        others.removeAll { [chosen] in $0 == chosen }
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
