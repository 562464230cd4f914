import Core
import Records
import Testing

@testable import KhoClient
@testable import Wire

/// Describes the dataset `danh-ba` by `catalogue`, and answers everything else by `script`.
final class NamingNode: Sendable {
    /// The policy index, and the names of the fields 1, 2, …
    let catalogue = Shared((policy: UInt64(3), names: ["phone", "owner", "note"]))
    let summary: Shared<DatasetSummary?> = Shared(nil)

    var info: ReplyInfo { ReplyInfo(appliedIndex: LogIndex(99), policyIndex: LogIndex(catalogue.value.policy)) }

    /// `phone` goes from the field 1 to the field 2.
    func movePhone() { catalogue.change { $0 = (4, ["office", "phone"]) } }

    /// The first token that is bound sees only the first field.
    func run(
        _ script: @escaping @Sendable (ScriptedNode.Seen, NodeConnection) -> Void,
        _ test: (KhoClient, ScriptedNode) async throws -> Void
    ) async throws {
        let behaviour = ClientTests.CallerTests.behaviour { seen, connection in
            if seen.opcode == .openSession { return ClientTests.CallerTests.answer(seen, connection) }
            guard seen.opcode == .describe, let asked = try? seen.message(Describe.self) else {
                return script(seen, connection)
            }
            let names = self.catalogue.value.names.prefix(asked.preamble.handle == 101 ? 1 : 9)
            let fields = zip(UInt16(1)..., names).map { FieldDefinition(id: FieldID($0), name: $1, kind: .string) }
            let found = DatasetDescription(
                id: dataset, code: "danh-ba", name: "", owner: "so", keyName: "code", sharing: .open, actions: [.get],
                schema: Schema(version: 1, fields: fields), summary: self.summary.value)
            connection.send(
                Description(info: self.info, datasets: asked.code == found.code ? [found] : []), seen.stream)
        }
        let node = try await ScriptedNode.start(behaviour)
        let client = try client(node)
        try await test(client, node)
        client.close()
        await node.stop()
    }

    /// Has `x` in the field 1, and withholds the field 2.
    func answerGet(_ seen: ScriptedNode.Seen, _ connection: NodeConnection) {
        guard let key = try? seen.message(Get.self).key else { return }
        let record = RecordCodec.encode(
            key: key, schemaVersion: 1, modifiedAt: LogIndex(5), time: LogTime(milliseconds: 6),
            fields: [(FieldID(1), .string("x"), .string), (FieldID(2), .withheld, .string)])
        connection.send(RecordReply(info: info, record: record), seen.stream)
    }
}

// What a real cluster shows between two calls is in the conformance steps.
extension ClientTests {
    @Suite struct NamedTests {
        private let naming = NamingNode()

        @Test func aDescriptionIsKeptUntilThePolicyChanges() async throws {
            try await naming.run(naming.answerGet) { client, node in
                for _ in 0..<3 {
                    let record = try #require(try await client.dataset("danh-ba").get("a\u{301}"))
                    #expect(record.key.utf8.elementsEqual("\u{E1}".utf8))
                    #expect("\(record)" == "á: [phone: x, owner: withheld, note: null]")
                    #expect(try [record["owner"], record["note"]] == [.withheld, .null])
                }
                #expect(node.seen(.describe).count == 1)
                naming.catalogue.change { $0.policy = 4 }
                for _ in 0..<2 { _ = try await client.dataset("danh-ba").get("a") }
                #expect(node.seen(.describe).count == 2 && node.seen(.get).count == 5)
                naming.catalogue.change { $0 = (5, ["office"]) }
                #expect(try await client.dataset("danh-ba").get("a")?.description == "a: [office: x]")
            }
        }

        @Test(arguments: [false, true]) func aPausedFieldGoesAndComesBackUnderTheSamePolicy(scans: Bool) async throws {
            naming.summary.change {
                $0 = DatasetSummary(ownerName: "")
                $0?.pause = .init(from: 1, until: 2, reason: "r")
            }
            try await naming.run { [naming] seen, connection in
                guard seen.opcode == .scan else { return naming.answerGet(seen, connection) }
                let row = ScanBatch.Row(key: key("a"), record: record("a"))
                connection.send(ScanBatch(info: naming.info, rows: [row], progress: .complete), seen.stream)
            } _: { client, _ in
                for names in [["phone", "owner", "note"], ["phone", "owner"], ["phone", "owner", "note"]] {
                    naming.catalogue.change { $0.names = names }
                    let book: KhoDataset = client.dataset("danh-ba")
                    let found: KhoRecord? = try await scans ? book.scan().first { _ in true } : book.get("a")
                    #expect(found?.fields.map(\.name) == names)
                }
            }
        }

        @Test func principalsShareNoDescriptionsAndTheTokensOfOneDo() async throws {
            try await naming.run(naming.answerGet) { client, node in
                var counts: [Int?] = []
                for caller in [KhoCaller.certificate, .token("a.1.c"), .token("b.1.c"), .token("a.2.c"), .certificate] {
                    counts.append(try await client.as(caller).dataset("danh-ba").get("a")?.fields.count)
                }
                #expect(counts == [3, 1, 3, 1, 3] && node.seen(.describe).count == 3)
            }
        }

        @Test func aMisspeltNameIsDescribedAgainAndThenNamed() async throws {
            try await naming.run(naming.answerGet) { client, node in
                let book = client.dataset("danh-ba")
                let record = try #require(try await book.get("a", fields: ["phone"]))
                #expect(throws: KhoError.invalid("the record has no field \"note\"; it was read with [phone]")) {
                    try record["note"]
                }
                let unknown = KhoError.invalid(
                    "danh-ba has no field \"fone\" that the caller sees; it has phone, owner, note")
                await #expect(throws: unknown) { try await book.get("a", fields: ["fone"]) }
                await #expect(throws: unknown) { try await book.put("a", ["fone": "1"]) }
                await #expect(throws: unknown) { for try await _ in book.scan(fields: ["fone"]) {} }
                #expect(node.seen(.describe).count == 4)
                let error = await #expect(throws: KhoError.self) { try await client.dataset("danh-bo").count() }
                #expect(error?.description.contains(/^KHO-2003: .* no dataset "danh-bo"/) == true)
            }
        }

        @Test func writesFollowAName() async throws {
            try await naming.run { [naming] seen, connection in
                if (try? seen.write().describedAt) != naming.info.policyIndex {
                    return connection.send(WireError.catalogueChanged, seen.stream)
                }
                connection.send(Written(info: naming.info, index: LogIndex(50)), seen.stream)
            } _: { client, node in
                try await client.dataset("danh-ba").put("a", ["phone": "1"])
                naming.movePhone()
                for _ in 0..<2 { try await client.dataset("danh-ba").put("a", ["phone": "1"]) }
                let fields = try node.seen(.put).map { try $0.write().operations[0].fields[0].id.rawValue }
                #expect(fields == [1, 1, 2, 2])
            }
        }

        @Test func aWriteThatMayHaveBeenAppliedIsNotMadeAgain() async throws {
            try await naming.run { [naming] seen, connection in
                guard seen.connection == 0 else { return connection.send(WireError(.denied), seen.stream) }
                naming.movePhone()
                connection.drop()
            } _: { client, node in
                await #expect(throws: KhoError.outcomeUnknown) {
                    try await client.dataset("danh-ba").put("a", ["phone": "1"])
                }
                let sequences = try node.seen(.put).map { try $0.write().sequence }
                #expect(sequences == [1, 1])
            }
        }

        /// The catalogue changes after the first batch, and the node answers the page token or refuses it.
        @Test(arguments: [true, false]) func aScanGoesOnByTheNewNames(_ tokenHolds: Bool) async throws {
            try await naming.run { [naming] seen, connection in
                guard seen.opcode == .scan, let scan = try? seen.message(Scan.self) else { return }
                if !scan.token.isEmpty {
                    naming.movePhone()
                    guard tokenHolds else { return connection.send(WireError(.invalidToken), seen.stream) }
                }
                let from = scan.token.isEmpty ? scan.selection.from : scan.token
                let keys = ["a", "b", "c", "d", "e", "f"].filter { !key($0).lexicographicallyPrecedes(from) }
                let count = min(2, Int(scan.limit))
                let rows = keys.prefix(count).map { ScanBatch.Row(key: key($0), record: record($0)) }
                let batch = ScanBatch(info: naming.info, rows: rows, progress: .paused, token: key(keys[count]))
                // Tokens of the new catalogue hold.
                if naming.catalogue.value.policy == 3 { return connection.send(batch, seen.stream) }
                let rest = keys.prefix(Int(scan.limit)).map { ScanBatch.Row(key: key($0), record: record($0)) }
                connection.send(ScanBatch(info: naming.info, rows: rest, progress: .complete), seen.stream)
            } _: { client, _ in
                var found: [String] = []
                for try await each in client.dataset("danh-ba").scan(limit: 5) {
                    found.append("\(each.key) \(each.fields[0].name)")
                }
                #expect(found == ["a phone", "b phone", "c office", "d office", "e office"])
            }
        }

        @Test func aCountStartsAgainWhenItsTokenIsRefused() async throws {
            let steps = Shared(0)
            try await naming.run { [naming] seen, connection in
                let step = steps.change {
                    $0 += 1
                    return $0
                }
                guard step != 2 else { return connection.send(WireError(.invalidToken), seen.stream) }
                connection.send(Counted(info: naming.info, records: 7, token: step == 4 ? [] : [1]), seen.stream)
            } _: { client, _ in
                let count = try await client.dataset("danh-ba").count()
                #expect(count == 14)
            }
        }
    }
}
