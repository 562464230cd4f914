import Catalogue
import Core
import Records

@testable import Store

/// A log of what level 6 has added: hints, omitted rows, files for extended agreements, shown digests and key parts.
///
/// It is the log of level 5 with the level raised further, and with every other step of its build replaced.
enum FixedLogOfLevel6 {
    static func entries(count: Int) -> [LogEntry] {
        var random = SeededRandom(seed: 0x4B68_6F36)
        return FixedLogOfLevel5(count: count).entries.map { old in
            guard old.kind == .command, let command = try? Command(decoding: old.payload) else { return old }
            let new = replacement(of: command, at: old.index, &random)
            return LogEntry(
                index: old.index, term: old.term, kind: .command, time: old.time, payload: new?.encoded() ?? old.payload
            )
        }
    }

    private static func replacement(of command: Command, at index: LogIndex, _ random: inout SeededRandom) -> Command? {
        if case .level(.five, let actor) = command { return .level(.six, actor: actor) }
        guard case .indexStep(9, _) = command, index > LogIndex(600) else { return nil }
        let keys = (0..<3).map { _ in Array("\(random.next() % 4_100)".utf8) }
        switch random.next() % 8 {
        case 0:
            var hint = IndexHint(index: 9)
            for key in keys { hint.append(key.span.bytes) }
            return .indexHint(hint)
        case 1:
            var write = WriteCommand(
                principal: PrincipalID(4), session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: [
                    .init(kind: .put, dataset: DatasetID(8), key: keys[0], fields: [.init(FieldID(1), .string("new"))])
                ])
            write.omitsRows = true
            return .write(write)
        case 2:
            let terms: Document = [
                "code": .string("e\(index.rawValue / 100)"), "recordsADay": .int(Int64(1 + random.next() % 100)),
            ]
            return .catalogueChanges([.init(kind: .agreement, document: terms)], actor: PrincipalID(2))
        case 3:
            let value = Value.string(random.next() % 2 == 0 ? "new" : "newer")
            var update = WriteOperation(
                kind: .update, dataset: DatasetID(8), key: [0x31], fields: [.init(FieldID(1), value)])
            if random.next() % 3 > 0 { update.shownDigest = ShownDigest.of([(FieldID(1), .string("new"))]) }
            return .write(
                .init(
                    principal: PrincipalID(4), session: .none, sequence: 0, policyIndex: LogIndex(0),
                    operations: [update]))
        case 4:
            let field: Document = ["name": "a", "kind": "string", "sensitivity": "public"]
            let parts: [Document] = [["a"], ["b"], .null]
            let dataset: Document = [
                "code": "joined", "owner": "a", "class": "open", "fields": [field],
                "keyFrom": parts[Int(random.next() % 3)],
            ]
            return .catalogueChanges([.init(kind: .dataset, document: dataset)], actor: PrincipalID(2))
        default: return nil
        }
    }
}
