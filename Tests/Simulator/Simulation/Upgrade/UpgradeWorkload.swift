import Catalogue
import Core
import Records
import Store

/// What clients ask for in a world that is raised from level 3 to the newest with two folded indexes.
enum UpgradeWorkload {
    /// The dataset `places`, whose two fields have the same value.
    static let dataset: DatasetID = DatasetID(6)
    static let fields: [String] = ["name", "alias"]
    /// Spellings that folding 2 takes for one. Folding 1 takes only the first two for one.
    static let spellings: [String] = ["Cư M’gar", "CU M’GAR", "Cư M'gar", "Cư\u{200B} M–gar"]

    /// What the cluster has stored at level 3. `places` has more records than one step of a build takes.
    static let foundation: [Command] =
        Workload.withOwner(at: .three) + [
            file, write((0..<520).map { operation(.put, $0, $0 < 504 ? nil : .string(spellings[$0 % 4])) }),
        ]

    private static let file: Command = StewardsWorkload.command(
        .init(
            kind: .dataset,
            document: [
                "code": "places", "owner": "a", "class": "open",
                "fields": .array(fields.map { ["name": .string($0), "kind": "string", "sensitivity": "public"] }),
                "indexes": .array(fields.map { ["fields": [.string("fold(\($0))")]] }),
            ]))

    /// An upgrade by one of the later releases.
    static func raise(_ dice: inout Dice) -> Command {
        .level(Level(rawValue: UInt16(dice.within(4...UInt64(Level.newest.rawValue)))), actor: ModelState.administrator)
    }

    /// The next command at a level that is served; nil if it is the turn of `Workload`.
    ///
    /// - Parameter work: the index that needs a step, as the client's node has it.
    static func next(work: UInt32?, _ dice: inout Dice) -> Command? {
        // On either side of the cursor after a build's first step.
        let number: Int = 504 + dice.below(16)
        switch dice.below(24) {
        case 0: return raise(&dice)
        case 1: return file
        case 2...3: return work.map { .indexStep(index: $0) }
        case 4: return write([operation(.delete, number)])
        case 5...15: return write([operation(.put, number, .string(dice.pick(spellings + ["Cư Kuin"])))])
        case 16:
            guard var hint = work.map({ IndexHint(index: $0) }) else { return nil }
            let key = operation(.delete, number).key
            hint.append(key.span.bytes)
            return .indexHint(hint)
        default: return nil
        }
    }

    private static func operation(_ kind: WriteOperation.Kind, _ number: Int, _ name: Value? = nil) -> WriteOperation {
        WriteOperation(
            kind: kind, dataset: dataset, key: Array("\(1_000 + number)".utf8),
            fields: name.map { [.init(FieldID(1), $0), .init(FieldID(2), $0)] } ?? [])
    }

    private static func write(_ operations: [WriteOperation]) -> Command {
        .write(
            WriteCommand(
                principal: ModelState.owner, session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: operations))
    }
}
