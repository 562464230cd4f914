import Authority
import Console
import Core
import Localization

/// The contexts `admin` and `owner` of a folder, and `reader` while the example has its principal. Every start saves
/// them, so they come back when their file was deleted and follow a folder that was moved. Contexts of other clusters
/// never change.
struct StartContexts {
    private static let roles = ["admin", "owner"]
    /// Variables that override any context.
    private static let overriding = ["KHO_ENDPOINTS", "KHO_ADMIN_ENDPOINTS", "KHO_CERT", "KHO_KEY", "KHO_CA"]

    private let layout: StartLayout
    private let clusterID: String
    private let hasReader: Bool
    /// The name of the example's context; nil without one.
    private(set) var reader: String?
    /// The end of the contexts' names: empty, or such as `-2` where the plain names are another cluster's.
    private var suffix = ""
    private var current: String?
    /// The contexts file, if it is not the one that other commands read.
    private var ownFile: String?

    /// Saves the contexts. If the user's contexts file cannot be used, the folder gets one.
    init(saving layout: StartLayout, clusterID: String, hasReader: Bool) throws(CommandError) {
        (self.layout, self.clusterID) = (layout, clusterID)
        self.hasReader = hasReader
        do throws(CommandError) { try save(in: Settings.requiredContextFile()) } catch {
            let path = layout.folder.file("contexts.toml")
            StandardStreams.warn("the contexts are saved in \(path) instead: \(error.headline)")
            try save(in: path)
            ownFile = path
        }
    }

    /// The folders whose certificates the user's contexts name.
    static var namedFolders: [String] {
        let contexts: [ContextFile.Context] = (try? ContextFile.load(Settings.requiredContextFile()))?.contexts ?? []
        return contexts.compactMap(\.reach.certificate).flatMap { path in
            roles.map { "/certificates/\($0).crt" }.filter(path.hasSuffix).map { String(path.dropLast($0.count)) }
        }
    }

    var admin: String { "admin" + suffix }
    var owner: String { "owner" + suffix }

    /// What follows a command so that it uses `admin`.
    var adminOption: String { (Self.variable("KHO_CONTEXT") ?? current) == admin ? "" : " --context \(admin)" }

    /// What follows a command for records so that it uses `owner`, which stands in for a current `admin`.
    var ownerOption: String { Self.variable("KHO_CONTEXT") == nil && current == admin ? "" : " --context \(owner)" }

    /// Shell commands without which other commands would not use these contexts.
    var preparations: [Message] {
        let names = Self.overriding.filter { Self.variable($0) != nil }
        return (names.isEmpty ? [] : ["unset \(names.joined(separator: " "))"])
            + (ownFile.map { ["export KHO_CONTEXT_FILE=\(shell: $0)"] } ?? [])
    }

    private static func variable(_ name: String) -> String? {
        Environment.value(name).flatMap { $0.isEmpty ? nil : $0 }
    }

    private mutating func save(in path: String) throws(CommandError) {
        var chosen = "", isNew = false
        var names: [String] = []
        let file = try ContextFile.update(path) { file throws(CommandError) in
            chosen = freeSuffix(in: file)
            isNew = file["admin" + chosen] == nil
            names = Self.roles.map { $0 + chosen }
            if hasReader { names.append(readerName(in: file, preferring: chosen)) }
            for (name, role) in zip(names, Self.roles + [ExampleSharing.certificate]) {
                let context = ContextFile.Context(name: name, reach: reach(as: role, file[name]?.reach ?? Reach()))
                let index = file.contexts.firstIndex { $0.name == name }
                if let index { file.contexts[index] = context } else { file.contexts.append(context) }
            }
            if file.current == nil { file.current = "admin" + chosen }
        }
        (suffix, current) = (chosen, file.current)
        reader = hasReader ? names.last : nil
        for context in names.compactMap({ file[$0] }) {
            // Where nothing can be written, commands work without the memory.
            try? ClusterMemory(of: context, in: file).follow(clusterID)
        }
        guard isNew, !suffix.isEmpty else { return }
        StandardStreams.note("the usual names of contexts are taken, so this cluster's are \(admin) and \(owner)")
        if current != admin { StandardStreams.note("to leave out --context in commands: kho context use \(admin)") }
    }

    /// More endings of names than the file can have in use.
    private static func suffixes(for file: ContextFile) -> [String] {
        [""] + (2...file.contexts.count + 2).map { "-\($0)" }
    }

    /// It is chosen by itself, so that a user's own `reader` renames neither `admin` nor `owner`.
    private func readerName(in file: ContextFile, preferring suffix: String) -> String {
        let names: [String] = ([suffix] + Self.suffixes(for: file)).map { ExampleSharing.system + $0 }
        let own: String? = names.first { name in
            file[name].map { isOwn($0, role: ExampleSharing.certificate, in: file) } ?? false
        }
        return own ?? names.first { file[$0] == nil } ?? names[0]
    }

    /// The suffix that this folder has had before, or else the first that is unused.
    private func freeSuffix(in file: ContextFile) -> String {
        let usable = Self.suffixes(for: file).filter { suffix in
            Self.roles.allSatisfy { role in file[role + suffix].map { isOwn($0, role: role, in: file) } ?? true }
        }
        return usable.first { suffix in Self.roles.contains { file[$0 + suffix] != nil } } ?? usable.first ?? ""
    }

    /// Whether the context names this folder's certificate, here or where this cluster's folder is no more.
    private func isOwn(_ context: ContextFile.Context, role: String, in file: ContextFile) -> Bool {
        guard let path = context.reach.certificate else { return false }
        if let real = SymbolicLinks.resolved(path),
            real == SymbolicLinks.resolved(layout.folder.certificates.certificate(role))
        {
            return true
        }
        return path.hasSuffix("/certificates/\(role).crt") && FileAccess.isMissing(path)
            && ClusterMemory(of: context, in: file).known?.id == clusterID
    }

    /// Addresses that the user has added for further nodes stay.
    private func reach(as role: String, _ old: Reach) -> Reach {
        func addresses(_ own: [Endpoint], _ old: [String]?) -> [String] {
            let own = own.map(\.description)
            return old.flatMap { $0.contains(where: own.contains) ? $0 : nil } ?? own
        }
        let files = layout.folder.certificates
        return Reach(
            endpoints: addresses(layout.client.map { [$0] } ?? [], old.endpoints),
            adminEndpoints: role == "admin" ? addresses(layout.admin, old.adminEndpoints) : old.adminEndpoints,
            certificate: files.certificate(role), key: files.key(role), ca: files.certificate("ca"))
    }
}
