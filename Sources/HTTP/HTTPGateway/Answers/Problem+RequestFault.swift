extension Problem {
    /// The answer to a request that cannot be parsed.
    init(_ fault: RequestFault) {
        switch fault {
        case let .invalid(detail): self = .invalid(detail)
        case let .tooLarge(detail): self.init(.tooLarge, detail: detail)
        }
    }

    /// Runs a parser, and throws its fault as a problem.
    static func parsing<Value>(_ parse: () throws(RequestFault) -> Value) throws(Problem) -> Value {
        do { return try parse() } catch { throw Problem(error) }
    }
}
