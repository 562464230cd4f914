/// How much was read.
@usableFromInline package struct ReadCounts: Hashable, Sendable {
    /// Requests that were answered without an error. One that goes on by a token is no new request.
    @usableFromInline package var requests: UInt64
    /// Records in the answers.
    @usableFromInline package var records: UInt64
    /// Keys that were absent or hidden.
    @usableFromInline package var notFound: UInt64
    /// Requests that were scans for a file.
    @usableFromInline package var downloads: UInt64

    package init(requests: UInt64 = 0, records: UInt64 = 0, notFound: UInt64 = 0, downloads: UInt64 = 0) {
        (self.requests, self.records, self.notFound, self.downloads) = (requests, records, notFound, downloads)
    }

    package var isZero: Bool { self == ReadCounts() }

    /// Wraps around, so that no number in a file or a mark can stop a node.
    package static func += (sum: inout ReadCounts, more: ReadCounts) {
        sum.requests &+= more.requests
        sum.records &+= more.records
        sum.notFound &+= more.notFound
        sum.downloads &+= more.downloads
    }
}

/// Who has read whose dataset. By codes, so that sums outlive the objects of the catalogue.
package struct UsageKey: Hashable, Comparable, Sendable {
    /// The agency that owned the dataset.
    package var owner: String
    package var dataset: String
    /// `role/agency/system`, or `anonymous`.
    package var principal: String

    package init(owner: String, dataset: String, principal: String) {
        (self.owner, self.dataset, self.principal) = (owner, dataset, principal)
    }

    /// Codes are ASCII, so this is the order of their bytes.
    package static func < (a: UsageKey, b: UsageKey) -> Bool {
        (a.owner, a.dataset, a.principal) < (b.owner, b.dataset, b.principal)
    }
}
