import AdminWire
import Catalogue
import Core
import Disclosures
import Records

extension Readers {
    /// Adds up the nodes' answers.
    ///
    /// - Parameter most: rows of each list.
    init(_ request: ReadersRequest, _ inquiry: LogInquiry, _ answers: [LogAnswer], hasGaps: Bool, most: Int) {
        self.init()
        period = request.period ?? CalendarMonth(at: inquiry.time).text
        time = inquiry.time.milliseconds
        let decoded = answers.compactMap { ReaderSums(decoding: $0.sums) }
        self.hasGaps = hasGaps || decoded.count < answers.count
        func merged(_ all: [ReaderSums], by parts: ReaderSums.Parts) -> ReaderSums {
            all.reduce(into: ReaderSums()) { $0.add($1, by: parts) }
        }
        let sums = decoded.count == 1 ? decoded[0] : merged(decoded, by: .all)
        let catalogue = inquiry.catalogue
        guard !request.isForUnusual else {
            unusual = UnusualReaders.among(sums.largest(), today: inquiry.today).map { sum, usual in
                var row = Row(sum, hasDay: true, catalogue)
                row.usual = Int64(clamping: usual)
                return row
            }
            return
        }
        let undated = [merged([sums], by: [.principal, .officer, .purpose])]
        func largest(by parts: ReaderSums.Parts) -> [Row] {
            merged(undated, by: parts).largest(most).map { Row($0, hasDay: false, catalogue) }
        }
        systems = largest(by: .principal)
        officers = largest(by: [.principal, .officer])
        purposes = largest(by: .purpose)
        details = sums.largest(most).map { Row($0, hasDay: true, catalogue) }
        omitted = Int64(sums.count - details.count)
        let byDay = Dictionary(merged([sums], by: .day).largest().map { ($0.day, $0) }) { first, _ in first }
        let last = min(inquiry.question.lastDay, Int64((byDay.keys + [inquiry.today]).map(\.rawValue).max() ?? 0))
        days = stride(from: inquiry.question.firstDay ?? last, through: last, by: 1).map { number in
            let day = LocalDay(rawValue: Int32(clamping: number))
            var row = byDay[day].map { Row($0, hasDay: true, catalogue) } ?? Row()
            row.day = day.dateText
            return row
        }
    }
}

extension Readers.Row {
    fileprivate init(_ sum: ReaderSums.Row, hasDay: Bool, _ catalogue: Catalogue) {
        func filled(_ text: String) -> String? { text.isEmpty ? nil : text }
        self.init()
        let path = sum.principal.split(separator: "/").dropFirst()
        day = hasDay ? sum.day.dateText : nil
        dataset = filled(sum.dataset)
        system = filled(path.isEmpty ? sum.principal : path.joined(separator: "/"))
        agencyName = path.first.flatMap { catalogue.agency(code: String($0))?.name }
        officer = filled(sum.officer)
        purpose = filled(sum.purpose)
        persons = Int64(clamping: sum.persons)
        questions = Int64(clamping: sum.questions)
    }
}

/// Finds the readers who were far above their own usual day in the last week. A reader is an officer of a system, or a
/// system that names none. Its usual day is the median of the earlier days on which it has read.
enum UnusualReaders {
    /// The days that are looked at, and the last of them that can be unusual.
    static let days: Int64 = 35, recentDays: Int32 = 7
    /// A day is unusual with so many persons or questions at the least, and so many times the usual ones.
    static let least: UInt64 = 100, factor: UInt64 = 5
    /// The home page waits no longer.
    static let milliseconds: Int64 = 2_000
    private static let shownMax: Int = 5

    /// The largest unusual day of each such reader, largest first.
    ///
    /// - Parameter sums: by day, principal and officer, largest first.
    static func among(_ sums: [ReaderSums.Row], today: LocalDay) -> [(sum: ReaderSums.Row, usual: UInt64)] {
        func size(_ sum: ReaderSums.Row) -> UInt64 { max(sum.persons, sum.questions) }
        func reader(_ sum: ReaderSums.Row) -> [UInt8] { Array(sum.principal.utf8) + [0] + sum.officer.utf8 }
        var histories = Dictionary(grouping: sums, by: reader)
        var found: [(sum: ReaderSums.Row, usual: UInt64)] = []
        for sum in sums.prefix(while: { size($0) >= least }) where today.rawValue - sum.day.rawValue < recentDays {
            guard found.count < shownMax, let history = histories[reader(sum)] else { continue }
            let earlier = history.filter { $0.day < sum.day }
            let usual = earlier.isEmpty ? 0 : size(earlier[earlier.count / 2])
            guard size(sum) / factor >= usual else { continue }
            found.append((sum, usual))
            histories[reader(sum)] = nil
        }
        return found
    }
}
