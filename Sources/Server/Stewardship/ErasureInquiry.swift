import Access
import AdminWire
import Catalogue
import Core
import Records
import Store
import Wire

/// Asks these members for their terms, and returns those that answer in time.
package typealias MemberTermsSource = @Sendable ([NodeID]) async -> [MemberTerms]

/// The steward method `erasure`. It is refused where an erasure would be.
struct ErasureInquiry: Sendable {
    private var terms: ErasureTerms = .init()
    private var members: [Membership.Member] = []

    /// Takes what the state knows.
    init(_ body: Document, by caller: PrincipalID, _ view: borrowing ReadView) throws(StewardError) {
        let question: ErasureQuestion = try StewardQueries.request(body), catalogue: Catalogue = view.catalogue
        let time: LogTime = view.state.time
        guard let dataset = catalogue.dataset(code: question.dataset), let principal = catalogue.principal(caller),
            AccessPlan.compile(for: principal, dataset: dataset, in: catalogue, at: time).isOwner
        else { throw .refused(.onlyOwnerErases) }
        terms.time = time.milliseconds
        terms.isLogged = dataset.keySensitivity >= .personal || !dataset.personalFields.isEmpty
        if catalogue.level.knowsLoads { terms.digestDays = Limits.erasedKeyMilliseconds / 86_400_000 }
        if dataset.keepsChanges {
            let deciding: FieldMask = ChangeFilter.decidingFields(of: dataset, in: catalogue)
            terms.changeDays = Limits.changeMilliseconds / 86_400_000
            terms.changeFields = dataset.schema.fields.filter { deciding.contains($0.id) }.map(\.name)
        }
        do throws(StoreError) {
            terms.lastErasure = Int64(clamping: try view.lastErasure(in: dataset.id).rawValue)
            if question.withMembers { members = try view.membership().members }
        } catch { throw .store(error) }
    }

    /// Adds what the members know.
    ///
    /// - Parameter clock: the voters' time, behind which the log's time lags after an outage.
    func answer(from source: MemberTermsSource, clock: Int64) async -> Document {
        var terms: ErasureTerms = terms
        terms.time = max(terms.time, clock)
        terms.members = await source(members.map(\.id))
        terms.silent = members.map(\.name).filter { name in !terms.members.contains { $0.name == name } }
        return terms.document
    }
}
