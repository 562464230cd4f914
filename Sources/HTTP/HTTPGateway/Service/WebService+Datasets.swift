import Core
import JSON
import KhoClient
import Records

extension WebService {
    /// `GET /v1/datasets`
    func datasets(_ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        _ = try request.parameters([])
        let all: [DatasetDescription]
        do throws(KhoError) { all = try await caller.client.descriptions(consistency: caller.consistency) } catch {
            throw caller.problem(error)
        }
        let codes = Dictionary(all.map { ($0.id, $0.code) }) { first, _ in first }
        return try WebResponse.json { json in
            json.begin()
            json.name("datasets")
            json.beginArray()
            for dataset in all { json.dataset(dataset) { codes[$0] } }
            json.endArray()
            if caller.kind == .anonymous, IgnoredToken.isIn(request) { json.member("warning", IgnoredToken.warning) }
            json.end()
        }
    }

    /// `GET /v1/datasets/D`
    func dataset(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        _ = try request.parameters([])
        let dataset = try await caller.freshView(code).description
        let codes = try await caller.codeLists(of: dataset)
        return try WebResponse.json { json in json.dataset(dataset) { codes[$0] } }
    }
}

extension Caller {
    /// The codes of the code lists that the dataset's fields have, as far as this caller sees them.
    func codeLists(of dataset: DatasetDescription) async throws(Problem) -> [DatasetID: String] {
        var codes: [DatasetID: String] = [:]
        for field in dataset.schema.fields {
            guard let list = field.codeList, codes[list] == nil else { continue }
            do throws(KhoError) {
                codes[list] = try await client.description(list, consistency: consistency).value?.code
            } catch {
                throw problem(error)
            }
        }
        return codes
    }
}

extension JSONText {
    /// A dataset as its reader sees it.
    mutating func dataset(_ dataset: DatasetDescription, codeList: (DatasetID) -> String?) {
        begin()
        member("code", dataset.code)
        member("name", dataset.name)
        member("owner", dataset.owner)
        member("key", dataset.keyName)
        if let title = dataset.keyTitle { member("keyTitle", title) }
        member("class", "\(dataset.sharing)")
        if dataset.summary?.keepsChanges == true { member("changes", true) }
        if let orders = dataset.summary?.orders, !orders.isEmpty {
            name("orders")
            beginArray()
            for order in orders { string(order) }
            endArray()
        }
        if let time = dataset.summary?.loadedAt { member("loadedAt", TimestampText.write(time)) }
        if dataset.summary?.isLoading == true { member("loading", true) }
        if let pause = dataset.summary?.pause {
            name("pause")
            begin()
            member("from", TimestampText.write(pause.from))
            member("until", TimestampText.write(pause.until))
            member("reason", pause.reason)
            end()
        }
        name("actions")
        beginArray()
        let actions: [(DatasetActions, String)] = [
            (.get, "get"), (.scan, "scan"), (.count, "count"), (.watch, "watch"), (.export, "export"),
            (.write, "write"), (.probe, "probe"), (.match, "match"),
        ]
        for (action, name) in actions where dataset.actions.contains(action) { string(name) }
        endArray()
        name("fields")
        beginArray()
        for field in dataset.schema.fields {
            begin()
            member("name", field.name)
            member("title", field.title)
            member("kind", field.kind.name)
            if field.kind == .decimal { member("scale", Int(field.scale)) }
            member("required", field.required)
            member("sensitivity", "\(field.sensitivity)")
            if let list = field.codeList.flatMap(codeList) { member("codeList", list) }
            if let most = field.maxBytes { member("maxBytes", most) }
            if dataset.writeOnly.contains(field.id) { member("writeOnly", true) }
            end()
        }
        endArray()
        end()
    }
}
