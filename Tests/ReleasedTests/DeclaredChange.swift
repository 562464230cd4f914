/// A kept command that ends or answers otherwise than in its release, as CHANGELOG.md declares.
///
/// An entry replaces an expectation and removes none: the command must have this status and these differences, and no
/// others. So an entry that is not needed fails too.
struct DeclaredChange {
    static let all: [DeclaredChange] = []

    /// The file of the answer, as in `data.commands`.
    let file: String
    /// The commits of the releases whose command it is.
    let releases: [String]
    /// The clusters on which the command has changed.
    var clusters: [String] = ["opened", "restored"]
    /// The exit status of today; nil if it is still the kept one.
    var status: String?
    /// How each difference of the answer begins, in the order and the words of the failed test: `.ok is bool(false)`.
    var differences: [String] = []
    /// Words of the changelog that declare it.
    let changelog: String

    /// Whether these are the declared differences.
    func explains(_ found: [String]) -> Bool {
        found.count == differences.count && zip(found, differences).allSatisfy { !$1.isEmpty && $0.hasPrefix($1) }
    }
}
