import AdminWire
import Console
import Core
import KhoClient
import Wire

extension KhoClient {
    /// Calls the steward method `erasure`, which is refused where an erasure would be.
    package func erasureTerms(of dataset: String, withMembers: Bool) async throws(CommandError) -> ErasureTerms {
        let answer: Document
        do throws(KhoError) {
            answer = try await steward(.erasure, ErasureQuestion(dataset: dataset, withMembers: withMembers).document)
        } catch {
            var failure: CommandError = .init(error)
            if failure.number == ErrorCode.denied.rawValue {
                failure.remedy = "--context with the owner's; kho context list"
            }
            throw failure
        }
        do throws(MalformedDocument) { return try ErasureTerms(document: answer) } catch {
            throw CommandError(KhoError.brokenAnswer(error.detail))
        }
    }
}
