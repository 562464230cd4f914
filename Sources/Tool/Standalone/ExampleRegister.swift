import Core
import KhoClient
import Records

/// An invented register of allowances, and a commune's request for it.
enum ExampleRegister {
    static let code: String = "tro-cap"
    static let codeList: String = "danh-muc-xa"
    /// The agency that asks, and its system.
    static let consumer: (agency: String, name: String, system: String) = ("xa-tan-yen", "UBND xã Tân Yên", "mot-cua")

    private static let communes: [String] = ["Tân Yên", "Yên Thế", "Lạng Giang", "Hiệp Hòa", "Lục Nam"]

    /// The code list, then the register.
    static var datasets: [Document] {
        let list: Document = [
            "code": .string(codeList), "name": "Danh mục xã", "owner": .string(FirstAgency.code),
            "class": "sharedByDefault", "kind": "codeList", "key": "code", "keyTitle": "Mã xã",
            "fields": [["name": "name", "title": "Tên", "kind": "string", "sensitivity": "public"]],
        ]
        let fields: [Document] = [
            ["name": "ho_ten", "title": "Họ tên", "kind": "string", "sensitivity": "personal"],
            ["name": "ngay_sinh", "title": "Ngày sinh", "kind": "date", "sensitivity": "personal"],
            ["name": "xa", "title": "Xã", "kind": "string", "sensitivity": "public", "codeList": .string(codeList)],
            ["name": "muc_tro_cap", "title": "Mức trợ cấp", "kind": "int64", "sensitivity": "sensitive"],
        ]
        let about: Document = [
            "nameEnglish": "Recipients of allowances", "description": "Dữ liệu giả để dùng thử.",
            "descriptionEnglish": "Invented records for trying the pages.",
        ]
        let register: Document = [
            "code": .string(code), "name": "Người hưởng trợ cấp", "owner": .string(FirstAgency.code),
            "class": "sharedOnRequest", "key": "so_cccd", "keyTitle": "Số CCCD", "keySensitivity": "sensitive",
            "person": "key", "listed": true, "about": about, "fields": .array(fields),
        ]
        return [list, register]
    }

    /// The principal for which the commune asks.
    static var system: Document {
        ["code": .string(consumer.system), "agency": .string(consumer.agency), "name": "Hệ thống một cửa"]
    }

    /// The commune asks for more than it needs.
    static var proposal: Document {
        [
            "dataset": .string(code), "consumer": .string("\(consumer.agency)/\(consumer.system)"),
            "actions": ["get", "scan", "count"], "fields": ["ho_ten", "xa", "muc_tro_cap"],
            "purpose": "Lập dự toán chi trợ cấp của xã", "reference": "15/UBND-VHXH",
        ]
    }

    /// Writes the records of each dataset that has none.
    static func fill(by owner: KhoClient) async throws(KhoError) {
        let units: [(key: String, values: [Value])] = communes.enumerated().map { ("X\($0 + 1)", [.string($1)]) }
        // No citizen's number begins with 000.
        let people: [(key: String, values: [Value])] = (1...240).map { (number: Int) in
            let born: CalendarDate = .init(day: Int32(number * 37 - 11_000))
            let commune: String = units[number % 7 % units.count].key, amount: Int = (2 + number % 4) * 250_000
            return (
                "000\(100_000_000 + number)",
                [.string("Người Mẫu \(number)"), .date(born), .string(commune), .int64(Int64(amount))]
            )
        }
        for (code, rows) in [(codeList, units), (code, people)] {
            guard try await owner.dataset(code).count() == 0, let dataset = try await owner.describe(code: code) else {
                continue
            }
            let operations: [WriteOperation] = rows.map { row in
                let fields: [WriteOperation.Field] = zip(dataset.schema.fields, row.values).map { .init($0.id, $1) }
                return WriteOperation(kind: .put, dataset: dataset.id, key: Array(row.key.utf8), fields: fields)
            }
            _ = try await owner.batch(operations)
        }
    }
}
