import Core

/// The cluster that has answered at a context's addresses, and those that did before it. Ids are 32 hexadecimal digits.
package struct KnownCluster: Equatable, Sendable {
    package private(set) var id: String
    /// The ids of the former clusters, the newest first.
    package private(set) var former: [String] = []
    /// The addresses that the context has named meanwhile. A context that names none of them any more knows no cluster.
    package var addresses: [String]

    /// More than the restores and recoveries in a cluster's life.
    private static let formerMax = 32

    package init(id: String, addresses: [String]) {
        self.id = id
        self.addresses = addresses
    }

    /// Makes another cluster the known one, or a former one again.
    package mutating func follow(_ next: String) {
        guard next != id else { return }
        former = Array(([id] + former.filter { $0 != next }).prefix(Self.formerMax))
        id = next
    }

    /// Parses `ID,FORMER,… ADDRESS …`.
    fileprivate init?(words: ArraySlice<Substring>) {
        let ids = words.first?.split(separator: ",").map(String.init) ?? []
        guard let first = ids.first, ids.allSatisfy({ ClusterID($0) != nil }) else { return nil }
        (id, former, addresses) = (first, Array(ids.dropFirst()), words.dropFirst().map(String.init))
    }

    fileprivate var words: [String] { [([id] + former).joined(separator: ",")] + addresses }
}

/// Where one context's `KnownCluster` is kept: a line of the file `contexts.toml.clusters`.
///
/// It is not in the contexts file, because earlier releases refuse unknown keys there, and because that file belongs to
/// its user: it may have comments, or be read-only.
package struct ClusterMemory: Equatable, Sendable {
    package let context: String
    private let path: String
    /// The addresses that the context names now.
    private let addresses: [String]

    package init(of context: ContextFile.Context, in file: ContextFile) {
        self.context = context.name
        path = file.path + ".clusters"
        addresses = (context.reach.adminEndpoints ?? []) + (context.reach.endpoints ?? [])
    }

    /// The known cluster; nil if there is none, the file cannot be read, or the context has been given wholly other
    /// addresses.
    package var known: KnownCluster? {
        let known = lines.first { $0.first == context[...] }.flatMap { KnownCluster(words: $0.dropFirst()) }
        return known?.addresses.contains(where: addresses.contains) == true ? known : nil
    }

    /// Makes this cluster the known one. Writes only if that is news.
    package func follow(_ id: String) throws(FileError) {
        guard news(id) != nil else { return }
        let lock = ChangeLock.take(of: path)
        defer { lock?.release() }
        if let new = news(id) { try write(new) }
    }

    /// Deletes the line of a context that is removed.
    package func forget() throws(FileError) {
        let lock = ChangeLock.take(of: path)
        defer { lock?.release() }
        if lines.contains(where: { $0.first == context[...] }) { try write(nil) }
    }

    /// What is known once this cluster has answered; nil if the file has that already.
    private func news(_ id: String) -> KnownCluster? {
        let old = known
        var new = old ?? KnownCluster(id: id, addresses: [])
        new.follow(id)
        new.addresses += addresses.filter { old?.addresses.contains($0) != true }
        return new == old ? nil : new
    }

    private var lines: [[Substring]] {
        ((try? FileAccess.text(path)) ?? "").split(separator: "\n").map { $0.split(separator: " ") }
    }

    private func write(_ known: KnownCluster?) throws(FileError) {
        var all = lines.filter { $0.first != context[...] }.map { $0.joined(separator: " ") }
        if let known { all.append(([context] + known.words).joined(separator: " ")) }
        // Several users may share the file. The ids are no secret.
        try FileAccess.replaceShared(path, Array(all.map { $0 + "\n" }.joined().utf8), mode: 0o644)
    }
}
