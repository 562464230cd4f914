import Core

/// Who asks, as a request carries it until it is answered: a principal, or a handle of the connection whose principal
/// every snapshot tells anew. Four bytes, since each GET that waits has one.
@usableFromInline package struct Caller: Equatable, Sendable {
    @usableFromInline let rawValue: UInt32

    /// Principals are numbered from 1 up, and there are 100,000 at a time.
    @usableFromInline static let handleBit: UInt32 = 1 << 31

    @inlinable init(rawValue: UInt32) { self.rawValue = rawValue }

    @inlinable package init(_ principal: PrincipalID) { self.init(rawValue: principal.rawValue) }

    /// - Parameter handle: a presented handle, below 2^31.
    @inlinable package init(handle: UInt32) { self.init(rawValue: handle | Self.handleBit) }

    /// The caller of a request that has none.
    package static let none = Caller(rawValue: 0)

    /// The principal; nil for a handle.
    @inlinable package var principal: PrincipalID? { rawValue & Self.handleBit == 0 ? PrincipalID(rawValue) : nil }
    @inlinable package var handle: UInt32 { rawValue & ~Self.handleBit }
}
