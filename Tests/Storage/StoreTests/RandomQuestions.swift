import Catalogue
import Core
import Records

/// Draws indexes, agreements and questions for a `QuestionWorld`. Each draw favours a few fields, so that they meet.
struct RandomQuestions {
    private var random: SeededRandom
    private var favourites = ["commune"]

    init(seed: UInt64) {
        random = SeededRandom(seed: seed)
        favourites += ["name", pick(QuestionWorld.names), pick(QuestionWorld.names)]
    }

    private mutating func pick<T>(_ all: [T]) -> T { all[Int.random(in: all.indices, using: &random)] }
    private mutating func chance(_ oneIn: Int) -> Bool { Int.random(in: 0..<oneIn, using: &random) == 0 }
    private mutating func field() -> String { pick(chance(8) ? QuestionWorld.names : favourites) }

    private mutating func column(folds: Bool = true) -> String {
        let name = field()
        return folds && name == "name" && chance(3) ? "fold(name)" : name
    }

    mutating func indexes() -> [[String]] {
        var all: [[String]] = []
        for _ in 0..<Limits.indexesPerDataset {
            var columns = chance(3) ? ["commune"] : []
            for _ in 0..<pick([1, 2, 2, 3]) {
                let next = column()
                if !columns.contains(next), columns.count < Limits.indexColumns { columns.append(next) }
            }
            if !all.contains(columns) { all.append(columns) }
        }
        return all
    }

    mutating func rights() -> [QuestionWorld.Right] {
        (0..<pick([1, 1, 2, 2, 3])).map { _ in
            let fields = QuestionWorld.names.filter { _ in !chance(5) }
            let usual = pick(["commune = $principal.district", "commune IN ('219', '221')", "commune = '220'"])
            return QuestionWorld.Right(
                fields: fields.isEmpty ? ["name"] : fields,
                condition: chance(5) ? nil : chance(2) ? usual : condition(depth: pick([0, 0, 1, 2]), isFilter: false),
                actions: chance(6) ? [pick(["scan", "count"])] : ["scan", "count"])
        }
    }

    mutating func asked() -> QuestionWorld.Asked {
        var asked = QuestionWorld.Asked(action: chance(3) ? .count : .scan)
        if !chance(5) { asked.filter = condition(depth: pick([0, 0, 1, 1, 2]), isFilter: true) }
        if asked.action == .count, chance(2) {
            asked.group = pick(["commune", "commune", "open", "name", "day", "born"])
        }
        if asked.action == .scan, chance(3) { asked.order = column() + pick(["", " DESC"]) }
        guard chance(4) else { return asked }
        let bounds = ["", "k", "k1", "k30", "k5", "k5" + String(repeating: "!", count: 500)].map { Array($0.utf8) }
        asked.keys = (pick(bounds), chance(2) ? nil : pick(bounds), pick(Array(bounds[..<3])))
        return asked
    }

    private mutating func condition(depth: Int, isFilter: Bool) -> String {
        if chance(7) { return "NOT (\(condition(depth: depth, isFilter: isFilter)))" }
        guard depth == 0 else {
            let parts = [
                condition(depth: depth - 1, isFilter: isFilter), condition(depth: depth - 1, isFilter: isFilter),
            ]
            return "(" + parts.joined(separator: chance(3) ? " OR " : " AND ") + ")"
        }
        let column = column(folds: isFilter)
        let values = QuestionWorld.fields.first { $0.name == Column.parts(of: column).name }?.values ?? []
        let kind = values[0].kind
        func operand(_ draws: inout Self) -> String {
            if !isFilter, kind == .string, draws.chance(6) {
                return draws.pick(["$principal.district", "$principal.gone"])
            }
            // An agreement's text has no control characters.
            let text = (draws.pick(values).text ?? "").filter { isFilter || $0 != "\u{0}" }
            return kind == .string || kind == .date ? "'\(text)'" : text
        }
        switch pick(Array(0..<9)) {
        case 0: return column + pick([" IS NULL", " IS NOT NULL"])
        case 1, 2: return "\(column) \(chance(4) ? "NOT " : "")IN (\(operand(&self)), \(operand(&self)))"
        case 3 where kind == .string: return "\(column) STARTS WITH \(operand(&self))"
        case 4, 5: return "\(column) \(kind == .bool ? "<>" : pick(["<>", "<", "<=", ">", ">="])) \(operand(&self))"
        default: return "\(column) = \(operand(&self))"
        }
    }
}
