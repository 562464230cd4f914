import Access
import AdminWire
import Catalogue
import Core
import Store
import Wire

extension UndoNotice {
    /// What the audit line says of the undo. Throws `DENIED` unless the caller is a system of the dataset's owner.
    func terms(by caller: PrincipalID, _ view: borrowing ReadView) throws(StewardError) -> Document {
        let catalogue = view.catalogue
        let time = view.state.time
        guard let found = catalogue.dataset(code: dataset), let principal = catalogue.principal(caller),
            AccessPlan.compile(for: principal, dataset: found, in: catalogue, at: time).isOwner
        else { throw .refused(WireError(.denied)) }
        return ["since": .int(since), "until": .int(until), "records": .int(records)]
    }
}
