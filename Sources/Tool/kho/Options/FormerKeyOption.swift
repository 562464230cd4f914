import ArgumentParser

/// `--key` as the former name of another option. No help shows it: there, `--key` is the key of a record.
struct FormerKeyOption: ParsableArguments {
    @Option(help: .private)
    var key: String?

    /// Throws if both names are given with different values.
    func check(against value: String?, of option: String) throws {
        guard let key, let value, key != value else { return }
        throw ValidationError("--key is another name of \(option), and has a different value: leave one out")
    }

    /// The same for a file that the command needs, which also throws if neither name is given.
    func require(_ value: String?, of option: String) throws {
        guard value != nil || key != nil else {
            throw ValidationError("Missing expected argument '\(option) <file>'")
        }
        try check(against: value, of: option)
    }
}
