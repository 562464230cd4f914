import Core
import Store
import Synchronization

/// The noes that this process has given today, and those that the cluster has not counted yet. Shared by the event
/// loops and the `ShareKeeper`.
///
/// **A subject has one open question at a time:** from `begin` until its yes, or until the cluster has counted its no.
/// So a guesser gains nothing by asking at once, except one guess for each further query node.
final class NoCounts: Sendable {
    typealias Subject = WrongAnswers.Subject

    enum Verdict { case allowed, stopped, busy }

    private struct State {
        var day: LocalDay = LocalDay(rawValue: 0)
        /// A loop's snapshot may be older than the entry that has counted a no.
        var counts: [Subject: UInt8] = [:]
        var open: Set<Subject> = []
        var uncounted: [Subject] = []
    }

    private let state: Mutex<State> = Mutex(State())

    /// Opens a question, if it is allowed. `end` must follow then.
    ///
    /// - Parameter subjects: each with its count in the snapshot.
    func begin(_ subjects: [(subject: Subject, stored: UInt8)], on day: LocalDay) -> Verdict {
        state.withLock { state in
            if day > state.day || day.rawValue < state.day.rawValue - 1 { state = State(day: day) }
            if subjects.contains(where: { max($1, state.counts[$0] ?? 0) >= Limits.wrongAnswersADay }) {
                return .stopped
            }
            guard !subjects.contains(where: { state.open.contains($0.subject) }) else { return .busy }
            state.open.formUnion(subjects.map(\.subject))
            return .allowed
        }
    }

    /// Ends a question. After a no, its subjects stay open until they are `counted`.
    func end(_ subjects: [(subject: Subject, stored: UInt8)], isNo: Bool) {
        state.withLock { state in
            guard isNo else { return state.open.subtract(subjects.map(\.subject)) }
            for (subject, stored) in subjects {
                state.counts[subject] = max(stored, state.counts[subject] ?? 0) + 1
                state.uncounted.append(subject)
            }
        }
    }

    /// The next entry to propose; nil if the cluster has counted all.
    var uncounted: WrongAnswers? {
        state.withLock { state in
            let subjects = Array(state.uncounted.prefix(Limits.wrongAnswersPerEntry))
            return subjects.isEmpty ? nil : WrongAnswers(day: state.day, subjects: subjects)
        }
    }

    /// Notes that the last `uncounted` was applied.
    func counted(_ answers: WrongAnswers) {
        state.withLock { state in
            guard state.day == answers.day, state.uncounted.starts(with: answers.subjects) else { return }
            state.uncounted.removeFirst(answers.subjects.count)
            state.open.subtract(answers.subjects)
        }
    }
}
