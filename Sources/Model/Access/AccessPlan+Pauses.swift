import Catalogue
import Core

extension AccessPlan {
    /// Which pauses take grants away while a plan is compiled.
    enum HeededPauses {
        case all, ofAgreements, none
    }

    /// What pauses mean for one principal and one dataset. A plan without a grant that they could take has none of it.
    package struct Pausing: Sendable {
        /// The announced or current pause that begins first.
        package var next: Pause?
        /// The end of the dataset's last pause. No position of WATCH from before it is good.
        package var resumed: LogTime?
        /// The end of the dataset's pause, if that has taken every grant.
        var datasetEnd: LogTime?
        /// What each paused agreement grants again, and when.
        var agreementEnds: [(actions: Actions, time: LogTime)] = []
        /// The plan without the dataset's pause if that is in force, otherwise without those of agreements; nil if no
        /// pause has taken a grant. It has no policy index, so the store refuses to read by it.
        var lifted: AccessPlan?

        var isOfDataset: Bool { datasetEnd != nil }

        mutating func note(_ pause: Pause?) {
            if let pause, next.map({ pause.from < $0.from }) ?? true { next = pause }
        }
    }

    /// The rights that the principal would have without any pause: to tell `PAUSED` from `DENIED`, never to read by.
    package var withoutPauses: AccessPlan { pausing.lifted?.withoutPauses ?? self }

    /// The rights by which values are checked against a code list: its pause stops no write to another dataset.
    package var withoutDatasetPause: AccessPlan { pausing.isOfDataset ? pausing.lifted ?? self : self }

    /// The rights by which DESCRIBE tells of the dataset. It stays described where pauses leave no right at all.
    package var described: AccessPlan { actions.isEmpty ? pausing.lifted?.described ?? self : self }

    /// Whether only a pause keeps the principal from the action.
    package func isPaused(_ action: Actions) -> Bool {
        !actions.contains(action) && withoutPauses.actions.contains(action)
    }

    /// Whether only a pause keeps the principal from such a write.
    @inline(never)
    package func isPaused(write: WriteKind) -> Bool { !allows(write) && withoutPauses.allows(write) }

    /// When the pauses that keep the principal from the action end: the dataset's, and the first of its agreements'.
    package func endOfPause(for action: Actions) -> LogTime? {
        let missing = action.subtracting(withoutDatasetPause.actions)
        let agreements = pausing.agreementEnds.filter { !$0.actions.isDisjoint(with: missing) }.map(\.time)
        return [pausing.datasetEnd, agreements.min()].compactMap { $0 }.max()
    }
}
