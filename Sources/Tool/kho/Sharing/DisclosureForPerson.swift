import AdminWire
import ClusterAdmin
import Console
import Core
import Disclosures
import Inquiries
import KhoClient
import Localization
import Records
import Recovery

/// `kho disclosure search --for-person`
extension DisclosureCommand.Search {
    /// Throws unless the options suit each other. A selection would make the answer look whole, and one by consumer
    /// would tell who an unnamed agency is.
    func checkForPerson() throws(CommandError) {
        guard forPerson else {
            guard wasStorage.isEmpty else {
                throw .usage("--was-storage needs --for-person", remedy: "kho disclosure search --help")
            }
            guard report.file == nil, report.language == nil else {
                throw .usage("--file and --language need --for-person", remedy: "kho disclosure search --help")
            }
            return
        }
        guard person != nil else { throw .usage("--for-person needs --person", remedy: "kho disclosure search --help") }
        let others = ["--dataset": dataset, "--key": key, "--consumer": consumer, "--agreement": agreement, "--id": id]
        let given = others.compactMap { $1 == nil ? nil : $0 }
        if let option = given.min() {
            throw .usage("--for-person does not take \(option)", remedy: "kho disclosure search --help")
        }
    }

    /// Writes the answer to the person, and tells the administrator what it lacks.
    func answerPerson(_ request: LogSearchRequest, _ query: LogQuery) async throws(CommandError) {
        let person = try PersonNumber(person ?? "")
        let copy = try files.map(DisclosureCommand.folder)
        let output = try report.open(try nodes.access.settings(), isPrivate: true)
        let logs = try await nodes.logs()
        func list(_ kind: String) async throws(CommandError) -> [Document] {
            try await logs.list(ListRequest(kind: kind))
        }
        var deleted = ListRequest(kind: "agency")
        deleted.isOfDeleted = true
        var shown = ShownData(
            person: person, datasets: try await list("dataset"),
            agencies: try await logs.list(deleted) + list("agency"),
            principals: try await list("principal"), rules: try await list("rules"),
            listed: try await StewardPort(nodes.access).listed(words: ""))
        var (gaps, undecided): ([LogGap], [String]) = ([], [])
        var archived: ArchivedSearch?
        if let copy, let note = try ExtractionNote(in: copy.path) {
            let search = try await ArchivedSearch(query, in: copy, note, logs, wereStorage: wasStorage) {
                shown.take($0)
            }
            (archived, gaps, undecided) = (search, search.gaps, search.undecided)
        } else if let copy {
            gaps = LogSearch(query, in: copy, showsAll: false, marked: nil).run(at: copy.path) { shown.take($0) }
            gaps.append(LogGap(node: copy.path, reason: "a copy has the reads of one node"))
        } else {
            let all = try await logs.search(request) { shown.take($0) }
            (gaps, undecided) = try await logs.hidingReads(all, wereStorage: wasStorage)
        }
        let period = (request.since.flatMap(CalendarDate.init(text:)), request.until.flatMap(CalendarDate.init(text:)))
        let unsearched: [String] = copy == nil ? Set(gaps.filter { !$0.isFinal }.map(\.node)).sorted() : []
        let document = shown.document(
            period: period, unsearched: archived?.unsearched ?? unsearched,
            losses: archived?.losses ?? gaps.filter(\.isFinal).map(\.reason), isOfCopy: copy != nil && archived == nil,
            search: gaps.completeness, at: WallClock.now())
        try output.write(document, data: shown.report(gaps: gaps))
        UnsearchedDataset.advise(on: shown.withoutPerson)
        if shown.isUnmatched, gaps.isEmpty {
            StandardStreams.warn(
                "nothing in the log has this number: nobody read it, or it is not written as in the records")
        }
        for node in undecided where !gaps.contains(where: { $0.isFinal && $0.node == node }) {
            StandardStreams.note("if \(node) was a storage node, it showed no records: add --was-storage \(node)")
        }
    }
}
