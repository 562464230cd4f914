import AdminWire
import Console
import KhoClient
import Wire

extension Administration {
    /// All objects that the request asks for, of one version of the catalogue. It reads them page by page.
    package func list(_ request: ListRequest) async throws(CommandError) -> [Document] {
        try await readingOneVersion { node throws(CommandError) in try await node.pages(of: request).objects }
    }

    /// Runs requests for pages on one connection. Only the node of the first page holds their version, and another
    /// refuses them. So they begin again, twice at most.
    func readingOneVersion<Result>(
        _ read: (Administration) async throws(CommandError) -> Result
    ) async throws(CommandError) -> Result {
        for _ in 0..<2 {
            do throws(CommandError) { return try await read(keepingConnection()) } catch {
                guard error.number == ErrorCode.refused.rawValue else { throw error }
            }
        }
        return try await read(keepingConnection())
    }

    /// The same, and the number under which the node holds that version, if it does.
    func pages(of request: ListRequest) async throws(CommandError) -> (objects: [Document], held: Int64?) {
        var request = request
        request.isPaged = true
        var objects: [Document] = []
        let node = keepingConnection()
        repeat {
            let page = try await node.call(.cataloguePage, request)
            objects += page.objects
            request.held = page.held
            request.after = page.next
        } while request.after != nil
        return (objects, request.held)
    }
}
