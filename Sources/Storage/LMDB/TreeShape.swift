import CLMDB

/// The pages of a database's tree (`MDB_stat`).
package struct TreeShape: Sendable {
    /// The pages on a path from the root to a leaf; 0 for an empty tree.
    package let depth: Int
    package let branchPages: Int, leafPages: Int
    /// The pages of values that are too large for a leaf.
    package let overflowPages: Int

    /// Clamps the figures to those of the largest map, so that a damaged one overflows no sum.
    init(_ stat: MDB_stat) {
        func pages(_ count: Int) -> Int { min(max(0, count), 1 << 33) }
        (depth, overflowPages) = (Int(stat.ms_depth), pages(stat.ms_overflow_pages))
        (branchPages, leafPages) = (pages(stat.ms_branch_pages), pages(stat.ms_leaf_pages))
    }

    package var pages: Int { branchPages + leafPages + overflowPages }
}
