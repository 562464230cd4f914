import Catalogue
import Core
import Records
import Store
import TestSupport
import Wire

/// Agreements of `nobody/sys`, which has no other. The fields of `houses` are name, district, owner and capital, and
/// every third house is in district 219.
extension World {
    func grant(
        _ code: Document, _ actions: Document, _ fields: Document, where rows: Document = .null,
        limit: Document = .null,
        on dataset: Document = "houses"
    ) async throws {
        try await change(
            .agreement,
            [
                "code": code, "dataset": dataset, "consumer": "nobody/sys", "actions": actions, "fields": fields,
                "purpose": "test", "where": rows, "recordsADay": limit,
            ])
    }

    /// Pauses the agreement from now until the year begins, and returns the error that says so.
    @discardableResult
    func pause(agreement code: Document, until year: Int = 2099) async throws -> WireError {
        let end: String = "\(year)-01-01T00:00:00Z"
        let document: Document = ["code": code, "urgent": true, "until": .string(end), "reason": "r"]
        let act = StewardCommand(verb: .pauseAgreement, document: document)
        guard case .catalogueChanged? = try await apply(.act(act, actor: PrincipalID(2))) else {
            throw InVain("the pause was refused")
        }
        var error: WireError = .paused
        error.detail = "until " + end
        return error
    }

    func update(_ house: Int, _ field: UInt16, to text: String) throws -> WriteOperation {
        WriteOperation(
            kind: .update, dataset: try dataset("houses"), key: Self.key(house),
            fields: [.init(FieldID(field), .string(text))])
    }
}

extension Asker {
    func error(of message: some WireMessage) async throws -> WireError? {
        try await client.answer(try send(message)).error
    }

    /// The error of a write, without the operation's index.
    func error(writing operation: WriteOperation) async throws -> WireError? {
        var error = try await error(of: Write(batch: [operation], preamble: preamble, session: .none, sequence: 0))
        error?.operation = nil
        return error
    }
}
