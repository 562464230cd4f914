import Core
import QueryService
import Records
import Wire

/// When clients' certificates end: whoever does not renew his in time is cut off.
extension AdminService {
    /// Every client that has connected to this node since its start, with the end of its newest certificate.
    func clientCertificates(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> [ClientCertificate] {
        let stack = try stack()
        await barrierIfPossible(stack)
        try authorise(caller, stack)
        return (stack.query?.certificateEnds.all ?? []).map(Self.certificate)
    }

    /// Those that end within 30 days, and did not more than 30 days ago.
    static func endingCertificates(_ stack: ReplicaStack, now: Int64 = WallClock.now()) -> [ClientCertificate] {
        let month: Int64 = 30 * 86_400
        return (stack.query?.certificateEnds.all ?? []).filter { abs($0.endsAt - now / 1_000) < month }.map(certificate)
    }

    private static func certificate(_ seen: (name: CertificateName, endsAt: Int64)) -> ClientCertificate {
        ClientCertificate(
            role: seen.name.role, principal: "\(seen.name.agency)/\(seen.name.system)",
            end: TimestampText.write(seen.endsAt * 1_000))
    }
}
