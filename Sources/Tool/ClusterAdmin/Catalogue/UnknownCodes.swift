import AdminWire
import Console
import Core
import Localization

/// Doubts an empty result whose filter names nothing: a typing mistake must not look as if nothing had happened. Logs
/// outlive their objects, so such a filter is not refused.
package enum UnknownCodes {
    /// - Parameter codes: each with its kind; a principal as `agency/system`.
    /// - Parameter takesHalves: the filter also matches a principal's agency or system alone.
    package static func warn(
        of codes: [(kind: String, code: String?)], takesHalves: Bool = false,
        list: (ListRequest) async throws -> [Document]
    ) async {
        for case (let kind, let code?) in codes {
            guard let objects = try? await list(ListRequest(kind: kind)) else {
                return StandardStreams.warn("the catalogue cannot be read, so check the spelling of \(code)")
            }
            let known = objects.map { (kind == "principal" ? $0.text("agency") + "/" : "") + $0.text("code") }
            let halves = takesHalves ? objects.flatMap { [$0.text("agency"), $0.text("code")] } : []
            guard !(known + halves).contains(code) else { continue }
            let warning: Message = "the catalogue has nothing with the code \(code) now"
            StandardStreams.doubt(
                NearestName.of(code, among: known).map { "\(warning); did you mean \"\($0)\"?" } ?? warning)
        }
    }
}
