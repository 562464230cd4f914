import Catalogue
import Core
import Cryptography
import LMDB

/// The keys of one dataset that were erased in the last `Limits.erasedKeyMilliseconds`, as digests under the cluster's
/// secret. No import adds a record with such a key.
struct ErasedKeys {
    private let prefix: [UInt8]
    private let secret: [UInt8]
    private let hash: SHA256 = SHA256()

    init(of dataset: Dataset, in catalogue: Catalogue) {
        prefix = LoadKey.erasedKeys(of: dataset.code)
        secret = catalogue.tokenKey
    }

    /// The key's row in `loads`.
    func row(of key: RawSpan) -> [UInt8] { prefix + digest(of: key) }

    /// Whether a row with this value keeps its key out of imports. That of a readmitted key stays for running exports.
    static func bars(_ value: [UInt8]?) -> Bool { value?.count == 8 }

    /// Cut to 128 bits, so it cannot be extended.
    func digest(of key: RawSpan) -> ArraySlice<UInt8> {
        hash.update(secret)
        hash.update(prefix)
        hash.update(key)
        return hash.finish().bytes.prefix(16)
    }

    /// Whether the dataset has any.
    func exist(_ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases) throws(StoreError)
        -> Bool
    {
        try !databases.loads.rows(prefix, max: 1, transaction).isEmpty
    }
}
