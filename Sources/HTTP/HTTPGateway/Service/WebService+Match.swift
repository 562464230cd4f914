import Core
import Inference
import JSON
import KhoClient

extension WebService {
    /// `POST /v1/datasets/D/match`: whether a record has these values.
    func match(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        _ = try request.parameters([])
        let body = try JSONBody(request, known: ["key", "fields"])
        let key = try RecordKey.read(try body.text("key") ?? "", "key")
        guard let members = body["fields"]?.members else {
            throw .invalid(#"fields must be an object, such as {"name": "…"}"#)
        }
        var values: [(field: String, text: String)] = []
        for member in members {
            guard let text = Self.text(of: member.value, digits: body.digits?["fields"]?[member.name]) else {
                throw .invalid("\(member.name.cited) must be text, a number, true, false, null or a list of texts")
            }
            values.append((member.name, FieldValues.composed(text)))
        }
        let options = ReadOptions(context: try request.context())
        // Every question is charged, so none is sent by a description that may be outdated.
        let view = try await caller.freshView(code)
        let reply: KhoReply<Bool>
        do throws(KhoError) {
            reply = try await caller.client.match(Array(key.utf8), values, in: view.description.id, options)
        } catch {
            var problem = caller.problem(error, view)
            // The node names the fields that a question needs, and repeats no value.
            if case .node(let refusal) = error, refusal.number == ErrorCode.invalidRequest.rawValue {
                problem.detail = refusal.detail
            }
            throw problem
        }
        return try WebResponse.json { json in
            json.begin()
            json.member("match", reply.value)
            json.end()
        }.disclosing(reply.info.disclosure)
    }

    /// A value as the text that a node parses; nil if no field can have it.
    ///
    /// - Parameter digits: the same value in `JSONBody.digits`.
    private static func text(of value: Document, digits: @autoclosure () -> Document?) -> String? {
        switch value {
        case .null: return ""
        case .bool(let truth): return String(truth)
        case .int(let number): return String(number)
        case .double(let number): return digits()?.string.flatMap(JSONNumber.plain) ?? String(number)
        case .string(let text): return text
        case .array(let elements):
            let texts = elements.compactMap(\.string)
            return texts.count == elements.count ? Value.list(texts).text : nil
        case .object: return nil
        }
    }
}
