import AdminWire

extension SeenAgreement {
    /// State, term, pauses and the last decision as one word.
    enum Standing: Comparable {
        case waiting, suspended, paused, inForce, notBegun, refused, withdrawn, revoked, ended
    }

    var path: String { "/agreements/" + code }

    var standing: Standing {
        switch (state, term) {
        case (.proposed?, _): .waiting
        case (.revoked?, _): decided?.act == "refuse" ? .refused : decided?.act == "withdraw" ? .withdrawn : .revoked
        case (_, .past?): .ended
        case (.suspended?, _): .suspended
        case (.approved?, .future?): .notBegun
        case (.approved?, _): isPaused ? .paused : .inForce
        default: .ended
        }
    }

    /// Whether it grants nothing and waits for nothing.
    var isOver: Bool { [.refused, .withdrawn, .revoked, .ended].contains(standing) }
}
