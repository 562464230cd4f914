import Core
import Reads
import Records
import Store
import Wire

@testable import Gate

/// Positions of WATCH. The bytes are tried as a sealed position, and as the text within one.
let positionTarget: FuzzTarget = .init(
    name: "position", run: checkPosition,
    seeds: {
        [3, Limits.recordKeyBytes].map { (keyBytes: Int) in
            var position: FeedPosition = .init(
                rights: 5, cursor: ChangeCursor(index: LogIndex(9), part: 1, change: 2, time: .zero),
                records: .after([UInt8](repeating: 65, count: keyBytes)))
            position.history = HistoryFingerprint(index: LogIndex(12), lastRow: 3, lastRowDay: .max, origin: 4)
            return PositionText(position: position, fields: 6, name: 7).encoded(in: cluster)
        }
    })

private let cluster: ClusterID = .init(high: 1, low: 2)

private func seal(of principal: UInt32 = 3, dataset: String = "d") -> PositionSeal {
    PositionSeal(
        key: [UInt8](repeating: 7, count: 32), cluster: cluster, principal: PrincipalID(principal), name: "a/s",
        dataset: dataset, Watch(preamble: RequestPreamble(handle: 1, dataset: DatasetID(7))))
}

private func checkPosition(_ bytes: [UInt8]) throws {
    func expectRefusal(_ what: String, of sealed: [UInt8], by seal: PositionSeal) throws {
        if case .position = seal.open(sealed, rightsNow: 5) { throw FuzzFinding(what: what) }
    }
    try expectRefusal("a forged position", of: bytes, by: seal())
    let plainBytes: Int = SaltedSeal(label: "", bytes: Limits.positionBytes).plainBytes
    guard let position = PositionText(Array(bytes.prefix(plainBytes)), in: cluster)?.position else { return }
    var sealed: [UInt8] = seal().seal(position)
    guard sealed.count == Limits.positionBytes, seal().open(sealed, rightsNow: 5) == .position(position) else {
        throw FuzzFinding(what: "a position is read as another")
    }
    try expectRefusal("another principal's position", of: sealed, by: seal(of: 4))
    try expectRefusal("another dataset's position", of: sealed, by: seal(dataset: "e"))
    sealed[Int(CRC32C.of(bytes)) % sealed.count] ^= 1
    try expectRefusal("an altered position", of: sealed, by: seal())
}
