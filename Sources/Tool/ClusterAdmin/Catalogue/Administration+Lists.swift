import AdminWire
import Console
import KhoClient

extension Administration {
    /// All objects that the request asks for, of one version of the catalogue. It reads them page by page.
    package func list(_ request: ListRequest) async throws(CommandError) -> [Document] {
        try await pages(of: request).objects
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
