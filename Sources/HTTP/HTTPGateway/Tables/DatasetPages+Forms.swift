import Core
import Records
import Reports

/// The forms that search and that add a condition. Each keeps the rest of the choice in hidden fields.
extension DatasetPages {
    /// The search form.
    func searchForm(_ choice: RecordChoice) -> HTML {
        let key = (name: dataset.published.keyName, title: keyTitle)
        let chosen: String = choice.searched.name(in: dataset)
        let columns: [(name: String, title: String)] = dataset.searched.map { ($0.name, $0.shownTitle) }
        let all: HTML = options([("", words.say("All text columns"))], chosen: chosen)
        let single: HTML = options(columns + [key], chosen: chosen)
        let list: HTML = "\(all)<optgroup label=\"\(words.say("The beginning of"))\">\(single)</optgroup>"
        let hint = chosen.isEmpty ? words.wordsHint : words.beginningHint
        // What the browser cuts is long enough for `TypedValue.searchText` to drop the broken word.
        let length = "\(Limits.webQuestionBytes)"
        return """
            <form role="search" class="fields" action="\(address)/records" \(site.method)>
            <p><label for="in">\(words.say("Search in"))</label><select id="in" name="in">\(list)</select></p>
            <p class="text"><label for="q">\(words.say("Search for"))</label>\
            <input type="search" id="q" name="q" value="\(choice.text)" maxlength="\(length)" \
            aria-describedby="hint"></p>
            <button>\(words.say("Search"))</button>\(hidden(choice.withoutText))
            <p id="hint" class="soft">\(hint)</p>
            </form>
            """
    }

    /// The form that adds a condition. It is folded away unless it has a refused one.
    func conditionForm(_ choice: RecordChoice) -> HTML {
        let columns: [(name: String, title: String)] = dataset.compared.map {
            ($0.name, $0.id == KeyColumn.id ? keyTitle : $0.shownTitle)
        }
        let operators: [(name: String, title: String)] = ColumnCondition.Operator.allCases.map {
            ($0.rawValue, words.phrase($0))
        }
        let state: HTML = choice.draft.column.isEmpty ? "" : " open"
        return """
            <details class="screen"\(state)><summary>\(words.say("Add a condition on a column"))</summary>
            <form class="fields" action="\(address)/records" \(site.method)>
            <p><label for="column">\(words.say("In the column"))</label>\
            <select id="column" name="column">\(options(columns, chosen: choice.draft.column))</select></p>
            <p><label for="op">\(words.say("Comparison"))</label>\
            <select id="op" name="op">\(options(operators, chosen: choice.draft.comparison))</select></p>
            <p class="text"><label for="value">\(words.say("With the value"))</label>\
            <input id="value" name="value" value="\(choice.draft.value)" maxlength="160" \
            aria-describedby="value-hint"></p>
            <button>\(words.say("Filter the table"))</button>\(hidden(choice.firstPage))
            <p id="value-hint" class="soft">\(words.valueHint)</p>
            </form></details>
            """
    }

    /// The forms with what was typed, and what to correct. A table would look like the answer.
    func refused(_ choice: RecordChoice, _ failure: ColumnCondition.Failure) -> HTML {
        let title =
            failure == .noWord ? words.say("Nothing to search for") : words.say("This selection cannot be shown")
        return page(
            title, at: "/records", choice.parameters(of: dataset), isWide: true,
            """
            <h1>\(isolated: name) <small>\(title)</small></h1>
            <p class="notice" role="alert">\(words.advice(failure))</p>
            \(searchForm(choice))
            \(conditionForm(choice))
            \(conditions(choice, CodeNames()))
            """)
    }

    /// Says what the search has left out, so that nobody takes a missing record for one that does not exist.
    func searchLimits(_ choice: RecordChoice, isEmpty: Bool) -> HTML {
        let codes: HTML = isEmpty ? comparedCodes(choice) : ""
        guard let search = choice.search else { return codes }
        var notes: [String] = []
        if search.isShortened { notes.append(words.firstWordsOnly) }
        if !search.incomplete.isEmpty { notes.append(words.incompleteSearch(search.incomplete)) }
        let lists: [FieldDefinition] = dataset.unsearched.filter { $0.kind == .list }
        let others: [FieldDefinition] = dataset.unsearched.filter { $0.kind != .list }
        if isEmpty, !others.isEmpty { notes.append(words.unsearched(others)) }
        if isEmpty, !lists.isEmpty { notes.append(words.unsearchedLists(lists)) }
        let paragraphs: [HTML] = notes.map { "<p class=\"notice\">\($0)</p>\n" }
        return "\(codes)\(paragraphs)"
    }

    /// Says which conditions compare a code, whose name the table shows, and offers the search, which finds names.
    private func comparedCodes(_ choice: RecordChoice) -> HTML {
        let excluding: [ColumnCondition.Operator] = [.notEqual, .lacksWords, .notAmong]
        var paragraphs: [HTML] = []
        for condition in choice.conditions where dataset.codeLists[condition.column.id] != nil {
            guard let value = condition.values.first, !excluding.contains(condition.comparison) else { continue }
            var other: RecordChoice = choice.without(condition)
            other.text = other.searched == .words && !other.text.isEmpty ? "\(other.text) \(value)" : value
            other.searched = .words
            let offer: HTML = link(to: other, "", "\(words.searchInstead(value))")
            paragraphs.append("<p class=\"notice\">\(words.comparedByCode(condition.column)) \(offer)</p>\n")
        }
        return "\(paragraphs)"
    }

    private var keyTitle: String { "\(dataset.published.shownKeyTitle) (\(words.say("the record's key")))" }

    private func options(_ all: [(name: String, title: String)], chosen: String) -> HTML {
        let items: [HTML] = all.map { option in
            let selected: HTML = option.name == chosen ? " selected" : ""
            return "<option value=\"\(option.name)\"\(selected)>\(option.title)</option>"
        }
        return "\(items)"
    }

    private func hidden(_ choice: RecordChoice) -> [HTML] {
        [site.posted ?? ""]
            + choice.parameters(of: dataset).map { "<input type=\"hidden\" name=\"\($0.name)\" value=\"\($0.value)\">" }
    }
}
