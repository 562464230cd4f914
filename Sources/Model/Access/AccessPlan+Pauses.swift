import Catalogue
import Core

extension AccessPlan {
    /// Which pauses take grants away while a plan is compiled.
    enum HeededPauses: Equatable {
        case all
        case ofAgreements(endingAfter: LogTime)

        /// Whether this pause of an agreement does.
        func includes(_ pause: Pause) -> Bool {
            if case let .ofAgreements(end) = self { pause.until > end } else { true }
        }
    }

    /// What pauses mean for one principal and one dataset. A plan without a grant that they could take has none of it.
    package struct Pausing: Sendable {
        /// The announced or current pause that begins first.
        package var next: Pause?
        /// The end of the dataset's last pause. No position of WATCH from before it is good.
        package var resumed: LogTime?
        /// Whether the dataset's pause has taken every grant.
        var isOfDataset: Bool = false
        /// The plan without the dataset's pause if that is in force, otherwise without the pause of an agreement that
        /// ends first; nil if no pause has taken a grant. It has no policy index, so the store refuses to read by it.
        var lifted: AccessPlan?
        /// The end of the pause that `lifted` is without.
        var end: LogTime = .zero

        /// Each end costs a plan, so more than eight pauses are taken to end with the last of them.
        static func nextEnd(among ends: [LogTime]) -> LogTime? { ends.count > 8 ? ends.max() : ends.min() }

        mutating func note(_ pause: Pause?) {
            if let pause, next.map({ pause.from < $0.from }) ?? true { next = pause }
        }
    }

    /// The rights that the principal would have without any pause: to tell `PAUSED` from `DENIED`, never to read by.
    package var withoutPauses: AccessPlan { pausing.lifted?.withoutPauses ?? self }

    /// The rights by which values are checked against a code list: its pause stops no write to another dataset.
    package var withoutDatasetPause: AccessPlan { pausing.isOfDataset ? pausing.lifted ?? self : self }

    /// The rights by which DESCRIBE tells of the dataset. It stays described where pauses leave no right at all.
    package var described: AccessPlan { withoutDatasetPause.actions.isEmpty ? withoutPauses : withoutDatasetPause }

    /// Whether only a pause keeps the principal from the action.
    package func isPaused(_ action: Actions) -> Bool {
        !actions.contains(action) && withoutPauses.actions.contains(action)
    }

    /// Whether only a pause keeps the principal from such a write.
    @inline(never)
    package func isPaused(write: WriteKind) -> Bool { !allows(write) && withoutPauses.allows(write) }

    /// The rights that come back as the pauses in force end, in the order of time. Empty without such a pause.
    package var afterPauses: [(time: LogTime, plan: AccessPlan)] {
        guard let lifted = pausing.lifted else { return [] }
        return [(pausing.end, lifted)] + lifted.afterPauses.map { (max($0.time, pausing.end), $0.plan) }
    }

    /// When the pauses end that keep the principal from something; nil if no pause does.
    package func endOfPause(until allows: (AccessPlan) -> Bool) -> LogTime? {
        guard pausing.lifted != nil, !allows(self) else { return nil }
        return afterPauses.first { allows($0.plan) }?.time
    }

    /// The same for an action.
    package func endOfPause(for action: Actions) -> LogTime? { endOfPause { $0.actions.contains(action) } }
}
