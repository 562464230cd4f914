import Core
import KhoClient
import NIOHTTP1

extension WebService {
    /// Whether the request is an upload. A file is too large to hold, and is not read from a caller that may not write.
    package func readsBody(of head: HTTPRequestHead) -> Bool {
        guard head.method == .POST, let target = try? base.local(RequestTarget(head.uri)) else { return false }
        if case .files? = Route(target) { return true }
        return false
    }

    /// `POST /v1/datasets/D/files`: writes the records of a file.
    func upload(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        try checkOrigin(of: request)
        var reader = try UploadReader(request, in: uploads)
        let context = try request.context()
        // Names of fields mean what they mean now. The token's expiry counts here, and no more from here on.
        let view = try await caller.viewForImport(code)
        let pause = view.description.pause(of: .write)
        guard pause == nil, view.description.actions.contains(.write) else {
            throw (pause.map { caller.problem(.node($0)) } ?? Problem(.denied)).lacking(MissingRight(.write), in: view)
        }
        guard let body = request.incoming else { throw Problem(.internal) }
        let permit = try caller.load.file()
        defer { withExtendedLifetime(permit) {} }
        return try await withTaskExecutorPreference(UploadThreads.shared) { () async throws(Problem) -> WebResponse in
            let file = try await reader.read(body)
            defer { withExtendedLifetime(file) {} }
            let upload = FileUpload(view: view, caller: caller.lasting, arguments: reader.arguments, context: context)
            return try await uploads.inTurn { () async throws(Problem) in try await upload.write(try file.input()) }
        }
    }

    /// Refuses forms of other sites. Browsers send them without a preflight, with the certificate or cookie by which a
    /// bus knows the user.
    private func checkOrigin(of request: WebRequest) throws(Problem) {
        guard let origin = try request.header("Origin") else { return }
        let own = url.utf8.split(separator: UInt8(ascii: "/"), maxSplits: 3, omittingEmptySubsequences: false).prefix(3)
        guard own.joined(separator: "/".utf8).elementsEqual(origin.utf8) else {
            throw Problem(
                .denied, detail: "a page of another site has sent this; files are taken from pages of \(url) alone")
        }
    }
}
