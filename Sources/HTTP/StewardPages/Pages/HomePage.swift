import AdminWire
import Core
import HTTPGateway
import Records
import Reports
import Wire

/// `/`: what waits for the steward, what was answered, and what is coming.
struct HomePage {
    private let visit: Visit
    /// Proposals come from here, since there are no duties without rules.
    private let agreements: [SeenAgreement]
    private let duties: [Duty]
    /// How many further agreements lack the owner's decision.
    private let undecided: Int
    /// The readers who were far above their usual day.
    private let unusual: [Readers.Row]
    /// Whether further ones may be missing.
    private let mayLackReaders: Bool

    /// How far the page looks back for answers, and ahead for duties and ends of terms: 30 days.
    private static let horizonDays: Int64 = 30, horizonMilliseconds: Int64 = horizonDays * 86_400_000

    init(_ visit: Visit) async throws(Problem) {
        var request = DueRequest(agency: nil, within: 0)
        request.decisionsMax = 50
        let due: DueList = try await visit.call(.due, request.document).decoded()
        self.visit = visit
        duties = due.duties
        undecided = Int(due.omitted ?? 0)
        var query = AgreementQuery()
        query.newsDays = Self.horizonDays
        query.isBrief = true
        agreements = try await visit.agreements(query)
        var readers = ReadersRequest()
        readers.isForUnusual = true
        // The duties matter also while the log cannot be read.
        let answer = visit.agency.datasets.isEmpty ? nil : try? await visit.call(.readers, readers.document)
        let found = answer.flatMap { try? Readers(document: $0) }
        unusual = found?.unusual ?? []
        mayLackReaders = found?.hasGaps ?? !visit.agency.datasets.isEmpty
    }

    private var words: Words { visit.words }
    private var list: AgreementList { AgreementList(visit: visit) }
    private var received: [SeenAgreement] { agreements.filter { $0.owner != visit.agency.code } }

    /// The title counts what waits, so that a browser's tab shows it.
    var response: WebResponse {
        let (requests, upkeep): ([HTML], [HTML]) = (self.requests, duties.compactMap(card))
        let members = newMembers
        let (title, count): (String, Int) = (
            words.crumb(.home).title, requests.count + members.count + upkeep.count + undecided
        )
        let sections: [HTML] = [
            Markup.cards(words.say("Requests to answer"), requests, empty: words.say("No request waits for you.")),
            Markup.cards(words.say("New members to accept"), members),
            Markup.cards(words.say("Far more reads than usual"), unusual.map(card)),
            mayLackReaders
                ? "<p class=\"soft\">\(words.say("Not all reads of the last weeks could be checked."))</p>\n" : "",
            Markup.cards(words.say("Other duties"), upkeep),
            undecided == 0
                ? "" : Markup.warning(words.say("Further agreements that lack your decision: \(undecided).")),
            Markup.cards(words.say("Our open requests"), list.cards(received.filter { $0.standing == .waiting })),
            Markup.cards(words.say("Recent answers"), answers),
            Markup.cards(words.say("Pauses and last days"), coming),
        ]
        return visit.page(
            count == 0 ? title : "(\(count)) \(title)",
            """
            <h1>\(title)</h1>
            \(sections)<h2>\(words.say("Do you need data of another agency?"))</h2>
            <p><a class="button secondary" href="\(visit.link("/catalogue"))">\(words.say("Find data"))</a></p>
            """)
    }

    /// The oldest first.
    private var requests: [HTML] {
        let waiting: [SeenAgreement] = agreements.filter { $0.owner == visit.agency.code && $0.standing == .waiting }
        return waiting.sorted { ($0.proposed?.time ?? 0) < ($1.proposed?.time ?? 0) }.map { agreement -> HTML in
            let duty: Duty? = duties.first { $0.kind == .answer && $0.agreement == agreement.code }
            let tag: HTML = duty.map(deadline) ?? words.tag(agreement)
            guard let proposed = agreement.proposed else { return list.card(agreement, facts: tag) }
            let day: String = words.day(LocalDay(at: proposed.time))
            return list.card(agreement, facts: "\(tag) \(words.say("Received on \(day)"))")
        }
    }

    /// A card for each agreement under which later members of its group wait.
    private var newMembers: [HTML] {
        agreements.filter { !$0.members.isEmpty && !$0.isOver }.map { agreement in
            let link = visit.link("\(agreement.path)/\(MemberForm.Act.accept.rawValue)")
            return Markup.card(
                agreement.datasetName, link: visit.link(agreement.path), words.list(agreement.members.map(\.name)),
                facts: Markup.button(words.say("Accept all"), link: link))
        }
    }

    private func card(_ reader: Readers.Row) -> HTML {
        let size = words.number(UInt64(clamping: max(reader.persons, reader.questions)))
        let day = reader.day.flatMap { CalendarDate(text: $0) }.map { words.day(LocalDay(rawValue: $0.day)) } ?? ""
        let usual = words.number(UInt64(clamping: reader.usual ?? 0))
        let before =
            reader.usual == 0 ? words.say("No reads in the weeks before") : words.say("A usual day has \(usual)")
        return Markup.card(
            [reader.officer, reader.systemName].compactMap(\.self).joined(separator: " · "),
            link: visit.link("/readers?month=\((reader.day ?? "").prefix(7))"),
            words.say("\(size) persons or questions on \(day)."),
            facts: "\(before)")
    }

    /// Nil for a duty that is far off, or that another section shows.
    private func card(_ duty: Duty) -> HTML? {
        if let day = duty.lastDay, day.start > visit.now + Self.horizonMilliseconds { return nil }
        var path: String = "/datasets/\(duty.dataset)"
        let task: String
        switch duty.kind {
        case .answer, .end: return nil
        case .review: task = words.say("Review its description.")
        case .renewal: task = words.say("Update its records, or confirm that they are up to date.")
        case .decision:
            let code: String = duty.agreement ?? ""
            task = words.say("The data centre has put \(code) in force. Put your own decision on record.")
            path = "/agreements/\(code)/approve"
        }
        let name: String = duty.datasetName.isEmpty ? duty.dataset : duty.datasetName
        return Markup.card(name, link: visit.link(path), task, facts: deadline(duty))
    }

    /// A duty without a day has missed no deadline.
    private func deadline(_ duty: Duty) -> HTML {
        guard let day = duty.lastDay.map(words.day) else {
            return "<span class=\"tag\">\(words.say("Not yet done"))</span>"
        }
        return duty.isOverdue
            ? "<span class=\"tag bad\">\(words.say("Overdue: was due on \(day)"))</span>"
            : "<span class=\"tag warn\">\(words.say("Due on \(day)"))</span>"
    }

    /// What owners have decided about the agency's requests, the newest first.
    private var answers: [HTML] {
        var found: [(time: Int64, card: HTML)] = []
        for agreement in received where ![.waiting, .withdrawn].contains(agreement.standing) {
            guard let time = agreement.stamps.last?.time, time > visit.now - Self.horizonMilliseconds else { continue }
            found.append((time, list.card(agreement, facts: "\(words.tag(agreement)) \(words.time(time))")))
        }
        return found.sorted { $0.time > $1.time }.map(\.card)
    }

    /// The nearest first.
    private var coming: [HTML] {
        var found: [(time: Int64, card: HTML)] = []
        for dataset in visit.agency.datasets {
            guard let pause = dataset.pause else { continue }
            let (link, whom): (String, String) = (
                visit.link("/datasets/\(dataset.code)"), words.say("For everybody else")
            )
            found.append((pause.from, Markup.card(dataset.name, link: link, whom, facts: "\(words.period(of: pause))")))
        }
        // All communes' agreements end on one day, and get one card.
        let soon = agreements.filter {
            $0.needsExtension && !$0.isOver && $0.until ?? .max <= visit.now + Self.horizonMilliseconds
        }
        let together = Dictionary(grouping: soon, by: \.dataset).filter { $0.value.count > 1 }
        for (code, ending) in together.sorted(by: { $0.key < $1.key }) {
            let first = ending.compactMap(\.until).min() ?? 0
            let task = words.say("\(ending.count) agreements end soon. You can extend them together.")
            let link = visit.link("/datasets/\(code)/extend")
            found.append(
                (
                    first,
                    Markup.card(
                        ending[0].datasetName, link: link, task, facts: "\(words.say("Last day")): \(words.end(first))")
                ))
        }
        for agreement in agreements where !agreement.isOver && agreement.standing != .waiting {
            let isOwn: Bool = agreement.owner == visit.agency.code
            for case let pause? in [agreement.pause, isOwn ? nil : agreement.datasetPause] {
                found.append((pause.from, list.card(agreement, facts: "\(words.period(of: pause))")))
            }
            if agreement.successor != nil || agreement.isExtendable && together[agreement.dataset] != nil { continue }
            if let until = agreement.until, until <= visit.now + Self.horizonMilliseconds {
                found.append((until, list.card(agreement, facts: "\(words.say("Last day")): \(words.end(until))")))
            }
        }
        return found.sorted { $0.time < $1.time }.map(\.card)
    }
}

extension Duty {
    fileprivate var lastDay: LocalDay? { day.flatMap { CalendarDate(text: $0) }.map { LocalDay(rawValue: $0.day) } }
}
