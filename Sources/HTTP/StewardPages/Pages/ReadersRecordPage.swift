import AdminWire
import Core
import HTTPGateway
import Localization
import Records
import Reports
import Wire

/// `/readers/record`: who has read one record. The key is posted, since it may be a person's number.
struct ReadersRecordPage {
    static let path: [String] = ["readers", "record"]

    let visit: Visit

    private var words: Words { visit.words }

    func page(_ body: [UInt8]?) async throws(Problem) -> WebResponse {
        guard let data = body.map(FormData.init(body:)) ?? FormData() else { throw .unreadableForm }
        let dataset = body == nil ? visit.frame.address.parameter("dataset") : data["dataset"]
        let key = data["key"]
        var result: HTML = ""
        var lack = Completeness()
        if !key.allSatisfy(\.isWhitespace) {
            var request = LogSearchRequest()
            request.dataset = try visit.own(dataset ?? "").code
            request.key = key
            let reads: RecordReads = try await visit.call(.reads, request.document).decoded()
            lack = Completeness(logHasGaps: reads.hasGaps)
            if reads.isCut { lack.doubt("Only the newest \(reads.lines.count) reads are shown.") }
            let warnings = lack.reasons.map { Markup.warning(Localization(visit.language).text($0)) }
            result = "<h2>\(words.say("Reads, the newest first"))</h2>\n\(warnings)\(table(of: reads.lines))"
        }
        let title = words.say("Who has read one record?")
        return visit.page(
            title, trail: [words.crumb(.readers)],
            """
            <h1>\(title)</h1>
            <form class="fields" action="\(visit.link("/readers/record"))" method="post">
            \(ReadersPage.choice(of: dataset, among: visit, orAll: false))
            <p class="text"><label for="key">\(words.say("The record's key"))</label>\
            <input id="key" name="key" value="\(key)" maxlength="500" required></p>
            <button>\(words.say("Search"))</button></form>
            <p class="soft">\(words.say("Each search is logged with your name and the key."))</p>
            \(result)
            """
        ).stating(lack)
    }

    private func table(of lines: [Document]) -> HTML {
        guard !lines.isEmpty else {
            return "<p>\(words.say("The log has no read of this key. Capitals must match."))</p>"
        }
        let none = words.say("Not stated")
        let rows = lines.map { line -> [HTML] in
            let time = line["time"]?.string.flatMap(TimestampText.parse).map(words.time) ?? ""
            let system = line.text("principal").split(separator: "/").dropFirst().joined(separator: "/")
            let purpose = line["stated"] == true ? line.text("purpose") : none
            let fields = line.list("fields").compactMap(\.string).joined(separator: ", ")
            return [
                "\(time)", "\(system)", "\(isolated: line.filled("endUser") ?? none)", "\(isolated: purpose)",
                "\(isolated: line.text("case"))", "\(event(of: line)) <small>\(fields)</small>",
            ]
        }
        let titles = [
            words.say("Time"), words.say("System"), words.say("Officer"), words.say("Purpose"), words.say("Case"),
            words.say("What happened"),
        ]
        return Markup.table("agreements", label: words.say("Reads, the newest first"), titles, rows)
    }

    private func event(of line: Document) -> String {
        if let answer = line["selection"]?["answer"] {
            return answer == "yes" ? words.say("Asked, and got a yes") : words.say("Asked, and got a no")
        }
        if line["event"] == "asked" { return words.say("Searched for it") }
        return line["records"] == 0 ? words.say("Looked it up, and found nothing") : words.say("Was shown it")
    }
}
