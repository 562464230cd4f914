import Access
import AdminWire
import Catalogue
import Core
import Store

extension AdminService {
    /// Notes what needs consent. A verb is its own consent.
    func findRisks(_ plan: inout Plan, _ stack: any AdministeredStack) throws(Failure) {
        let positions = plan.steps.indices.filter {
            let step = plan.steps[$0]
            return step.change.verb == .apply && step.result.effect != .unchanged
                && [.dataset, .principal, .issuer].contains(step.change.kind)
        }
        guard !positions.isEmpty else { return }
        let (policyIndex, filled) = try view(stack) { view throws(StoreError) in
            var filled: Set<DatasetID> = []
            for dataset in view.catalogue.datasets where try view.figures(of: dataset.id).records > 0 {
                filled.insert(dataset.id)
            }
            return (view.catalogue.policyIndex, filled)
        }
        // Asking the records takes time. The caller sends the request again.
        guard policyIndex == plan.policyIndex else {
            throw Failure(.unavailable, "the catalogue kept changing while it was read", retryAfterMilliseconds: 50)
        }
        for position in positions {
            let step = plan.steps[position]
            plan.steps[position].risks = plan.outcome.risks(
                to: step.result.kind, step.result.code, since: plan.origin, at: plan.time, filled: filled,
                valued: step.valued)
        }
    }

    /// Throws unless the request agrees to every risk of the plan, in this version of the catalogue.
    func expectConsent(to plan: Plan, in request: ChangeRequest) throws(Failure) {
        // A request that is sent again finds its work done.
        if let shown = request.policyIndex, shown != plan.policyIndex.rawValue,
            plan.steps.contains(where: { $0.result.effect != .unchanged })
        {
            throw Failure(.refused, "the catalogue has changed since the plan was shown; repeat the command")
        }
        for (position, asked) in request.changes.enumerated() where !asked.isForced {
            for risk in plan.steps[position].risks where asked.consent?.contains(risk) != true {
                throw Self.refused(position, "", "\(risk); this needs consent, which kho apply asks for from 0.9.0 on")
            }
        }
    }
}
