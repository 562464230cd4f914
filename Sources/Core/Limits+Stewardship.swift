/// Rules, stamps and pauses.
extension Limits {
    /// Bytes of the reason in a stamp.
    package static let reasonBytes = 1_000
    /// Holidays in the rules: those of some 60 years.
    package static let holidays = 1_000
    /// Days, working days, months or years of one period of the rules.
    package static let periodUnits = 1_000
    /// Agencies that the rules keep unnamed.
    package static let unnamedAgencies = 1_000
    /// Earlier references that an agreement remembers, so that an old file does not count as a new letter.
    package static let pastReferences = 64
    /// Letters of `about.source`.
    package static let sourceLetters = 1_000
}
