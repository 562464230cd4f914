/// The path of the configured `url`, below which a proxy serves this service: `/du-lieu` of
/// `https://example.vn/du-lieu`.
package struct BasePath: Sendable {
    /// What links begin with: empty, or a path without a slash at its end.
    package let text: String
    /// The parts that are dropped from a request's path.
    private let parts: [String]

    /// - Parameters:
    ///   - url: without a slash at its end.
    ///   - own: first parts of the service's own paths. Below one of these, a request does not show whether the proxy
    ///     has stripped the base, so the proxy has to.
    package init(of url: String, own: [String] = ["v1", "en", "datasets", "agencies", "errors"]) {
        let pieces = url.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).dropFirst(3)
        text = pieces.map { "/" + String(decoding: $0, as: UTF8.self) }.joined()
        let parts = (try? RequestTarget(text).path) ?? []
        self.parts = parts.first.map(own.contains) == true ? [] : parts
    }

    /// A request's target without the base, whether or not the proxy has stripped it.
    package func local(_ target: RequestTarget) -> RequestTarget {
        guard !parts.isEmpty, target.path.starts(with: parts) else { return target }
        var local = target
        local.path = target.path.count == parts.count ? [""] : Array(target.path.dropFirst(parts.count))
        return local
    }
}
