import Core
import KhoClient
import NIOHTTP1
import Prometheus

/// Answers the machine's own supervisors, on a port of their own.
package final class Monitor: Responder {
    private let client: KhoClient
    private let figures: WebFigures

    package init(client: KhoClient, figures: WebFigures) {
        self.client = client
        self.figures = figures
    }

    package func respond(to request: WebRequest) async -> WebResponse {
        guard request.method == .GET || request.method == .HEAD else { return refuse(.method(allowed: [.GET, .HEAD])) }
        switch request.target.path {
        case ["livez"]: return Self.text("ok\n")
        case ["readyz"]:
            do throws(KhoError) {
                return Self.text("ok: connected to \(try await client.identity().node)\n")
            } catch { return Self.text("no query node answers: \(error)\n", status: .serviceUnavailable) }
        case ["metrics"]: return Self.text(figures.text(), type: MetricsText.contentType)
        default: return refuse(.nothingHere)
        }
    }

    package func refuse(_ problem: Problem) -> WebResponse { problem.response(url: "") }
    package func ended(_ answer: EndedAnswer) {}

    private static func text(
        _ text: String, status: HTTPResponseStatus = .ok, type: String = "text/plain; charset=utf-8"
    ) -> WebResponse { WebResponse(status: status, type: type, bytes: Array(text.utf8)) }
}
