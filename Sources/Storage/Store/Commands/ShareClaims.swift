import Core

/// A query node's claims to shares of one day's limits (`DayShares`).
///
///     day i32 | log u64 | life u64 | to the end: account string16 | version, used, wanted u64 | recalls u8
package struct ShareClaims: Equatable, Sendable {
    /// Sets the size of one share, as far as the limit allows.
    package struct Claim: Equatable, Sendable {
        /// `Agreement.account`.
        package let account: String
        /// That of the share which it replaces.
        package let version: LogIndex
        /// The records that the log has charged today, and the size that it asks for.
        package let used: UInt64, wanted: UInt64
        /// Whether the other nodes are to give back what they have not used.
        package let recalls: Bool

        package init(account: String, version: LogIndex, used: UInt64, wanted: UInt64, recalls: Bool = false) {
            self.account = account
            self.version = version
            self.used = used
            self.wanted = wanted
            self.recalls = recalls
        }
    }

    package let day: LocalDay
    /// The node's disclosure log, and a random number of its process.
    package let log: UInt64, life: UInt64
    package let claims: [Claim]

    package init(day: LocalDay, log: UInt64, life: UInt64, claims: [Claim]) {
        self.day = day
        self.log = log
        self.life = life
        self.claims = claims
    }

    func encode(into out: inout ByteWriter) {
        out.write(day.rawValue)
        for number in [log, life] { out.write(number) }
        for claim in claims {
            out.write16(claim.account)
            for number in [claim.version.rawValue, claim.used, claim.wanted] { out.write(number) }
            out.write(claim.recalls)
        }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        day = LocalDay(rawValue: Int32(bitPattern: try reader.readUInt32()))
        log = try reader.readUInt64()
        life = try reader.readUInt64()
        var claims: [Claim] = []
        while !reader.isAtEnd {
            claims.append(
                try Claim(
                    account: reader.readString16(), version: LogIndex(reader.readUInt64()), used: reader.readUInt64(),
                    wanted: reader.readUInt64(), recalls: reader.readBool()))
        }
        self.claims = claims
    }
}
