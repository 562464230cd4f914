import AdminWire
import KhoClient
import Testing

/// An answer from the form in which a node sends it. Records an issue if it is malformed.
func decoded<Answer: AdminObject>(_ document: Document) -> Answer {
    do throws(MalformedDocument) { return try Answer(document: document) } catch {
        Issue.record("\(Answer.self): \(error)")
        return Answer()
    }
}
