import Synchronization

/// Since when a command has been waiting for nodes. `--timeout` counts from then.
package enum CommandClock {
    private static let start = Mutex<ContinuousClock.Instant?>(nil)

    /// The first call starts it.
    static var began: ContinuousClock.Instant {
        start.withLock { start in
            let began = start ?? .now
            start = began
            return began
        }
    }

    /// Gives the command its whole time again, after it has waited for a person.
    package static func restart() { start.withLock { $0 = nil } }
}

/// How long a command waits. A `--timeout` that was given bounds all its waits together; the default bounds each.
extension Administration {
    /// How long one node may take to report its status; a node that takes longer is shown as one that does not answer.
    private static let askMax = Duration.seconds(3)
    /// The least time that a step gets when the time is up, so that a command can say where things stand, or undo a
    /// step.
    private static let stepMin = Duration.milliseconds(500)

    /// When a wait ends that begins now.
    ///
    /// - Parameter patience: what the wait usually needs, if that is more than the default limit.
    package func end(atLeast patience: Duration = .zero) -> ContinuousClock.Instant {
        isBounded ? CommandClock.began + settings.deadline : .now + max(settings.deadline, patience)
    }

    /// When a wait ends that has a limit of its own.
    func end(after limit: Duration) -> ContinuousClock.Instant { isBounded ? min(end(), .now + limit) : .now + limit }

    /// Whether a `--timeout` that was given has passed.
    var isLate: Bool { isBounded && end() <= .now }

    /// The limit of a call that begins now.
    func timeLeft(atLeast patience: Duration = .zero) -> Duration {
        max(end(atLeast: patience) - .now, min(Self.stepMin, settings.deadline))
    }

    /// The limit of a request to one of several nodes.
    var askLimit: Duration { min(Self.askMax, settings.deadline) }

    /// The limit of a survey of the cluster. A node that hangs must leave time for what the command does then.
    package var surveyLimit: Duration { min(askLimit, max(timeLeft() / 2, Self.stepMin)) }
}
