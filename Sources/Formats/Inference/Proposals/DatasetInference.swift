import Core
import Records
import Tabular

/// Proposes a dataset from the profile of a table, has the importer read the file with it, and corrects the proposal
/// until the importer has no objection that a correction would answer.
struct DatasetInference {
    let table: FoundTable
    private(set) var profile: TableProfile
    /// What the caller gave, with each column called by its name.
    private(set) var options: ReadingHints
    /// A name for each column, and a last one for a key that is made of fields.
    let names: [String]
    /// The columns whose titles are values of persons, and so give neither a name nor a title.
    let concealed: [Int]
    /// Columns whose values the importer has rejected as numbers, dates or the like.
    private(set) var texts: Set<Int> = []
    /// Members of JSON that an import cannot tell from others.
    private(set) var unnamed: Set<Int> = []
    private(set) var ignored: [Int] = []
    private var givenKey: [Int] = []
    private var shortCodes: [(name: String, line: Int)] = []

    private static let linesMax = 10
    private static let causesMax = 20

    init(_ file: InputFile, _ given: ReadingHints) throws(FileRefusal) {
        var found: FoundTable = try FoundTable(file, given)
        if let refusal = found.refusal { throw refusal }
        profile = try TableProfile(found)
        if profile.lacksCodes {
            found.addOwnCodes()
            profile = try TableProfile(found)
        }
        table = found
        options = given
        concealed = given.columns == nil ? profile.subject.titlesWithValues(profile.titles) : []
        var titles: [String] = profile.titles.map(\.written)
        for index in concealed { titles[index] = "" }
        names = ColumnTitle.names((profile.givenNames ?? titles) + ["Key"])
        ignored = given.ignored.flatMap(columns(called:))
        ignored += profile.titles.enumerated().filter { VersionColumn(heading: $1.written) != nil }.map(\.offset)
        if let columns = given.columns { ignored += columns.indices.filter { columns[$0].isEmpty } }
        options.decimal = byNames(given.decimal)
        options.dates = byNames(given.dates)
        options.lists = byNames(given.lists)
        options.digits = byNames(given.digits)
        (options.keyColumns, options.ignored) = ([], [])
        // A title may have commas itself.
        let whole = given.keyColumns.joined(separator: ",")
        let isOne =
            given.keyColumns.count > 1
            && profile.titles.contains { $0.written.contains(",") && $0.written.plainTitle == whole.plainTitle }
        for name in isOne ? [whole] : given.keyColumns {
            guard let index = columns(called: name).first else {
                let known = Array(names.dropLast())
                throw FileRefusal(
                    "the file has no column \"\(name)\" for the key\(NearestName.hint(name, among: known))",
                    remedy: "\(option: "key-columns") takes these names: \(known.joined(separator: ", "))")
            }
            if !givenKey.contains(index) { givenKey.append(index) }
        }
        ignored.removeAll(where: givenKey.contains)
    }

    /// Each round adds rows, notes short codes or makes a column a text, so the rounds come to an end.
    mutating func run() throws(FileRefusal) -> DatasetProposal {
        var confirmed: DatasetProposal?
        var key = givenKey
        var keyWarnings: [String] = []
        while true {
            if key.isEmpty {
                var search: KeySearch = KeySearch(profile, names: names, among: imported(key: []))
                let choice: KeySearch.Choice = try search.choice()
                (key, keyWarnings) = (choice.columns, choice.warnings)
            }
            var proposal = try proposal(key: key, isGiven: !givenKey.isEmpty)
            proposal.warnings += table.warnings + keyWarnings
            proposal.shortCodes = shortCodes.map(\.name)
            proposal.warnings += shortCodes.map {
                "the import will ask for --digits: the code of \($0.name) in line \($0.line) may have lost leading zeros"
            }
            let lost = try fit(&proposal, key: key)
            guard lost.isEmpty else {
                unnamed.formUnion(lost)
                key = givenKey
                continue
            }
            // The rows that were added have changed nothing.
            if let confirmed, confirmed.fields == proposal.fields, confirmed.options == proposal.options,
                confirmed.keyName == proposal.keyName
            {
                (proposal.records, proposal.rejected) = (confirmed.records, confirmed.rejected)
                proposal.doubts = confirmed.doubts
                return proposal
            }
            confirmed = nil
            let records: [Int]
            do throws(FileRefusal) { records = try confirm(&proposal) } catch {
                if noteShortCodes(of: error) { continue }
                guard makeTexts(error.column.map(columns(called:)) ?? [], in: proposal) else { throw error }
                continue
            }
            let known = profile.records
            profile.adopt(records)
            let faulty = proposal.rejected.filter { $0.rule != .spreadsheetError && $0.rule != .withheld }
                .compactMap { $0.column.flatMap(names.firstIndex) }
            if profile.records > known {
                if faulty.isEmpty { confirmed = proposal }
                key = givenKey
            } else if !makeTexts(faulty, in: proposal) {
                return proposal
            }
        }
    }

    /// Notes a column for which an import asks whether zeros are lost. Returns false if the refusal has another cause.
    private mutating func noteShortCodes(of refusal: FileRefusal) -> Bool {
        guard refusal.remedy?.options.first?.name == "digits",
            let name = refusal.column.flatMap({ columns(called: $0).first }).map({ names[$0] }),
            !shortCodes.contains(where: { $0.name == name })
        else { return false }
        shortCodes.append((name, refusal.line))
        return true
    }

    /// Makes the columns texts. Returns false if none of them can still become one.
    private mutating func makeTexts(_ indices: [Int], in proposal: DatasetProposal) -> Bool {
        let open = indices.filter { index in
            proposal.fields.contains { $0.name == names[index] && $0.kind != .string }
                && profile.columns[index].typed == 0 && !texts.contains(index)
        }
        texts.formUnion(open)
        return !open.isEmpty
    }

    /// Reads the file as an import does. Returns the lines of the rows that were kept aside and are records.
    private func confirm(_ proposal: inout DatasetProposal) throws(FileRefusal) -> [Int] {
        let file = try SurveyedFile(table.layout.file, names: proposal.names, proposal.optionsKeepingCodes)
        proposal.doubts = file.doubts.map(\.commandLine)
        let records = try file.records(requiresAll: true)
        var doubted: [Int] = []
        while let (line, rejects) = try records.nextRejects() {
            let aside = rejects.first { $0.rule == .missingKey || $0.rule == .cells }
            for reject in aside.map({ [$0] }) ?? rejects { Self.add(reject, to: &proposal.rejected) }
            if rejects.isEmpty { proposal.records += 1 }
            if aside == nil, profile.doubted[line] != nil { doubted.append(line) }
        }
        return doubted
    }

    static func add(_ reject: Reject, to causes: inout [DatasetProposal.Rejected]) {
        // The message of a repeated key names another line each time.
        let isAlike = reject.rule == .duplicateKey || causes.count >= causesMax
        let known = causes.firstIndex {
            $0.column == reject.column && $0.rule == reject.rule && (isAlike || $0.message == reject.message)
        }
        if known == nil { causes.append(.init(column: reject.column, rule: reject.rule, message: reject.message)) }
        let index = known ?? causes.count - 1
        if reject.rule == .duplicateKey, causes[index].message != reject.message {
            causes[index].message = "an earlier line has the same key"
        }
        causes[index].count += 1
        if causes[index].lines.count < linesMax { causes[index].lines.append(reject.line) }
    }

    // MARK: Columns

    /// Finds columns by title, or else by name, or else by title in another spelling.
    private func columns(called name: String) -> [Int] {
        let titles = profile.titles
        let titled = titles.indices.filter { titles[$0].written == name || titles[$0].written.showingHidden == name }
        guard titled.isEmpty else { return titled }
        if let index = names.dropLast().firstIndex(of: name) { return [index] }
        let folded: String = LookAlikes.replacing(in: name).plainTitle
        return titles.indices.filter {
            !folded.isEmpty && LookAlikes.replacing(in: titles[$0].written).plainTitle == folded
        }
    }

    private func byNames<Value>(_ given: ColumnOption<Value>) -> ColumnOption<Value> {
        var option = given
        option.columns = [:]
        for (name, value) in given.columns {
            option.columns[columns(called: name).first.map { names[$0] } ?? name] = value
        }
        return option
    }

    /// Adds the fewest options with which an import finds the same table and columns. Returns the members of JSON for
    /// which there are none.
    private func fit(_ proposal: inout DatasetProposal, key: [Int]) throws(FileRefusal) -> [Int] {
        let (kept, titles) = (imported(key: key), profile.titles)
        var options = proposal.options
        let sought =
            options.keyColumns.isEmpty ? proposal.names : try KeyParts(options.keyColumns, of: proposal.names).names
        func name(_ target: Reading.Target) -> String? { target == .key ? sought.keyName : target.field?.name }
        func layout() throws(FileRefusal) -> FileLayout {
            try LayoutSearch(file: table.layout.file, names: sought, options: options).layout()
        }
        let left = titles.indices.filter { !kept.contains($0) }
        if table.layout.isJSON {
            let ignored = left.map { titles[$0].written.showingHidden }
            let lost = kept.filter { index in
                let member = titles[index].written
                return name(sought.target(of: member)) != names[index] || ignored.contains(member.showingHidden)
            }
            guard lost.isEmpty || lost.contains(where: givenKey.contains) else { return lost }
            proposal.options.ignored = ignored
            guard table.hasRows(of: try layout()) else {
                throw FileRefusal(
                    "an import would not find the list of records in this JSON",
                    remedy: "put all records into one list, or one object a line")
            }
            return []
        }
        let filled = left.filter { profile.columns[$0].values > 0 || !titles[$0].written.isEmpty }
        options.ignored = filled.map { titles[$0].written }
        func fits() -> Bool {
            guard let found = try? layout(), table.hasRows(of: found) else { return false }
            return kept.allSatisfy { index in
                index < found.columns.count && name(found.columns[index].target) == names[index]
                    && !options.ignored.contains { $0 == found.columns[index].name }
            }
                && options.ignored.allSatisfy { ignored in
                    ignored.showingHidden == ignored && found.columns.contains { $0.name == ignored }
                }
        }
        if !table.otherSheets.isEmpty || options.sheet != nil { options.sheet = table.sheet?.showingHidden }
        defer { proposal.options = options }
        if options.columns == nil, let header = table.header {
            if fits() { return [] }
            options.header = header.lowerBound
            if fits() { return [] }
        }
        options.header = table.layout.headerLine > 0 ? table.layout.headerLine : nil
        options.columns = titles.indices.map { kept.contains($0) ? names[$0] : "" }
        options.ignored = []
        if !fits() { options.separator = table.layout.separator }
        return []
    }
}
