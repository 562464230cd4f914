import Console
import KhoClient

extension Administration {
    /// `catalogue.show` in the form in which `DatasetOpenAPI` calls it.
    func call(_ method: String, _ body: Document, target: Message) async throws(CommandError) -> Document {
        guard AdminMethod(rawValue: method) == .catalogueShow, let request = try? ShowRequest(document: body) else {
            throw .bug(.verbatim(method))
        }
        return try await call(.catalogueShow, request, target: target)
    }
}
