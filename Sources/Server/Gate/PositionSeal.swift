import Core
import Cryptography
import Reads
import Records
import Store
import Wire

/// Seals the positions of WATCH. A position holds a key and a log index that its bearer may not see, and is good for
/// one principal, dataset, prefix and choice of fields. It is a `SaltedSeal` of a `PositionText`.
///
/// The seal is bound to the principal's number, which is another after the principal was registered again. So the
/// seal's hint has that number, and the text a hash of the principal's name.
package struct PositionSeal {
    private let key: [UInt8]
    private let cluster: ClusterID
    private let principal: PrincipalID
    private let name: UInt16
    /// The dataset's code and the prefix.
    private let subject: [UInt8]
    private let fields: UInt64

    private static let salted = SaltedSeal(label: "kho position", bytes: Limits.positionBytes)
    /// A stored position may have no hint. So many numbers below and above the caller's are tried for it, which
    /// costs less than a step of a scan.
    private static let triedNumbers: Int = 256

    /// - Parameters:
    ///   - name: the principal's.
    ///   - dataset: its code, so that a copy of one that was deleted and made again begins anew.
    package init(
        key: [UInt8], cluster: ClusterID, principal: PrincipalID, name: String, dataset: String, _ message: Watch
    ) {
        (self.key, self.cluster, self.principal) = (key, cluster, principal)
        self.name = UInt16(truncatingIfNeeded: CRC32C.of(Array(name.utf8)))
        var out = ByteWriter()
        out.write(principal.rawValue)
        out.write16(dataset)
        out.write16(message.prefix)
        subject = Array(out.bytes.dropFirst(4))
        // All fields and none are not the same.
        out.write(message.preamble.fields != nil)
        for field in message.preamble.fields?.fields ?? [] { out.write(field.rawValue) }
        let none: [UInt8] = []
        fields = UInt64(truncatingIfNeeded: XXH3.hash(out.bytes.span.bytes, none.span.bytes))
    }

    func seal(_ position: FeedPosition) -> [UInt8] {
        let text = PositionText(position: position, fields: fields, name: name)
        return Self.salted.seal(
            text.encoded(in: cluster), key: key, associated: bound(to: principal.rawValue), hint: principal.rawValue)
    }

    /// What came with a request.
    package enum Opened: Equatable {
        case position(FeedPosition)
        /// The request has no position, or one that a new copy replaces.
        case nothing
        case invalid
    }

    /// Opens a request's position.
    ///
    /// - Parameter rightsNow: `AccessPlan.rights`.
    package func open(_ sealed: [UInt8], rightsNow: @autoclosure () -> UInt64) -> Opened {
        if sealed.isEmpty { return .nothing }
        guard let plain = Self.salted.open(sealed, key: key, associated: bound(to: principal.rawValue)) else {
            return isOfFormerNumber(sealed) ? .nothing : .invalid
        }
        // The cluster that this one was restored or recovered from has the same key.
        guard let text = PositionText(plain, in: cluster) else { return .nothing }
        // Clients ask by names, and a name has another number after its field was deleted and made again.
        guard text.fields == fields else { return text.position.rights == rightsNow() ? .invalid : .nothing }
        return .position(text.position)
    }

    /// Whether the position is authentic, and may have been given to the caller under another number.
    private func isOfFormerNumber(_ sealed: [UInt8]) -> Bool {
        guard principal != .anonymous, let hint = Self.salted.hint(of: sealed) else { return false }
        let near: [UInt32] = (-Self.triedNumbers...Self.triedNumbers).compactMap {
            UInt32(exactly: Int(principal.rawValue) + $0)
        }
        let candidates = ([hint] + near).lazy.map { bound(to: $0) }
        guard let plain = Self.salted.open(sealed, key: key, associatedWithOneOf: candidates) else { return false }
        guard let text = PositionText(plain, in: cluster) else { return true }
        // A position without a history has no name. In its own cluster it counts as another principal's.
        return text.position.history != nil && text.name ?? name == name
    }

    private func bound(to principal: UInt32) -> [UInt8] {
        var out = ByteWriter(capacity: 4 + subject.count)
        out.write(principal)
        out.write(raw: subject)
        return out.bytes
    }
}
