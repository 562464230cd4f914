import AdminWire
import HTTPGateway
import Reports

/// `/agreements`, and the cards by which other pages link to agreements.
struct AgreementList {
    let visit: Visit

    func page() async throws(Problem) -> WebResponse {
        let all: [SeenAgreement] = try await visit.agreements()
        let (title, none): (String, String) = (visit.words.crumb(.agreements).title, visit.say("None yet."))
        let given: [HTML] = cards(all.filter { $0.owner == visit.agency.code })
        let received: [HTML] = cards(all.filter { $0.owner != visit.agency.code })
        return visit.page(
            title,
            """
            <h1>\(title)</h1>
            \(Markup.cards(visit.say("Our data, for others"), given, empty: none))\
            \(Markup.cards(visit.say("Data of others, for us"), received, empty: none))
            """)
    }

    /// Those that wait come first, and those that are over last.
    func cards(_ agreements: [SeenAgreement]) -> [HTML] {
        agreements.sorted { ($0.standing, $0.dataset, $0.code) < ($1.standing, $1.dataset, $1.code) }.map {
            card($0, facts: "\(visit.words.tag($0)) \($0.code)")
        }
    }

    /// Names the dataset and the other party.
    func card(_ agreement: SeenAgreement, facts: HTML) -> HTML {
        let consumer: String = visit.words.consumer(agreement)
        let party: String =
            agreement.owner == visit.agency.code
            ? visit.say("For \(consumer)") : visit.say("From \(agreement.ownerName)")
        return Markup.card(agreement.datasetName, link: visit.link(agreement.path), party, facts: facts)
    }
}
