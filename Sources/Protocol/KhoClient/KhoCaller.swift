import Core
import Wire

/// For whom a call is made. Never prints a token.
public enum KhoCaller: Hashable, Sendable {
    /// The principal that the client's certificate names.
    case certificate
    /// Nobody in particular, who sees what is open to everybody. For gateways.
    case anonymous
    /// The principal that this signed token (a JWT) names. For gateways that the token's issuer lists.
    case token(String)
}

extension KhoCaller: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    /// The kind of caller; of a token its length alone.
    public var description: String {
        switch self {
        case .certificate: "certificate"
        case .anonymous: "anonymous"
        case let .token(token): "token of \(token.utf8.count) bytes"
        }
    }

    /// The same text as `description`.
    public var debugDescription: String { description }
    /// A mirror without children, so that no dump shows a token.
    public var customMirror: Mirror { Mirror(self, children: []) }
}

extension KhoClient {
    /// The same client, asking for somebody else. Both share the connection, its deadlines and its retries.
    ///
    /// It costs little: make one for each request if that is simpler. The caller is told to the node with its first
    /// call on a connection. A token that the node does not take, or that has ended, fails its own calls alone, with
    /// the error `UNAUTHENTICATED`. Writes have a session for each principal.
    public func `as`(_ caller: KhoCaller) -> KhoClient { KhoClient(sharing: self, caller: CallerToken(caller)) }

    /// The same caller, whose token counts for this long after it has expired: for one request that began in time. The
    /// node grants at most `Bind.graceMillisecondsMax`.
    package func withGrace(milliseconds: UInt64) -> KhoClient {
        guard let text = requester.caller?.text, text != Bind.anonymous else { return self }
        return KhoClient(sharing: self, caller: CallerToken(.token(text), graceMilliseconds: milliseconds))
    }
}

/// What BIND presents for a caller, and what it is known by afterwards.
final class CallerToken: Sendable {
    /// Stands for a token where thousands are remembered, which have some 2,000 bytes each.
    struct Key: Hashable, Sendable {
        let high: UInt64
        let low: UInt64
    }

    let key: Key
    fileprivate let text: String
    private let graceMilliseconds: UInt64
    /// Whether a node could accept the token; otherwise it is not sent. An empty token would stand for the gateway
    /// itself.
    let isPresentable: Bool

    /// Returns nil for the certificate's own principal.
    init?(_ caller: KhoCaller, graceMilliseconds: UInt64 = 0) {
        switch caller {
        case .certificate: return nil
        case .anonymous: (text, isPresentable) = (Bind.anonymous, true)
        case let .token(token):
            text = token
            isPresentable = token.utf8.count <= Limits.bindTokenBytes && token.utf8.contains(UInt8(ascii: "."))
        }
        self.graceMilliseconds = graceMilliseconds
        key = Self.key(of: text, graceMilliseconds)
    }

    var bind: Bind { Bind(token: Array(text.utf8), graceMilliseconds: graceMilliseconds) }

    /// A token whose key collided with another's would act as that caller. So the key is drawn with a secret of this
    /// process: `Hasher` is SipHash, from whose values, which nobody learns, two tokens cannot be matched.
    private static let secret = (UInt64.random(in: 0 ... .max), UInt64.random(in: 0 ... .max))

    private static func key(of text: String, _ graceMilliseconds: UInt64) -> Key {
        var text = text
        return text.withUTF8 { bytes in
            func half(_ number: UInt8) -> UInt64 {
                var hasher = Hasher()
                hasher.combine(secret.0)
                hasher.combine(secret.1)
                hasher.combine(number)
                hasher.combine(graceMilliseconds)
                hasher.combine(bytes: UnsafeRawBufferPointer(bytes))
                return UInt64(bitPattern: Int64(hasher.finalize()))
            }
            return Key(high: half(0), low: half(1))
        }
    }
}
