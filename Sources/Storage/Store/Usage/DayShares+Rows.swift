import Catalogue
import Core
import LMDB

extension DayShares {
    /// Reads an account's limit, shares and marked charges. Costs two seeks.
    fileprivate init(
        of account: String, on day: LocalDay, _ catalogue: Catalogue,
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) {
        let code = String(decoding: account.utf8.prefix { $0 != UInt8(ascii: "@") }, as: UTF8.self)
        self.init(limit: catalogue.agreement(code: code)?.recordsADay.map(UInt64.init))
        for row in try UsageRows.rows(UsageRows.chargeKey(.share, day: day, agreement: account), transaction, databases)
        {
            shares.append(try UsageRows.share(decoding: row))
        }
        for row in try UsageRows.rows(UsageRows.chargeKey(day: day, agreement: account), transaction, databases) {
            note(marked: try UsageRows.charge(decoding: row.value).records, of: UsageRows.log(endingKey: row.key))
        }
    }
}

extension ReadView {
    /// The shares of an account's limit on this day. Days before yesterday are not kept.
    package func shares(of account: String, on day: LocalDay) throws(StoreError) -> DayShares {
        try DayShares(of: account, on: day, catalogue, reader.transaction, databases)
    }

    /// The digest of all marks, charges and shares. While it and the catalogue stay the same, so do all `shares`.
    package func usageDigest() throws(StoreError) -> RecordsDigest {
        try SummedDatabase.usage.statistics(reader.transaction, databases).digest
    }

    /// The accounts whose shares this log is asked to give back. Costs one seek.
    package func recalledAccounts(ofLog log: UInt64, on day: LocalDay) throws(StoreError) -> [String] {
        try UsageRows.rows(UsageRows.recallKey(day: day, log: log), reader.transaction, databases)
            .map { String(decoding: $0.value, as: UTF8.self) }
    }
}

extension Applier {
    /// Takes each claim, and stores the shares that it changes.
    func take(
        _ claims: ShareClaims, at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome {
        guard catalogue.level.sharesLimits else { throw .unknownCommand(entry.index) }
        let day: LocalDay = claims.day
        for claim in claims.claims {
            let old = try DayShares(of: claim.account, on: day, catalogue, transaction, databases)
            var new: DayShares = old
            new.take(claim, of: claims.log, life: claims.life, at: entry.index)
            for share in new.shares where share != old[share.log] {
                let key: [UInt8] = UsageRows.chargeKey(.share, day: day, agreement: claim.account, log: share.log)
                try set(key, to: UsageRows.share(share), in: .usage, &transaction)
                guard share.recalledAt != old[share.log].recalledAt else { continue }
                let recall: [UInt8] = UsageRows.recallKey(day: day, log: share.log, agreement: claim.account)
                try set(recall, to: share.recalledAt.map { _ in Array(claim.account.utf8) }, in: .usage, &transaction)
            }
        }
        try forget([.share, .recall], beforeEveOf: min(day, LocalDay(at: entry.time.milliseconds)), &transaction)
        return .written(entry.index)
    }
}
