import Access
import Catalogue
import Core
import Records
import Store

/// Loads of the dataset `stock` in a world that has reached the newest level, and their oracle.
///
/// Each load gives its rows its own number as their value. Single writes have other keys, and erasures have any. Once
/// no load is being applied, the dataset must be as if each had taken effect at its commit. Their writer loses its rights
/// now and then, and can neither stage nor commit without them.
struct SimulatedLoads {
    private static let batchRows: Int = 700

    private struct Staged {
        let number: LogIndex
        var keys: [[UInt8]] = []
        var sum: UInt64 = 0
        var isRefused: Bool = false
    }

    /// The outcomes of the entries about `stock`, which all nodes must have too.
    private(set) var outcomes: [LogIndex: CommandOutcome] = [:]
    private var staging: [Staged] = []
    private var records: [[UInt8]: Int64] = [:]
    private var erased: Set<[UInt8]> = []
    private var hasChanged: Bool = false
    private var isWriterActive: Bool = false
    private var fault: String?
    /// A sum over `records` after each entry; nil while a load is applied.
    private var sums: [Int?] = [nil]
    private var sum: Int = 0

    /// The next command; nil if it is the turn of other work.
    func next(_ view: borrowing ReadView, _ dice: inout Dice) throws(StoreError) -> Command? {
        guard view.catalogue.level.knowsLoads, dice.permille(600) else { return nil }
        guard let dataset = view.catalogue.dataset(code: "stock")?.id, dice.permille(970) else {
            return Self.file(&dice)
        }
        guard let found = view.catalogue.principal(path: "a/stock"), dice.permille(found.active ? 980 : 700) else {
            let writer: Document = ["code": "stock", "agency": "a", "active": .bool(!isWriterActive)]
            return StewardsWorkload.command(.init(kind: .principal, document: writer))
        }
        func verb(_ verb: LoadVerb, _ load: LogIndex) -> Command {
            .load(LoadCommand(.verb(verb), of: load, in: dataset, by: found.id))
        }
        switch dice.below(12) {
        case 0: return .write(Self.write([.erasure(of: Self.key(dice.below(8)), in: dataset)]))
        case 1: return .write(Self.write([Self.put(in: dataset, -1 - dice.below(4), value: Int64(dice.below(100)))]))
        case 2 where staging.count < 2: return verb(.begin(readmitting: []), LogIndex(0))
        default: break
        }
        if let step = try view.nextEntry(toFinishLoadsOf: dataset) { return try? Command(decoding: step.payload) }
        if let step = try view.nextLoadStep() { return .load(step) }
        guard let load = dice.permille(800) ? staging.first : staging.last else {
            return verb(.begin(readmitting: []), LogIndex(0))
        }
        if dice.permille(load.isRefused ? 400 : 30) { return verb(.abort, load.number) }
        if load.keys.count > Limits.smallLoadRows || dice.permille(80) {
            return verb(.commit(.init(sum: load.sum)), load.number)
        }
        let numbers: Range<Int> = load.keys.count..<load.keys.count + Self.batchRows
        var write = Self.write(numbers.map { Self.put(in: dataset, $0, value: Int64(load.number.rawValue)) })
        write.principal = found.id
        write.mark = ImportMark(
            load: load.number, order: UInt32(numbers.lowerBound), lines: numbers.map { UInt32($0 + 1) })
        return .write(write)
    }

    /// Follows the log.
    mutating func note(_ command: Command, _ outcome: CommandOutcome, at index: LogIndex) {
        let isTaken: Bool = if case .written = outcome { true } else { false }
        switch command {
        case .catalogue(let command) where command.change.document["code"] == "stock": break
        case .write(let write) where Self.concerns(write): if isTaken { note(write, at: index) }
        case .load(let load):
            guard case .verb(let verb) = load.action else { break }
            if case .begin = verb, isTaken { staging.append(Staged(number: index)) }
            guard let place = staging.firstIndex(where: { $0.number == load.load }) else { break }
            if case .commit = verb, isTaken {
                if !isWriterActive { fault = "a load is committed without rights at \(index)" }
                for key in staging[place].keys where !erased.contains(key) { records[key] = Int64(load.load.rawValue) }
                hasChanged = true
            }
            // Another client's commit may still succeed after a refused one.
            if isTaken { staging.remove(at: place) } else { staging[place].isRefused = true }
        default: return
        }
        outcomes[index] = outcome
    }

    private mutating func note(_ write: WriteCommand, at index: LogIndex) {
        if let mark = write.mark {
            guard let place = staging.firstIndex(where: { $0.number == mark.load }) else { return }
            if !isWriterActive { fault = "rows are staged without rights at \(index)" }
            staging[place].keys += write.operations.map(\.key)
            staging[place].sum &+= index.rawValue
            return
        }
        let operation: WriteOperation = write.operations[0]
        if operation.kind == .delete { erased.insert(operation.key) }
        records[operation.key] = if case .int64(let value)? = operation.value(of: FieldID(1)) { value } else { nil }
        hasChanged = true
    }

    /// Compares the state after each entry with the oracle.
    mutating func check(_ view: borrowing ReadView, _ world: World) throws(StoreError) {
        if let fault = fault.take() { world.fail(fault) }
        isWriterActive = view.catalogue.principal(path: "a/stock")?.active == true
        guard try view.runningLoads().isEmpty else {
            world.counts.entriesDuringLoads += 1
            return sums.append(nil)
        }
        if hasChanged {
            sum = records.reduce(0) { $0 &+ Self.hash($1.key, $1.value) }
            if try Self.sum(in: view) != sum {
                world.fail("stock is not what its loads make at \(view.state.position.index)")
            }
        }
        hasChanged = false
        sums.append(sum)
    }

    func audit(_ view: borrowing ReadView, of node: NodeID, _ world: World) throws(StoreError) {
        if view.state.loadBits != 0 { world.counts.statesWithLoads += 1 }
        guard let wanted = sums[Int(view.state.position.index.rawValue)], try Self.sum(in: view) != wanted else {
            return
        }
        world.fail("stock of \(node) is not what its loads make at \(view.state.position.index)")
    }

    private static func sum(in view: borrowing ReadView) throws(StoreError) -> Int {
        guard let dataset = view.catalogue.dataset(code: "stock"),
            let owner = view.catalogue.principal(ModelState.owner)
        else { return 0 }
        let plan = AccessPlan.compile(for: owner, dataset: dataset, in: view.catalogue, at: view.state.time)
        var sum: Int = 0
        _ = try view.scan(from: .at([]), through: plan, examinedMax: 100_000) { key, record in
            let key: [UInt8] = key.withUnsafeBytes { Array($0) }
            var out: [UInt8] = []
            record.write(into: &out, requested: nil)
            if case .int64(let value)? = (try? Records.Record(decoding: out, key: key))?[FieldID(1)] {
                sum &+= hash(key, value)
            }
            return true
        }
        return sum
    }

    private static func hash(_ key: [UInt8], _ value: Int64) -> Int {
        Int(truncatingIfNeeded: key.withUnsafeBytes { KeyExceptions.hash($0, from: UInt64(value)) })
    }

    /// The dataset, with one of two schemas.
    private static func file(_ dice: inout Dice) -> Command {
        let fields: [Document] = ["value", "note"].prefix(1 + dice.below(2)).map {
            ["name": .string($0), "kind": "int64", "sensitivity": "public"]
        }
        let document: Document = [
            "code": "stock", "owner": "a", "class": "open", "fields": .array(fields),
            "indexes": [["fields": ["value"]]],
        ]
        return StewardsWorkload.command(.init(kind: .dataset, document: document))
    }

    private static func key(_ number: Int) -> [UInt8] { Array("stock\(number)".utf8) }

    /// Whether it writes to `stock`, whose number differs between worlds.
    static func concerns(_ write: WriteCommand) -> Bool { write.operations[0].key.starts(with: "stock".utf8) }

    private static func put(in dataset: DatasetID, _ number: Int, value: Int64) -> WriteOperation {
        WriteOperation(kind: .put, dataset: dataset, key: key(number), fields: [.init(FieldID(1), .int64(value))])
    }

    private static func write(_ operations: [WriteOperation]) -> WriteCommand {
        WriteCommand(
            principal: ModelState.owner, session: .none, sequence: 0, policyIndex: LogIndex(0), operations: operations)
    }
}
