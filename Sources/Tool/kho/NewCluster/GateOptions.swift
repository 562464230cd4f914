import ArgumentParser

/// `--archive`
struct LaterArchiveOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Archive whose later erasures and revocations are repeated (default: that of the configuration).",
            valueName: "directory"), completion: .directory)
    var archive: String?
}

/// `--ignore-erasures-of`
struct IgnoredClusters: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "With an archive: ignore what this other cluster has erased or revoked, such as a trial. Repeatable.",
            valueName: "id"))
    var ignoreErasuresOf: [String] = []
}
