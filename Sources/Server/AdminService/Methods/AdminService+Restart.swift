import AdminWire
import Core
import Glibc
import NodeFiles
import Threads

extension AdminService {
    /// Stops this node in order, so that its service manager starts it again. Refused without a service manager, or if
    /// the start would fail. It answers after a read barrier, so a dry run also tells whether the node can answer
    /// clients.
    func restart(_ request: RestartRequest, _ caller: AdminCaller) async throws(Failure) -> RestartAnswer {
        let stack = try stack()
        try await barrier(stack)
        try authorise(caller, stack)
        guard runtime.isSupervised else {
            throw Failure(
                .refused,
                "no service manager runs this khod (it has no NOTIFY_SOCKET), so nothing would start it again; restart it by hand"
            )
        }
        let configuration = runtime.configuration
        if let obstacle = await Blocking.run({ StartCheck.obstacle(configuration, file: configuration.filePath) }) {
            throw Failure(.refused, path: RestartRequest.startCheckPath, "it would not start again: \(obstacle)")
        }
        try restartReservation.admit(request, at: .now())
        // Requests in flight, this one among them, are answered before the end.
        if !request.isDryRun { kill(getpid(), SIGTERM) }
        return RestartAnswer(name: runtime.identity.name, starts: Int64(clamping: runtime.identity.starts))
    }
}
