import AdminWire
import KhoClient

/// The dataset that consumers copy, and a second one for the writers' receipts. Both keep their changes.
struct Households: Sendable {
    static let code = "ho-kinh-doanh"
    static let receiptsCode = "bien-nhan"
    /// The keys are few, so that each is written often and a scan has one batch.
    static let keys = (10..<42).map { "h\($0)" }
    static let districts = ["bac", "nam", "dong"]
    /// `holder` is personal, so answers pass the disclosure log.
    static let fields = ["district", "holder", "revenue"]

    static let catalogue = """
        {kind: dataset, code: \(code), owner: \(Register.agency), class: sharedOnRequest, changes: true, fields: [
          {name: district, kind: string, sensitivity: internal},
          {name: holder, kind: string, sensitivity: personal},
          {name: revenue, kind: string, sensitivity: internal}]}
        ---
        {kind: dataset, code: \(receiptsCode), owner: \(Register.agency), class: sharedOnRequest, changes: true,
         fields: [{name: text, kind: string, sensitivity: internal, maxBytes: \(receiptBytesMax)}]}

        """
    static let receiptBytesMax = 256 << 10

    let dataset: DatasetID
    let receipts: DatasetID

    /// Fields are numbered in the order of `fields`.
    func operation(_ write: CopyNotes.Write) -> WriteOperation {
        let fields = Self.fields.enumerated().compactMap { index, name in
            write.values[name].map { WriteOperation.Field(FieldID(UInt16(index + 1)), .string($0)) }
        }
        return WriteOperation(kind: write.kind, dataset: dataset, key: Array(write.key.utf8), fields: fields)
    }

    /// Puts a receipt, unless there is one of this key.
    func receipt(_ key: String, text: String) -> WriteOperation {
        let fields = [WriteOperation.Field(FieldID(1), .string(text))]
        return WriteOperation(kind: .put, dataset: receipts, key: Array(key.utf8), condition: .absent, fields: fields)
    }

    static func values(of record: Record) -> CopyNotes.Values {
        var values = CopyNotes.Values()
        for field in record.fields {
            if case .string(let text) = field.value { values[fields[Int(field.id.rawValue) - 1]] = text }
        }
        return values
    }
}

/// What the partner may see of `Households`: one agreement, whose condition names the partner's district.
package struct CopyRight: Equatable, Sendable {
    package var isApproved = true
    /// The partner's attribute.
    package var district = Households.districts[0]
    /// The condition is negated.
    package var showsOtherDistricts = false
    /// Besides `holder`. The field that the condition names is never shown.
    package var showsRevenue = false

    package init() {}

    /// The values that the partner sees; nil if the record is hidden.
    func shown(of record: CopyNotes.Values) -> CopyNotes.Values? {
        guard isApproved, (record["district"] == district) != showsOtherDistricts else { return nil }
        return record.filter { $0.key == "holder" || $0.key == "revenue" && showsRevenue }
    }

    /// The same right with one thing changed.
    func changed(_ random: inout SeededRandom) -> CopyRight {
        var right = self
        switch random.next() % 6 {
        case 0...2: right.isApproved.toggle()
        case 3: right.showsOtherDistricts.toggle()
        case 4: right.showsRevenue.toggle()
        default: right.district = random.pick(Households.districts.filter { $0 != district })
        }
        return right
    }

    /// Brings the right into force by one entry, whatever was before.
    var request: ChangeRequest {
        let principal: Document = [
            "agency": .string(PartnerRight.agency), "code": .string(PartnerRight.system),
            "attributes": ["district": .string(district)],
        ]
        let agreement: Document = [
            "code": "ban-sao", "dataset": .string(Households.code), "purpose": "test", "actions": ["scan", "watch"],
            "consumer": .string("\(PartnerRight.agency)/\(PartnerRight.system)"),
            "fields": showsRevenue ? ["holder", "revenue"] : ["holder"],
            "where": .string((showsOtherDistricts ? "NOT " : "") + "district = $principal.district"),
        ]
        return ChangeRequest(changes: [
            ApplyRequest(kind: "principal", object: principal), ApplyRequest(kind: "agreement", object: agreement),
            ApplyRequest(kind: "agreement", verb: isApproved ? "approve" : "suspend", object: ["code": "ban-sao"]),
        ])
    }
}

extension SeededRandom {
    mutating func pick<Item>(_ items: [Item]) -> Item { items[Int(next() % UInt64(items.count))] }
}
