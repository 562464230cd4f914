import Configuration
import Core

/// The settings of an instance that serves the pages for stewards: the table `[steward]`, and `tokens.path`.
package struct StewardSettings: Equatable, Sendable {
    /// What the pages may do with records.
    package enum RecordAccess: String, CaseIterable, Sendable { case read, write }

    /// Nil if they have no tables, files or uploads.
    package let records: RecordAccess?
    /// Whether the first part of a request's path is its token.
    package let hasTokenInPath: Bool
    /// The address that ends the proxy's session.
    package let signOut: String?
    /// Scheme, host and port of `url`, as a browser writes them in `Origin`.
    package let origin: String

    /// Nil if the file has no `[steward]`.
    init?(_ reader: ConfigurationReader, url: String, listen: Endpoint) throws(ConfigurationError) {
        let file: TOMLFile = reader.file
        let pathEntry: TOMLFile.Entry? = try reader.boolean("tokens.path") == true ? file["tokens.path"] : nil
        let dotted = file["steward.sign_out"] ?? file["steward.records"]
        guard let line = file.tables.first(where: { $0.name == "steward" })?.line ?? dotted?.line
        else {
            if let pathEntry { throw reader.error(pathEntry, "tokens.path needs the table [steward]") }
            return nil
        }
        guard (pathEntry == nil) != (file["tokens.header"] == nil) else {
            throw ConfigurationError(
                file: file.name, line: line, message: "[steward] needs either tokens.header or tokens.path")
        }
        let (scheme, port): (String, Int) = url.hasPrefix("https:") ? ("https://", 443) : ("http://", 80)
        let authority: String = url.dropFirst(scheme.count).prefix { $0 != "/" }.lowercased()
        let isLocal: Bool = Endpoint(authority, defaultPort: port)?.isLoopback == true
        if let pathEntry, !isLocal || !listen.isLoopback {
            throw reader.error(
                pathEntry, "tokens.path is for this machine alone: url and listen.address must be on 127.0.0.1")
        }
        if let entry = file["url"], !isLocal, scheme == "http://" {
            throw reader.error(entry, "with [steward], url must begin with https://, or a session could be stolen")
        }
        let signOut: String? = try reader.optionalString("steward.sign_out")
        if let signOut, let entry = file["steward.sign_out"],
            !["https://", "http://", "/"].contains(where: { signOut.hasPrefix($0) })
        {
            throw reader.error(entry, "steward.sign_out must be a URL, or a path that begins with a slash")
        }
        let usual: String = ":\(port)"
        origin = scheme + (authority.hasSuffix(usual) ? String(authority.dropLast(usual.count)) : authority)
        records = file["steward.records"] == nil ? nil : try reader.choice("steward.records") as RecordAccess
        hasTokenInPath = pathEntry != nil
        self.signOut = signOut
    }
}
