import AdminWire
import Catalogue
import Core
import Disclosures
import Records
import Store
import Wire

/// A steward's look into the disclosure logs, as one snapshot allows it. **A security boundary**: its question names
/// only datasets of the steward's agency, and no day before a dataset got its code.
struct LogInquiry: Sendable {
    private(set) var question: LogQuestion = LogQuestion()
    /// The line that records the look.
    private(set) var line: DisclosureLine
    let catalogue: Catalogue
    let time: LogTime
    private let members: [Membership.Member]

    private init(by caller: StewardCaller, as asker: Asker, _ view: borrowing ReadView) throws(StewardError) {
        guard asker != .system, asker != .anonymous, let principal = view.catalogue.principal(caller.principal) else {
            throw .denied
        }
        catalogue = view.catalogue
        time = view.state.time
        do throws(StoreError) { members = try view.membership().members } catch { throw .store(error) }
        line = DisclosureLine(.searched, principal: "\(principal.role.rawValue)/\(catalogue.path(of: principal.id))")
        line.endUser = caller.endUser
        line.signed = caller.isEndUserSigned ? ["endUser"] : []
    }

    /// A look at sums.
    init(
        _ request: ReadersRequest, by caller: StewardCaller, as asker: Asker, _ view: borrowing ReadView
    ) throws(StewardError) {
        try self.init(by: caller, as: asker, view)
        let period = request.period ?? CalendarMonth(at: time).text
        guard let times = CalendarMonth.period(period)?.times else {
            throw .invalid("period", "expected a month such as 2026-11, a quarter such as 2026-Q4, or a year")
        }
        var datasets =
            try request.dataset.map { code throws(StewardError) in [try dataset(code, for: asker)] }
            ?? catalogue.datasets.filter(asker.acts(forOwnerOf:))
        if let code = request.agency {
            let agency = catalogue.agency(code: code)?.id
            guard asker == .administrator || agency.map(Asker.steward) == asker else { throw .denied }
            datasets.removeAll { $0.owner != agency }
        }
        question.datasets = datasets.map(LogQuestion.Subject.init)
        line.dataset = request.dataset ?? ""
        line.selection = [.init("readers", period)]
        if request.isForUnusual {
            question.firstDay = Int64(today.rawValue) - UnusualReaders.days
            question.parts = Int64(ReaderSums.Parts([.day, .principal, .officer]).rawValue)
            question.milliseconds = UnusualReaders.milliseconds
        } else {
            question.firstDay = Int64(LocalDay(at: times.lowerBound.milliseconds).rawValue)
            question.lastDay = Int64(LocalDay(at: times.upperBound.milliseconds - 1).rawValue)
            question.parts = Int64(ReaderSums.Parts.all.rawValue)
        }
    }

    /// A look at the lines of one record.
    init(
        _ request: LogSearchRequest, by caller: StewardCaller, as asker: Asker, _ view: borrowing ReadView
    ) throws(StewardError) {
        try self.init(by: caller, as: asker, view)
        guard request.person == nil, request.id == nil, let code = request.dataset,
            let key = request.key.map(LogQuery.bare), (1...3 * Limits.recordKeyBytes).contains(key.utf8.count),
            [request.consumer, request.agreement].allSatisfy({ $0?.utf8.count ?? 0 <= 3 * Limits.nameBytes })
        else { throw .invalid("key", "a steward searches by a dataset and the key of a record") }
        func day(_ text: String?, _ name: String) throws(StewardError) -> Int64? {
            guard let text else { return nil }
            guard let date = CalendarDate(text: text) else { throw .invalid(name, "expected a day such as 2026-12-01") }
            return Int64(date.day)
        }
        question.datasets = [LogQuestion.Subject(try dataset(code, for: asker))]
        question.key = key
        question.consumer = request.consumer
        question.agreement = request.agreement
        question.firstDay = try day(request.since, "since")
        question.lastDay = try day(request.until, "until") ?? question.lastDay
        guard question.firstDay ?? .min <= question.lastDay else {
            throw .invalid("until", "the period ends before it begins")
        }
        line.dataset = code
        line.keys = TextList([TextRules.normalised(key)])
        let options = [
            ("consumer", request.consumer), ("agreement", request.agreement), ("since", request.since),
            ("until", request.until),
        ]
        line.selection = options.compactMap { name, value in value.map { .init(name, $0) } }
    }

    var today: LocalDay { LocalDay(at: time.milliseconds) }

    /// Another agency's dataset is refused as one that does not exist.
    private func dataset(_ code: String, for asker: Asker) throws(StewardError) -> Dataset {
        guard let dataset = catalogue.dataset(code: code), asker.acts(forOwnerOf: dataset) else {
            throw asker == .administrator ? .invalid("dataset", "no such dataset") : .denied
        }
        return dataset
    }

    /// Asks the query nodes. `hasGaps` is set unless all have answered for all of every log that can have a read.
    func answers(from logs: any MemberLogs) async -> (answers: [LogAnswer], hasGaps: Bool) {
        guard !question.datasets.isEmpty else { return ([], false) }
        let asked = members.filter { !$0.clientAddress.isEmpty }.map(\.id)
        let storage = members.filter(\.clientAddress.isEmpty).map(\.name)
        let answers = await logs.answers(to: question, of: asked)
        let listed = answers.flatMap(\.piece.logs)
        let read = Set(listed.filter(\.isHere).map(\.log))
        let lacksLog = listed.contains { !read.contains($0.log) && !$0.isOfFormerStorage && !storage.contains($0.node) }
        let lacksLines = answers.contains { !$0.piece.gaps.isEmpty || $0.piece.known?.isEmpty == false }
        return (answers, asked.isEmpty || answers.count < asked.count || lacksLog || lacksLines)
    }
}

extension LogQuestion.Subject {
    fileprivate init(_ dataset: Dataset) {
        self.init()
        code = dataset.code
        since = Int64(dataset.entered?.rawValue ?? .min)
    }
}
