import AdminWire
import ClusterAdmin
import Core
import KhoClient

extension DemoCatalogue {
    /// An open code list for one field of the administrative units.
    fileprivate struct UnitList {
        let code: String
        let field: String
        let name: String
        let nameEnglish: String
        let entries: [(code: String, name: String, nameEnglish: String)]

        var document: Document {
            let fields: [Document] = [("name", "Tên"), ("name_en", "Tên tiếng Anh")].map {
                ["name": .string($0), "title": .string($1), "kind": "string", "sensitivity": "public"]
            }
            return [
                "code": .string(code), "name": .string(name), "owner": .string(DemoCatalogue.home.agency),
                "class": "open", "kind": "codeList", "key": "code", "fields": .array(fields),
                "about": ["nameEnglish": .string(nameEnglish)],
            ]
        }
    }

    fileprivate static let unitLists = [
        UnitList(
            code: "cap-hanh-chinh", field: "level", name: "Cấp hành chính", nameEnglish: "Administrative levels",
            entries: [
                ("province", "Cấp tỉnh", "Province level"), ("district", "Cấp huyện", "District level"),
                ("commune", "Cấp xã", "Commune level"),
            ]),
        UnitList(
            code: "loai-don-vi", field: "type", name: "Loại đơn vị hành chính", nameEnglish: "Types of units",
            entries: [
                ("tinh", "Tỉnh", "Province"), ("thanh-pho", "Thành phố", "City"), ("quan", "Quận", "Urban district"),
                ("huyen", "Huyện", "Rural district"), ("thi-xa", "Thị xã", "Town"), ("phuong", "Phường", "Ward"),
                ("thi-tran", "Thị trấn", "Township"), ("xa", "Xã", "Commune"),
            ]),
    ]

    static let aboutUnits: Document = [
        "nameEnglish": "Administrative units",
        "description": "Danh mục tỉnh, huyện và xã của Việt Nam, với mã của Tổng cục Thống kê.",
        "descriptionEnglish": "Vietnam's provinces, districts and communes with their official codes.",
        "keywords": ["xã", "phường", "huyện"], "frequency": "irregular",
    ]

    /// The administrative units with code lists for filters, and with indexes that sort.
    fileprivate var browsableUnits: Document {
        let units = changes.first { $0.kind == "dataset" && $0.document["code"] == .string(Self.units) }?.document
        var lists = ["parent_code": Self.units]
        for list in Self.unitLists { lists[list.field] = list.code }
        let fields: [Document] = (units?["fields"]?.array ?? []).map { field in
            guard let list = lists[field["name"]?.string ?? ""] else { return field }
            return .object((field.members ?? []) + [.init("codeList", .string(list))])
        }
        let indexes: Document = [["fields": ["fold(name)"]], ["fields": ["parent_code"]]]
        let kept = (units?.members ?? []).filter { $0.name != "fields" }
        return .object(kept + [.init("fields", .array(fields)), .init("indexes", indexes)])
    }
}

extension DemoScript {
    /// Gives the open dataset what its pages need to filter and to sort.
    func makeUnitsBrowsable() async throws {
        let client = try await cluster.client(DemoCatalogue.home.identity)
        for list in DemoCatalogue.unitLists {
            let request = ApplyRequest(kind: "dataset", object: list.document)
            _ = try await cluster.administration.call(.catalogueApply, request)
            let writes: [KhoWrite] = list.entries.map {
                .put($0.code, in: list.code, ["name": $0.name, "name_en": $0.nameEnglish])
            }
            _ = try await client.batch(writes)
        }
        try await buildIndexes(of: catalogue.browsableUnits)
    }
}
