import Core
import Cryptography

/// The tokens that were good, by their bytes and the gateway that presented them. It holds at most `entriesMax`, and
/// those that are used stay: when one half is full, it replaces the other, whose entries are forgotten.
struct TokenCache {
    struct Key: Hashable {
        var gateway: PrincipalID
        /// SHA-256 of the whole token, signature included.
        var token: Digest
        /// The grace after the token's expiry, in milliseconds.
        var grace: Int64
    }

    struct Entry {
        var token: VerifiedToken
        /// The policy index of the catalogue that it was last judged by.
        var policyIndex: LogIndex
        /// The state of all issuers that its claims were judged by (`TokenVerifier.issuersVersion`).
        var issuersVersion: UInt64
    }

    private let halfMax: Int
    private var recent: [Key: Entry] = [:]
    private var older: [Key: Entry] = [:]

    init(entriesMax: Int) { halfMax = max(1, entriesMax / 2) }

    var count: Int { recent.count + older.count }

    subscript(key: Key) -> Entry? {
        mutating get {
            if let entry = recent[key] { return entry }
            guard let entry = older.removeValue(forKey: key) else { return nil }
            insert(entry, key)
            return entry
        }
        set {
            older[key] = nil
            guard let newValue else {
                recent[key] = nil
                return
            }
            insert(newValue, key)
        }
    }

    private mutating func insert(_ entry: Entry, _ key: Key) {
        if recent.count >= halfMax, recent[key] == nil {
            swap(&recent, &older)
            recent.removeAll(keepingCapacity: true)
        }
        recent[key] = entry
    }
}
