/// Options that nearly every command takes, each with a value. The parser finds them after the sub-command only.
enum CommonOptions {
    private static let names = [
        "--context", "--endpoints", "--admin-endpoints", "--cert", "--cert-key", "--ca", "--timeout", "--output", "-o",
    ]

    /// The same command line with these options at its end where they stood before a sub-command: `--context a cluster
    /// status` becomes `cluster status --context a`.
    static func moved(_ words: [String]) -> [String] {
        let path = words.prefix { !$0.hasPrefix("-") }
        // Two words name a command of any depth.
        guard path.count < 2 else { return words }
        var rest = words.dropFirst(path.count)
        var options: [String] = []
        while let word = rest.first, names.contains(String(word.prefix { $0 != "=" })) {
            options.append(word)
            rest.removeFirst()
            if !word.contains("="), let value = rest.popFirst() { options.append(value) }
        }
        let end = rest.firstIndex(of: "--") ?? rest.endIndex
        return path + rest[..<end] + options + rest[end...]
    }
}
