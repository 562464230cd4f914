extension StringProtocol {
    /// Without spaces at both ends.
    package var trimmed: String {
        let start = drop { $0 == " " }
        var end = start[...]
        while end.last == " " { end.removeLast() }
        return String(end)
    }
}
