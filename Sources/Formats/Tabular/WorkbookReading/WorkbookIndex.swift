/// What a workbook says of its sheets, and where its parts are.
struct WorkbookIndex {
    var sheets: [(sheet: Sheet, part: PartName)] = []
    var texts: PartName?
    var styles: PartName?
    /// Days count from 1904, as in workbooks of old Macs.
    var hasDatesOf1904 = false
    /// The results of formulas are not those of the cells: a program has written the workbook, and wants Excel to
    /// compute.
    var hasOldResults = false

    init(_ container: ZIPContainer, bytesMax: Int) throws(FileRefusal) {
        let root = try Relationship.all(of: PartName(""), in: container, bytesMax)
        let workbook = root.first { $0.kind == "officeDocument" }?.part ?? PartName("xl/workbook.xml")
        guard !workbook.hasSuffix(".bin") else {
            throw FileRefusal("this is a binary workbook (.xlsb)", remedy: "save it as .xlsx")
        }
        guard let entry = container[workbook] else { throw .noWorkbook }
        let handler = WorkbookHandler()
        try XMLStream(InflatedPart(container.file, entry, bytesMax: bytesMax), handler).finish()
        guard handler.isWorkbook else { throw .noWorkbook }
        let relationships = try Relationship.all(of: workbook, in: container, bytesMax)
        let parts = Dictionary(relationships.map { ($0.id, $0) }) { first, _ in first }
        // Sheets of charts, dialogues and macros have no rows.
        sheets = handler.sheets.compactMap { id, sheet in
            parts[id].flatMap { $0.kind == "worksheet" ? (sheet, $0.part) : nil }
        }
        texts = relationships.first { $0.kind == "sharedStrings" }?.part
        styles = relationships.first { $0.kind == "styles" }?.part
        hasDatesOf1904 = handler.hasDatesOf1904
        hasOldResults = handler.hasOldResults
    }
}

extension FileRefusal {
    fileprivate static var noWorkbook: FileRefusal {
        FileRefusal("this is a ZIP file, but not an Excel workbook", remedy: .saveAgain)
    }
}

/// A part that another one names.
private struct Relationship {
    let id: String
    /// The last word of its type: those of the standard's strict form have another address before it.
    let kind: Substring
    let part: PartName

    /// The relationships of the part; of the container, if the part has no name.
    static func all(
        of part: PartName, in container: ZIPContainer, _ bytesMax: Int
    ) throws(FileRefusal) -> [Relationship] {
        guard let entry = container[part.relationships] else { return [] }
        let handler = RelationshipsHandler(of: part)
        try XMLStream(InflatedPart(container.file, entry, bytesMax: bytesMax), handler).finish()
        return handler.all
    }
}

private final class RelationshipsHandler: XMLHandler {
    private let part: PartName
    private(set) var all: [Relationship] = []

    init(of part: PartName) { self.part = part }

    override func begin(_ name: XMLName, _ attributes: XMLAttributes) {
        guard case "Relationship" = name, attributes["TargetMode"] != "External", let id = attributes["Id"],
            let type = attributes["Type"], let target = attributes["Target"]
        else { return }
        guard all.count < ZIPDirectory.entriesMax, target.utf8.count <= 4_096 else {
            return refuse(.damaged("its parts have too many names"))
        }
        let kind = type.utf8.lastIndex(of: UInt8(ascii: "/")).map { type[type.utf8.index(after: $0)...] }
        all.append(Relationship(id: id, kind: kind ?? type[...], part: part.resolving(target)))
    }
}

private final class WorkbookHandler: XMLHandler {
    private(set) var isWorkbook = false
    private(set) var sheets: [(id: String, Sheet)] = []
    private(set) var hasDatesOf1904 = false
    private(set) var hasOldResults = false

    override func begin(_ name: XMLName, _ attributes: XMLAttributes) {
        switch name {
        case "workbook": isWorkbook = true
        // Extensions have elements of this name too, without the attribute.
        case "workbookPr": if attributes.isTrue("date1904") { hasDatesOf1904 = true }
        // Excel takes it away when it has computed.
        case "calcPr": hasOldResults = attributes.isTrue("fullCalcOnLoad")
        case "sheet":
            guard let id = attributes[prefixed: "id"] else { return }
            let name = attributes["name"] ?? ""
            // Excel allows 31 characters.
            guard sheets.count < ZIPDirectory.entriesMax, name.utf8.count <= 1_024 else {
                return refuse(.damaged("its sheets are too many, or have too long names"))
            }
            sheets.append((id, Sheet(name: name, isHidden: !["visible", nil].contains(attributes["state"]))))
        default: break
        }
    }
}
