import Core
import Tabular

/// Chooses the key from all records of a table: one column, or several that are unique together.
///
/// A reader that sees a record sees its key, so personal columns come after the others. Only a code that identifies the
/// person comes before texts, which are unique by chance. Amounts come last, since later files correct them.
struct KeySearch {
    /// A key, and what a person should know of it.
    struct Choice {
        /// The key's columns in the order of the file.
        var columns: [Int]
        var warnings: [String] = []
    }

    /// The order in which columns become parts of a key.
    private enum Preference: CaseIterable, Comparable { case plain, period, personal, amount }

    private typealias Candidate = (columns: [Int], loss: KeyCensus.Loss)

    /// The columns that one pass adds to those that are already chosen.
    private static let partsMax: Int = 12
    /// A proposed key may lose one record in so many, or a single one.
    private static let recordsPerLoss: Int = 20
    /// The records that show whether a code is worth a pass of its own.
    private static let sampledRecords: Int = 4_096
    /// A column with a longer value may be prose, and two of them may exceed a key. It is the last resort.
    private static let shortBytesMax: Int = 250

    private let profile: TableProfile
    private let names: [String]
    private var ranked: [Int]
    private let lossMax: Int
    /// The last pass, which later questions use if it has their columns.
    private var census: KeyCensus?

    /// - Parameter allowed: the columns that are imported.
    init(_ profile: TableProfile, names: [String], among allowed: [Int]) {
        (self.profile, self.names) = (profile, names)
        ranked = profile.ranked.filter(allowed.contains)
        lossMax = max(1, profile.records / Self.recordsPerLoss)
    }

    /// Throws if every key would lose more than a few records.
    mutating func choice() throws(FileRefusal) -> Choice {
        if let codes = try objectCodes() { return Choice(columns: codes) }
        let all: [Int] = ranked
        let short: [Int] = all.filter { profile.columns[$0].bytesMax <= Self.shortBytesMax }
        var best: Candidate = try search(among: short)
        if best.loss.count > 0, short != all {
            let long: Candidate = try search(among: all)
            if long.loss.count < best.loss.count, best.loss.count > lossMax || !mayOverflow(long.columns) {
                best = long
            }
        }
        guard !best.columns.isEmpty else {
            throw FileRefusal(
                "no column can be the key",
                remedy: "add a column with a code for each record, or name a column with \(option: "key-columns")")
        }
        var choice: Choice = Choice(columns: best.columns.sorted())
        if best.loss.count > 0 { choice.warnings.append(try warning(on: best)) }
        if let (columns, loss) = try nearCode(beside: best.columns) {
            choice.warnings.append(
                """
                \(list(columns)) would be a better key, but is invalid, empty or repeated in \(loss.count) of \
                \(profile.records) rows (lines \(loss.listed))
                """)
        }
        let amounts: [Int] = choice.columns.filter { index in
            let numbers: NumberProfile = profile.columns[index].numbers
            return preference(index) == .amount && (numbers.digitsMax > 2 || numbers.digitCells < numbers.count)
        }
        if !amounts.isEmpty {
            choice.warnings.append(
                "the key has what may be amounts (\(list(amounts))), and a corrected amount would make a second record")
        }
        return choice
    }

    private mutating func search(among columns: [Int]) throws(FileRefusal) -> Candidate {
        ranked = columns
        let best: Candidate = try withoutGaps()
        return best.loss.count > 0 ? try withGaps(best) : best
    }

    /// Whether the parts may be too long together, which a census does not see.
    private func mayOverflow(_ parts: [Int]) -> Bool {
        let bytes: Int = parts.reduce(parts.count - 1) { $0 + profile.columns[$1].bytesMax }
        return parts.count > 1 && bytes > Limits.recordKeyBytes
    }

    /// The codes under which JSON has its objects, unless they only count objects that have a code of their own.
    private mutating func objectCodes() throws(FileRefusal) -> [Int]? {
        guard case let .json(_, .list(list), _) = profile.layout.rows, list.levels.last?.column != nil else {
            return nil
        }
        let codes: [Int] = Array(0..<list.levels.count { $0.column != nil })
        guard let own = codes.last, codes.allSatisfy(ranked.contains) else { return nil }
        guard profile.isUnique(own) else { return try loss(of: codes).count == 0 ? codes : nil }
        let member: Int? = ranked.first { $0 > own && profile.rank($0) == .titledCode && profile.isUnique($0) }
        return [profile.columns[own].countsRows ? member ?? own : own]
    }

    /// The best key of columns that have a value in every record.
    private mutating func withoutGaps() throws(FileRefusal) -> Candidate {
        let singles: [Int] = ranked.filter { profile.isUnique($0) && profile.rank($0) ?? .amount < .date }
        let open: Int? = singles.first { !profile.isPersonal($0) }
        if let open, profile.rank(open) != .text { return ([open], .init()) }
        if let single = singles.first(where: { profile.rank($0) == .titledCode }) ?? open { return ([single], .init()) }
        // In a list of persons other columns would make a personal key too, and one that is unique only by chance.
        if case .persons = profile.subject.finding,
            let code = singles.first(where: {
                profile.rank($0) == .code && profile.subject.verdict($0).sensitivity < .sensitive
            })
        {
            return ([code], .init())
        }
        var parts: [Int] = preferred(ranked.filter { gaps($0) == 0 })
        if singles.first != nil { parts = Array(parts.filter { preference($0) < .personal }.prefix(Self.partsMax - 1)) }
        var best: Candidate = ([], .init(count: profile.records))
        while best.loss.count > 0, !parts.isEmpty, best.columns.count <= Self.partsMax {
            best = try reduced(best.columns + parts.prefix(Self.partsMax))
            parts = Array(parts.dropFirst(Self.partsMax))
        }
        if let personal = singles.first, best.loss.count > 0 { return ([personal], .init()) }
        return try nameAndBirth(insteadOf: best) ?? best
    }

    /// A person's name and birth date, where several texts would tell the persons apart only by chance.
    private mutating func nameAndBirth(insteadOf known: Candidate) throws(FileRefusal) -> Candidate? {
        guard profile.subject.isAboutPersons, known.columns.count > 1,
            known.columns.allSatisfy({ profile.rank($0) ?? .text > .code })
        else { return nil }
        let columns: [ColumnEvidence] = profile.subject.columns
        let own: [Int] = ranked.sorted().filter {
            gaps($0) == 0 && columns[$0].title.isDisjoint(with: [.relative, .role])
        }
        guard let name = own.first(where: { columns[$0].hasNames }),
            let birth = own.first(where: { columns[$0].hasBirthDates })
        else { return nil }
        // The given name may have a column of its own.
        let parts: [Int] = own.filter { $0 == name || $0 == birth || $0 == name + 1 && columns[$0].title == [.name] }
        if try loss(of: parts).count == 0 { return (parts, .init()) }
        return try reduced(parts + known.columns.filter { !parts.contains($0) })
    }

    /// The key that loses the fewest records if columns with gaps may be its parts. Of equal ones, a single column.
    private mutating func withGaps(_ known: Candidate) throws(FileRefusal) -> Candidate {
        let gapped: [Int] = Array(ranked.filter { (1...known.loss.count).contains(gaps($0)) }.prefix(Self.partsMax))
        guard !gapped.isEmpty else { return known }
        let all: [Int] = ranked.filter { gapped.contains($0) || known.columns.contains($0) }
        try read(all)
        var candidates: [Candidate] = []
        for index in all where profile.rank(index) ?? .amount < .date {
            candidates.append(([index], try loss(of: [index])))
        }
        candidates.append(try reduced(preferred(all.filter { gaps($0) <= lossMax })))
        candidates.append(try reduced(preferred(all)))
        return (candidates + [known]).filter { !$0.columns.isEmpty }.min { $0.loss.count < $1.loss.count } ?? known
    }

    /// Leaves out each column, from the last on, without which no more records are lost.
    private mutating func reduced(_ parts: [Int]) throws(FileRefusal) -> Candidate {
        var best: Candidate = (parts, try loss(of: parts))
        // The rows that a column of invalid texts loses would hide the need for another column.
        if best.loss.hasInvalid {
            let valid: [Int] = parts.filter { census?.loss(of: [$0]).hasInvalid == false }
            let lost: KeyCensus.Loss = try loss(of: valid)
            if !valid.isEmpty, lost.count < best.loss.count { best = (valid, lost) }
        }
        for part in best.columns.reversed() where best.columns.count > 1 {
            let fewer: [Int] = best.columns.filter { $0 != part }
            let lost: KeyCensus.Loss = try loss(of: fewer)
            if lost.count <= best.loss.count { best = (fewer, lost) }
        }
        return best
    }

    /// A code that a few rows keep from being the key, where the key is no code itself.
    private mutating func nearCode(beside key: [Int]) throws(FileRefusal) -> Candidate? {
        guard key.count > 1 || profile.rank(key[0]) ?? .text > .code else { return nil }
        let most: Int = min(lossMax * 2, profile.records / 4)
        let codes: [Int] = ranked.filter {
            profile.rank($0) ?? .text <= .code && !profile.isUnique($0) && gaps($0) <= most
        }
        let sample: KeyCensus = try KeyCensus(profile, columns: codes, limit: Self.sampledRecords)
        guard let code = codes.first(where: { sample.loss(of: [$0]).count <= min(most, Self.sampledRecords / 10) })
        else { return nil }
        let lost: KeyCensus.Loss = try loss(of: [code])
        return lost.count > 0 && lost.count <= most ? ([code], lost) : nil
    }

    /// Says what the key loses, and throws if that is too much. Copies of rows do not count unless most rows are such.
    private func warning(on best: Candidate) throws(FileRefusal) -> String {
        let (key, lost): (String, Int) = (list(best.columns), best.loss.count)
        let text: String =
            best.loss.hasInvalid
            ? """
            no key fits all rows: the nearest is \(key), which is invalid, empty or repeated in \(lost) of \
            \(profile.records) rows (lines \(best.loss.listed))
            """
            : """
            no key tells all rows apart: the nearest is \(key), which is empty or repeated in \(lost) of \
            \(profile.records) rows (lines \(best.loss.listed))
            """
        if lost <= lossMax { return text }
        if lost * 2 <= profile.records, try lost - KeyCensus.copies(in: profile) <= lossMax { return text }
        guard let numbers = profile.columns.indices.first(where: { profile.numbersRows($0) && gaps($0) == 0 }) else {
            throw FileRefusal(
                text,
                remedy: """
                    correct these rows or add a column of codes; with \(option: "key-columns", key) they are rejected
                    """)
        }
        throw FileRefusal(
            text,
            remedy: """
                correct these rows; \(option: "key-columns", names[numbers]) keeps all under their row numbers, \
                which later files must not change
                """)
    }

    // MARK: Columns

    private mutating func read(_ columns: [Int]) throws(FileRefusal) {
        guard !columns.allSatisfy((census?.columns ?? []).contains) else { return }
        census = nil
        census = try KeyCensus(profile, columns: columns)
    }

    private mutating func loss(of columns: [Int]) throws(FileRefusal) -> KeyCensus.Loss {
        try read(columns)
        return census?.loss(of: columns) ?? .init(count: profile.records)
    }

    private func gaps(_ index: Int) -> Int { profile.records - profile.columns[index].values }

    private func list(_ columns: [Int]) -> String { columns.sorted().map { names[$0] }.joined(separator: ",") }

    private func preferred(_ columns: [Int]) -> [Int] {
        let preferences: [Preference] = columns.map(preference)
        return Preference.allCases.flatMap { wanted in zip(columns, preferences).filter { $1 == wanted }.map(\.0) }
    }

    private func preference(_ index: Int) -> Preference {
        if profile.isPersonal(index) { return .personal }
        guard profile.rank(index) == .amount else { return .plain }
        let numbers: NumberProfile = profile.columns[index].numbers
        let isPeriod: Bool = numbers.digitCells == numbers.count && numbers.digitsMin == numbers.digitsMax
        return isPeriod && numbers.digitsMax <= 4 && !profile.isUnique(index) ? .period : .amount
    }
}
