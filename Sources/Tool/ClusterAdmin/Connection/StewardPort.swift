import AdminWire
import Authority
import Console
import Core
import Cryptography
import KhoClient
import Localization

/// Where the methods of stewardship are called: at the query nodes if the certificate is a consumer's, and at the
/// administration ports otherwise. Each call has a connection of its own.
package struct StewardPort: Sendable {
    private let access: ClusterAccess
    /// The administration ports; nil for a consumer.
    package let administration: Administration?

    /// Whether the certificate is a consumer's.
    package var isConsumer: Bool { administration == nil }

    /// Reads the certificate and connects nothing. One that cannot be read is left to the first call to complain of.
    package init(_ access: ClusterAccess) throws(CommandError) {
        self.access = access
        administration = try access.isConsumer() ? nil : try access.administration()
    }

    /// Calls a method.
    ///
    /// - Parameters:
    ///   - target: what an error is about.
    ///   - told: says a node's error in the caller's words.
    package func call(
        _ method: StewardMethod, _ body: Document = .null, target: Message? = nil,
        told: (WireError) -> CommandError? = { _ in nil }
    ) async throws(CommandError) -> Document {
        func said(_ error: WireError) -> CommandError? {
            if let own = told(error) { return own }
            return error.code == .denied && isConsumer ? Self.denied(method, target: target) : nil
        }
        if let administration {
            let request = StewardshipRequest(method: method, body: body)
            return try await administration.reply(.stewardship, request, target: target, told: said).document
        }
        let client = try await access.client(toWrite: method.changes)
        defer { client.close() }
        do throws(KhoError) { return try await client.steward(method, body) } catch {
            if case .node(let wire) = error, let own = said(wire) { throw own }
            throw CommandError(error, target: target)
        }
    }

    /// Uses a verb, or in a dry run asks what it would do. That answer has `dryRun: true`.
    package func use(
        _ verb: StewardVerb, _ body: Document, isDryRun: Bool, target: Message? = nil,
        told: (WireError) -> CommandError? = { _ in nil }
    ) async throws(CommandError) -> Document {
        guard isDryRun else { return try await call(.change(verb), body, target: target, told: told) }
        let request = PreviewRequest(verb: verb, body: body)
        let answer: Document = try await call(.preview, request.document, target: target) { error in
            error.code == .denied && isConsumer ? Self.denied(.change(verb), target: target) : told(error)
        }
        return .object((answer.members ?? []) + [.init("dryRun", true)])
    }

    /// Calls a method and decodes its answer.
    package func call<Answer: AdminValue>(
        _ method: StewardMethod, _ body: Document = .null, as type: Answer.Type, target: Message? = nil,
        told: (WireError) -> CommandError? = { _ in nil }
    ) async throws(CommandError) -> Answer {
        let document = try await call(method, body, target: target, told: told)
        do throws(MalformedDocument) { return try Answer(document: document) } catch {
            throw CommandError(KhoError.brokenAnswer("\(method.rawValue): \(error)"))
        }
    }

    /// The listed datasets that have all of these words.
    package func listed(words: String) async throws(CommandError) -> [Document] {
        try await all("datasets", of: .catalogue, words.isEmpty ? [] : [.init("words", .string(words))])
    }

    /// The agreements that the caller sees, or the one of them with this code.
    package func agreements(code: String? = nil, dataset: String? = nil) async throws(CommandError) -> [Document] {
        try await all(
            "agreements", of: .agreements, AgreementQuery(code: code, dataset: dataset).document.members ?? [])
    }

    /// The elements of a list that comes in pages.
    private func all(
        _ list: String, of method: StewardMethod, _ query: [Document.Member]
    ) async throws(CommandError) -> [Document] {
        var (elements, after) = ([Document](), [Document.Member]())
        while true {
            let page = try await call(method, .object(query + after))
            elements += page[list]?.array ?? []
            guard let next = page["next"], next.string != nil else { return elements }
            after = [.init("after", next)]
        }
    }

    private static func denied(_ method: StewardMethod, target: Message?) -> CommandError {
        let remedy: Message =
            switch method {
            case .change(.propose): "kho catalogue"
            case .change(let verb) where verb.subject == .agreement: "kho agreement list"
            default: "kho context show"
            }
        var error = CommandError(
            ErrorCode.denied.rawValue, .relayed(method.denial), remedy: remedy, status: .noPermission)
        error.object = target
        return error
    }
}

extension ClusterAccess {
    /// Whether the certificate can be read, and is a consumer's.
    package func isConsumer() throws(CommandError) -> Bool {
        guard let path = try settings().certificate?.value, let text = try? FileAccess.text(path) else { return false }
        return Certificate(pem: text).flatMap { CertificateInfo($0).name }?.role == "consumer"
    }
}
