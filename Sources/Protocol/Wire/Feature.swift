/// Bits of `features` in HELLO and WELCOME. A connection has those that both sides name.
package enum Feature {
    /// WATCH and CHANGES.
    package static let watch: UInt64 = 1
    /// The order of SCAN, and the groups of COUNT and COUNTED.
    package static let orderAndGroups: UInt64 = 2
    /// Erasures, and the condition that there was none.
    package static let erasure: UInt64 = 4
    /// `CONTAINS WORDS`, `BETWEEN` and the key in filters, orders without an index, and groups without a code list.
    package static let questions: UInt64 = 8
    /// The order `vi(field)`.
    package static let alphabet: UInt64 = 16
    /// Filters that look for words in more than 8 columns.
    package static let wideSearch: UInt64 = 32
    /// `Write.skipsUnchanged`.
    package static let skipUnchanged: UInt64 = 64
    /// LOAD, `Write.mark`, `Scan.moment`, `Scan.exceptions`, and the last load in a description.
    package static let loads: UInt64 = 128
    /// The features that nodes of the last release have too, so `KhoClient` requires them.
    package static let required = watch | orderAndGroups | erasure | questions | alphabet | wideSearch | skipUnchanged
    /// All features that this build knows.
    package static let all = required | loads
}
