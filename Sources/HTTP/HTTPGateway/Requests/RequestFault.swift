/// Why a request target, a header field or a form cannot be parsed. The text becomes the `detail` of a `Problem`.
///
/// The parsers throw this and not a `Problem`, so that the fuzz build compiles them without SwiftNIO.
package enum RequestFault: Error, Equatable, Sendable {
    case invalid(String)
    case tooLarge(String)
}
