// Bounds of `kho-http`.
extension Limits {
    /// Bytes of a request's header fields together, and of its URL.
    package static let webHeaderBytes = 16 << 10
    package static let webURLBytes = 8 << 10
    /// Bytes of a request's body: a batch of as many as fit a frame of KHO/1.
    package static let webBodyBytes = 8 << 20
    /// Bytes of bodies that are held for all requests in flight.
    package static let webBodyBytesInAll = 256 << 20
    /// Connections at a time; further ones wait to be accepted.
    package static let webConnections = 10_000
    /// Seconds for a request to come, and for a page to be found.
    package static let webRequestSeconds = 30
    /// Seconds that a connection without a request is kept: longer than proxies keep theirs, so that they end it.
    package static let webIdleSeconds = 75
    /// Seconds for which a client may read no byte of a waiting answer.
    package static let webStallSeconds = 60
    /// Records of a page, and of one for which no number is asked.
    package static let webPageRecords = 1_000
    package static let webPageRecordsUsual = 100
    /// Requests, and downloads among them, of one principal at a time; then 429.
    package static let webRequestsPerPrincipal = 64
    package static let webDownloadsPerPrincipal = 4
    /// The same limits for all callers without a token together.
    package static let webRequestsAnonymous = 512
    package static let webDownloadsAnonymous = 32
    /// Callers that are remembered with the datasets that they asked for.
    package static let webCallers = 4_096
    /// Milliseconds of staleness that a caller without a token may see in an open dataset.
    package static let webAnonymousStalenessMilliseconds: UInt32 = 60_000
    /// Milliseconds for which the list of open datasets is kept, and for which it stands in while no node answers. With
    /// the node's own and a proxy's copy what was closed is gone within two minutes.
    package static let webCopyFreshMilliseconds = 5_000
    package static let webCopyMilliseconds = 30_000
    /// Milliseconds that a page's visitor waits for the cluster, before an older copy is shown.
    package static let webCopyQuestionMilliseconds = 2_000
    /// Bytes of what is searched for on the pages.
    package static let webQuestionBytes = 600
    /// Records that a dataset's page shows.
    package static let webShownRecords = 20
}
