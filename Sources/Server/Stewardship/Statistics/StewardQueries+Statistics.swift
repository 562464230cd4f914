import AdminWire
import Catalogue
import Core
import Records
import Store
import Wire

/// The methods that reports are made from.
extension StewardQueries {
    static func due(_ request: DueRequest, for asker: Asker, _ view: borrowing ReadView) throws(StewardError) -> DueList
    {
        let scope = try ReportScope(asker, agency: request.agency, forStewards: true, in: view.catalogue)
        let within = request.within ?? Limits.termWarningDays
        guard (0...Limits.termWarningDaysMax).contains(within) else {
            throw .invalid("within", "expected 0 to \(Limits.termWarningDaysMax) days")
        }
        var changes: [DatasetID: LogTime] = [:]
        do throws(StoreError) {
            for (dataset, figures) in try view.figures() { changes[dataset] = figures.changedAt }
        } catch { throw .store(error) }
        var due = DueList(of: scope, at: view.state.time, changes: changes, within: within)
        due.index = view.appliedIndex
        return due
    }

    static func usage(
        _ request: MonthRequest, for asker: Asker, _ view: borrowing ReadView
    ) throws(StewardError) -> UsageList {
        let counts = try ReportScope(asker, agency: request.agency, forStewards: true, in: view.catalogue).usageFilter()
        let month = CalendarMonth(text: request.month)
        guard let months = month.map({ [$0] }) ?? CalendarMonth(text: request.month + "-12")?.last(12) else {
            throw .invalid("month", "expected a month such as 2026-11, or a year")
        }
        var sums: [UsageKey: ReadCounts] = [:]
        for month in months {
            for row in try view.usage(in: month, byPrincipal: true) where counts(row.key) {
                sums[row.key, default: .init()] += row.counts
            }
        }
        var list = UsageList()
        (list.month, list.usage) = (request.month, sums.sorted { $0.key < $1.key }.map { UsageSum($0.key, $0.value) })
        list.gaps = try view.gapsInCounts(of: months)
        return list
    }

    static func annex(
        _ request: AnnexRequest, for asker: Asker, bytesMax: Int, _ view: borrowing ReadView
    ) throws(StewardError) -> Annex {
        let scope = try ReportScope.of(.catalogue, for: asker, agency: request.agency, in: view.catalogue)
        var annex = Annex(of: scope, after: request.after, bytesMax: bytesMax)
        // The index counts the writes to all datasets.
        (annex.time, annex.index) = (scope.told(view.state.time), scope.isPublished ? nil : view.appliedIndex)
        return annex
    }

    static func sharing(
        _ request: MonthRequest, for asker: Asker, _ view: borrowing ReadView
    ) throws(StewardError) -> SharingStatistics {
        let scope = try ReportScope.of(.statistics, for: asker, agency: request.agency, in: view.catalogue)
        guard let period = CalendarMonth.period(request.month) else {
            throw .invalid("month", "expected a month such as 2026-11, a quarter such as 2026-Q4, or a year")
        }
        let time = view.state.time
        guard !scope.isPublished || closedMonths(at: time).contains(where: { $0...$0 == period }) else { throw .denied }
        var statistics = try SharingStatistics(of: scope, in: period, at: time) { asked throws(StewardError) in
            try view.usage(in: asked, byPrincipal: period.contains(asked))
        }
        statistics.index = scope.isPublished ? nil : view.appliedIndex
        do throws(StoreError) { statistics.marks = try view.hashOfMarks(in: period.times) } catch {
            throw .store(error)
        }
        statistics.gaps = try view.gapsInCounts(of: period.upperBound.last(12).filter(period.contains))
        return statistics
    }

    /// The months begin with the first in which a published dataset was read: earlier ones may be from before the log.
    static func published(_ view: borrowing ReadView) throws(StewardError) -> Publication {
        var publication = Publication()
        publication.hasCatalogue = ReportScope(publishing: .catalogue, in: view.catalogue) != nil
        guard let counts = ReportScope(publishing: .statistics, in: view.catalogue)?.usageFilter() else {
            return publication
        }
        var months = closedMonths(at: view.state.time)[...]
        while let first = months.first {
            if try view.usage(in: first, byPrincipal: false).contains(where: { counts($0.key) }) { break }
            months.removeFirst()
        }
        publication.months = months.reversed().map(\.text)
        publication.openMonth = CalendarMonth(at: view.state.time).text
        return publication
    }

    /// The months that may be published, the oldest first.
    private static func closedMonths(at time: LogTime) -> [CalendarMonth] {
        CalendarMonth(at: time).adding(-1).last(Limits.publishedMonths)
    }
}

extension ReadView {
    fileprivate var appliedIndex: Int64 { Int64(clamping: state.position.index.rawValue) }

    /// The days of these months whose reads may not all be counted; nil without any.
    fileprivate func gapsInCounts(of months: [CalendarMonth]) throws(StewardError) -> [String]? {
        let times: [Range<Int64>] = months.map { $0.times.lowerBound.milliseconds..<$0.times.upperBound.milliseconds }
        do throws(StoreError) {
            let periods: [String] = try gaps().filter { times.contains(where: $0.hidesCounts) }.map(\.period)
            return periods.isEmpty ? nil : Set(periods).sorted()
        } catch { throw .store(error) }
    }

    fileprivate func usage(in month: CalendarMonth, byPrincipal: Bool) throws(StewardError) -> MonthlyUsage {
        do throws(StoreError) {
            guard byPrincipal else { return try usageByDataset(year: month.year, month: month.number) }
            return try usage(year: month.year, month: month.number)
        } catch { throw .store(error) }
    }
}
