import Access
import Catalogue
import Core
import Disclosures
import Records
import Store
import Wire

/// MATCH. Every question is logged and charged, whether or not the dataset has personal data. No refusal depends on a
/// record: all are decided before one is read, and the same steps follow for a hidden, an absent and a different one.
extension GatedRead {
    /// Answers the question with yes or no.
    package func match(
        _ message: Match, info: ReplyInfo, through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        guard let dataset = view.catalogue.dataset(plan.dataset) else { throw .error(WireError(.denied)) }
        let question: MatchQuestion
        do throws(Query.Failure) {
            question = try MatchQuestion(message.values.map { ($0.name, $0.text) }, about: dataset, through: plan)
        } catch { throw .error(WireError(.invalidRequest, detail: error.message)) }
        guard let key = String(validating: message.key, as: UTF8.self), !key.isEmpty else {
            throw .error(WireError(.invalidRequest, detail: "a key is a text in UTF-8, and not empty"))
        }
        guard gate.openBatch(), let attribution = outbox.delegate?.attribution(of: stream, handle: handle) else {
            throw .error(.noDisclosureLog)
        }
        guard !gate.hasBacklog else { throw .backlog }
        let lacking = attribution.hasCase ? [] : question.grants.filter { plan.grants[$0].isCaseRequired }
        var grants = question.grants.filter { !lacking.contains($0) }
        guard question.isAnswered(by: grants, without: lacking, in: plan) else { throw .error(.caseRequired) }

        let subjects = try open(message.key, for: question.grants.compactMap { plan.grants[$0].account }, view)
        var isNo = false
        defer { gate.batch.limits.charges.end(subjects, isNo: isNo) }
        var line = DisclosureLine(askedBy: plan, attribution, in: dataset.code, .match, view)
        let isYes: Bool?
        do throws(StoreError) {
            let isCharged = try gate.batch.limits.chargeQuestion(to: &grants, of: plan, view) {
                question.isAnswered(by: $0, without: $1, in: plan)
            }
            isYes = isCharged ? try answer(question, about: message.key, under: grants, plan, view) : nil
            // The person is told also of a question about a record that the consumer may not ask about.
            if dataset.person != nil { line.persons = TextList([try view.personForLog(of: message.key, in: dataset)]) }
        } catch { throw .store(error) }
        guard let isYes else { throw gate.refusalOfCharge(pausedUntil: nil) }
        isNo = !isYes

        let accounts = grants.compactMap { plan.grants[$0].account }
        line.right = accounts.isEmpty ? [DisclosureLine.ownerRight] : accounts.map(DisclosureLine.right(ofAgreement:))
        line.assume(
            purposes: accounts.compactMap { view.catalogue.agreement(code: DisclosureLine.agreement(in: $0))?.purpose })
        line.fields = question.fields.map(\.name)
        line.selection = [.init(DisclosureLine.answerCriterion, isYes ? "yes" : "no")]
        line.keys = TextList([key])
        let receipt = gate.logProbe(line, isCharged: true)
        plan.counts.requests += 1
        let start = outbox.frames.beginFrame(.matched, stream: stream)
        Matched(info: info, isYes: isYes).encode(into: &outbox.frames)
        try endFrame(at: start, receipt)
    }

    private func answer(
        _ question: MatchQuestion, about key: [UInt8], under grants: [Int], _ plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        try view.get(key, through: plan, for: question.action) { question.isAnswered(by: $0, under: grants) }
            ?? question.isAnsweredByNothing()
    }

    /// Opens a question in `NoCounts`. Every agreement that allows it counts its no, so that their guesses do not add up.
    private func open(
        _ key: [UInt8], for accounts: [String], _ view: borrowing ReadView
    ) throws(ReadRefusal) -> [(subject: NoCounts.Subject, stored: UInt8)] {
        let now = gate.log.now
        let day = LocalDay(at: now)
        var subjects: [(subject: NoCounts.Subject, stored: UInt8)] = []
        for account in accounts {
            let subject = NoCounts.Subject(account: account, key: key, in: view.catalogue)
            do throws(StoreError) { subjects.append((subject, try view.wrongAnswers(to: subject, on: day))) } catch {
                throw .store(error)
            }
        }
        switch gate.batch.limits.charges.noes.begin(subjects, on: day) {
        case .allowed: return subjects
        case .busy: throw gate.noShare
        case .stopped:
            var error = WireError.keyStopped
            error.retryAfterMilliseconds = UInt32(clamping: day.end - now)
            throw .error(error)
        }
    }
}

extension DailyCharges {
    fileprivate func end(_ subjects: [(subject: NoCounts.Subject, stored: UInt8)], isNo: Bool) {
        noes.end(subjects, isNo: isNo)
        if isNo, !subjects.isEmpty { rounds.continuation.yield() }
    }
}
