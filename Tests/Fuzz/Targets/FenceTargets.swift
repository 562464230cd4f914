import AdminWire
import Admission
import Core

/// What a node hears of fences: from a stranger, from a member, and from an administrator.
let fenceTargets: [FuzzTarget] = [
    FuzzTarget(name: "fence", run: checkFence, seeds: { fences.map { $0.encoded() } + documents.map { $0.encoded() } }),
    FuzzTarget(
        name: "fence-ledger", run: checkLedger,
        seeds: {
            var ledger = FenceLedger()
            ledger.add(FenceLedger.Predecessor(other, addresses: ["h:7402"], peers: ["h:7401", "[::1]:7401"]))
            return fences.map { fence in
                ledger.add(fence)
                return ledger.encoded()
            }
        }),
]

private let own: ClusterID = .init(high: 1, low: 2), other: ClusterID = .init(high: 1, low: 3)

private let fences: [Fence] = [
    Fence(on: own, by: other, time: 5), Fence(on: other, by: own, time: 4),
    Fence(on: own, by: other, time: 5, isLifted: true),
].map {
    var fence = $0
    (fence.certificates, fence.signature) = ([1, 2, 3], [4, 5])
    return fence
}

private var documents: [Document] {
    var (request, status) = (FenceRequest(), FenceStatus())
    (request.clusterID, request.successor, request.certificates, request.signature) = ("\(own)", "\(other)", "c", "ab")
    (status.fencedBy, status.callers) = ([.init("\(other)", time: 5)], [.init("n1", of: "\(other)")])
    return [request.document, status.document]
}

private func checkFence(_ bytes: [UInt8]) throws {
    func stable<Message: AdminValue>(_ type: Message.Type) throws {
        try expectStable(
            "\(type)", bytes, decode: { try Message(document: try Document(decoding: $0)) },
            encode: { $0.document.encoded() })
    }
    try stable(FenceRequest.self)
    try stable(FenceStatus.self)
    guard let fence = try? Fence(decoding: bytes) else { return }
    guard fence.fits, fence.encoded() == bytes else { throw FuzzFinding(what: "a fence has two spellings") }
    try expectUnmoved { $0.take(shown: fence, own: own) { _ in false } }
}

private func checkLedger(_ bytes: [UInt8]) throws {
    try expectStable("FenceLedger", bytes, decode: { try FenceLedger(decoding: $0) }, encode: { $0.encoded() })
    guard let told = try? FenceLedger(decoding: bytes) else { return }
    try expectUnmoved { $0.take(told: told, own: own) { _ in false } }
    var once = FenceLedger()
    once.take(told: told, own: own) { _ in true }
    var twice = once
    twice.take(told: told, own: own) { _ in true }
    guard once == twice else { throw FuzzFinding(what: "a ledger is news when it is told again") }
    for call in once.calls(sparing: [], isExpired: { _ in false }) { _ = try Fence(decoding: call.fence) }
}

/// What no administrator has signed neither fences a node nor frees it.
private func expectUnmoved(by forgery: (inout FenceLedger) -> Void) throws {
    for known in [[], [fences[0]]] {
        var ledger = FenceLedger()
        for fence in known { ledger.add(fence) }
        forgery(&ledger)
        guard ledger.inForce(on: own) == known else { throw FuzzFinding(what: "a forged statement counts") }
    }
}
