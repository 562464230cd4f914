import AdminWire
import Core

extension AdminService {
    /// Changes what all nodes go by, in the log. Answers when the entry is
    /// applied; a lease that was granted before lives on to its end, some tenths of a second.
    func configure(_ request: ConfigureRequest, _ caller: AdminCaller) async throws(Failure) -> ConfigureAnswer {
        guard let mode = ReadMode(text: request.readMode) else { throw Failure(.invalidRequest, path: "readMode", "expected \"read-index\" or \"lease\"") }
        let changed = try await changeMembership { membership throws(Failure) in membership.readMode == mode ? nil : membership.reading(mode) }
        return ConfigureAnswer(readMode: mode.text, index: changed.index)
    }
}

extension ReadMode {
    /// As administrators write it.
    package var text: String {
        switch self {
        case .readIndex: "read-index"
        case .lease: "lease"
        }
    }

    /// nil for another word.
    init?(text: String) {
        switch text {
        case "read-index": self = .readIndex
        case "lease": self = .lease
        default: return nil
        }
    }
}
