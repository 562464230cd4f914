/// Where a database is: a name in `odbc.ini`, or a connection string of ODBC such as `Driver=SQLite3;Database=a.db`.
package struct SourceAddress: Sendable {
    /// What was given, without a password.
    package let shown: String
    /// Whether what was given had one.
    package let hadPassword: Bool
    private let passwords: [String]
    private let attributes: String

    /// Returns nil for a URL, and for a connection string that is malformed. Either may have a password anywhere.
    ///
    /// - Parameter password: replaces that of the string or of `odbc.ini`.
    package init?(_ text: String, password: String? = nil) {
        guard text.prefix(while: { $0 != "=" }).allSatisfy({ !":/@".contains($0) }) else { return nil }
        let isName = !text.contains("=")
        var rest = Substring(isName ? "DSN=" + text : text)
        var (others, given): ([Substring], [String]) = ([], [])
        while !rest.allSatisfy({ $0 == ";" || $0.isWhitespace }) {
            guard let match = rest.prefixMatch(of: /[;\s]*(([\w ]+?)\s*=\s*(?:\{((?:[^}]|\}\})*)\}\s*|([^;]*)))(?:;|$)/)
            else { return nil }
            rest = rest[match.range.upperBound...]
            if ["pwd", "password"].contains(match.2.lowercased()) {
                given.append(String(match.3?.replacing("}}", with: "}") ?? match.4 ?? ""))
            } else {
                others.append(match.1)
            }
        }
        guard !others.isEmpty else { return nil }
        // An attribute may have further ones, as `pqopt={password=…}` has.
        let harmless = others.filter { !$0.lowercased().contains(/(pwd|password|passphrase|secret)\s*=/) }
        shown = isName ? text : harmless.joined(separator: ";")
        hadPassword = !given.isEmpty || !isName && harmless.count < others.count
        passwords = (password.map { [$0] } ?? []) + given
        attributes = others.joined(separator: ";")
    }

    var connectionString: String {
        let password = passwords.first.map { password in
            // Not every driver takes braces.
            let isPlain = password.allSatisfy { $0.isLetter || $0.isNumber || "_-.@#!*$".contains($0) }
            return isPlain ? ";PWD=\(password)" : ";PWD={\(password.replacing("}", with: "}}"))}"
        }
        return "\(attributes);\(Dialect.connectionAttributes)\(password ?? "")"
    }

    func hidingPassword(in text: String) -> String {
        passwords.filter { !$0.isEmpty }.reduce(text) { $0.replacing($1, with: "***") }
    }
}
