import AdminWire
import Core
import HTTPGateway
import Localization
import Records
import Reports
import Wire

/// `/usage`: who has read the agency's datasets in a month or a year.
struct UsagePage {
    let visit: Visit

    private var words: Words { visit.words }

    /// - Parameter period: `2026-11` or `2026`; nil for the current month.
    func page(_ period: String?) async throws(Problem) -> WebResponse {
        let period: String = period ?? periods[0]
        let answer: Document = try await visit.call(.usage, MonthRequest(month: period).document)
        let list: UsageList = try answer.decoded()
        let result = Completeness(uncounted: Completeness.uncounted(in: period, gaps: list.gaps, at: WallClock.now()))
        let gaps: [HTML] = result.reasons.map { Markup.warning(Localization(visit.language).text($0)) }
        let tables: [HTML] = Dictionary(grouping: list.usage, by: \.dataset).sorted { $0.key < $1.key }.map {
            table(of: $0.key, $0.value, agencies: answer.list("agencies"))
        }
        let none: HTML = "<p>\(words.say("No read was counted in this period."))</p>"
        let title: String = words.crumb(.usage).title
        return visit.page(
            title,
            """
            <h1>\(title)</h1>
            <p>\(words.say("Who has read our datasets.")) <a href="\(visit.link("/readers"))">\(words.say("Who has read personal data?"))</a></p>
            <form class="fields" action="\(visit.link("/usage"))" method="get">
            \(choice(of: period))
            <button>\(words.say("Show"))</button>
            </form>
            \(gaps)\(tables.isEmpty ? [none] : tables)
            """
        ).stating(result)
    }

    /// The input for a period.
    func choice(of period: String) -> HTML {
        let offered: [String] = periods
        let options: [HTML] = (offered.contains(period) ? offered : offered + [period]).map { value -> HTML in
            let name: String = ReportDocument.month(value, in: .vietnamese)
            return "<option value=\"\(value)\"\(value == period ? " selected" : "")>\(name)</option>"
        }
        return """
            <p><label for="month">\(words.say("Month or year"))</label>
            <select id="month" name="month">\(options)</select></p>
            """
    }

    /// The last twelve months, the newest first, and the last two years.
    private var periods: [String] {
        let date: [Int] = CalendarDate(day: visit.today.rawValue).text.split(separator: "-").compactMap { Int($0) }
        let current: Int = date[0] * 12 + date[1] - 1
        let months: [String] = (current - 11...current).reversed().map { index -> String in
            let month: Int = index % 12 + 1
            return "\(index / 12)-\(month < 10 ? "0" : "")\(month)"
        }
        return months + [String(date[0]), String(date[0] - 1)]
    }

    private func table(of code: String, _ sums: [UsageSum], agencies: [Document]) -> HTML {
        let name: String = (try? visit.own(code))?.name ?? code
        let heads: [HTML] = [words.say("Reads"), words.say("Records"), words.say("Files")].map {
            "<th scope=\"col\" class=\"number\">\($0)</th>"
        }
        let rows: [HTML] = sums.map { sum -> HTML in
            let cells: [HTML] = [sum.requests, sum.records, sum.downloads].map {
                " <td class=\"number\">\(words.number(UInt64(clamping: $0)))</td>"
            }
            return "<tr><th scope=\"row\">\(reader(sum.principal, among: agencies))</th>\(cells)</tr>\n"
        }
        return """
            <h2>\(isolated: name)</h2>
            <div class="wide" tabindex="0" role="group" aria-label="\(name)"><table>
            <thead><tr><th scope="col">\(words.say("Read by"))</th>\(heads)</tr></thead>
            <tbody>\(rows)</tbody></table></div>

            """
    }

    /// - Parameter principal: `role/agency/system`, or `anonymous`.
    private func reader(_ principal: String, among agencies: [Document]) -> HTML {
        let parts: [String] = principal.split(separator: "/").map { String($0) }
        guard parts.count == 3 else { return "\(principal == "anonymous" ? words.say("The public") : principal)" }
        let name: String = agencies.first { $0.text("code") == parts[1] }?.filled("name") ?? parts[1]
        return "\(isolated: name) <small>\(parts[2])</small>"
    }
}
