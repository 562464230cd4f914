import Access
import Catalogue
import Core
import Cryptography
import Gate
import Records
import Store
import Wire

extension ImportTerms {
    /// Nil for a principal that is unknown.
    init?(
        of dataset: Dataset, by inForce: AccessPlan, _ sample: KeySample, for exchange: Exchange,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        let catalogue = view.catalogue
        guard let agency = catalogue.principal(exchange.principal)?.agency else { return nil }
        self.init()
        // A write that only a pause forbids is to be sent, so that its refusal names the pause.
        let plan = inForce.withoutPauses
        writable = plan.writable.fields
        writesWhole = dataset.schema.mask.isSubset(of: plan.writable)
        addsRecords = !writesWhole && plan.addsRecords
        // One right that covers all that the principal sees leaves nothing to compare.
        let readers = plan.grants.filter { !$0.actions.isDisjoint(with: [.get, .scan]) }
        readsMore =
            !writable.isEmpty && !readers.isEmpty
            && !readers.contains { grant in
                grant.actions.contains(.write) && plan.visible.isSubset(of: grant.fields.subtracting(plan.needsProbe))
                    && readers.allSatisfy { grant.condition == nil || $0.condition == grant.condition }
            }
        recordsLeft = try exchange.loop.gate.recordsLeft(by: inForce, view)
        let seen = inForce.isOwner ? nil : inForce
        versionKey = Self.key(of: dataset.id, for: agency, seeing: seen, secret: catalogue.tokenKey)
        agencyKey = Self.key(of: dataset.id, for: agency, seeing: nil, secret: catalogue.tokenKey)
        if dataset.keyParts.allSatisfy(plan.known.contains) { keyParts = dataset.keyParts }
        isEmpty = sample.keys.isEmpty && sample.isWhole
        digits = KeyDigits(of: sample.keys)
        comparesByScan = inForce.lookup == .scan
        guard plan.isOwner else { return }
        do throws(StoreError) { lastErasure = try view.lastErasure(in: dataset.id).rawValue } catch {
            throw .store(error)
        }
    }

    /// - Parameter plan: nil for a key that outlasts changes of fields and rights.
    private static func key(
        of dataset: DatasetID, for agency: AgencyID, seeing plan: AccessPlan?, secret: [UInt8]
    ) -> [UInt8] {
        var message = ByteWriter()
        message.write16("row versions")
        message.write(dataset.rawValue)
        message.write(agency.rawValue)
        message.write(plan == nil)
        for grant in plan?.grants ?? [] where !grant.actions.isDisjoint(with: [.get, .scan]) {
            message.write16(grant.fields.fields.map { UInt8($0.rawValue) })
            message.write32(grant.condition?.encoded() ?? [])
        }
        return HMACSHA256.authenticate(message.bytes, key: secret)
    }
}
