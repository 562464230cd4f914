/// What the digest of a state is made of.
package enum DigestScheme {
    /// Changes when a version digests other things, or stores other bytes for the same entries. Digests of different
    /// schemes are not compared, so during an upgrade a node that differs is found once a majority has its scheme.
    package static let current: UInt8 = 3
}
