import AdminWire
import HTTPGateway
import Reports

/// Writes a form's inputs with their answers, hints and faults. An input's id is its name.
struct Controls: Sendable {
    let data: FormData
    let faults: [Fault]
    let words: Words

    /// A checkbox, a radio button or an option.
    struct Choice: Sendable {
        let value: String
        let label: HTML
    }

    static func hidden(_ name: String, _ value: String) -> HTML {
        "<input type=\"hidden\" name=\"\(name)\" value=\"\(value)\">\n"
    }

    static func button(_ label: String, step: String, style: String = "secondary") -> HTML {
        "<button class=\"\(style)\" name=\"step\" value=\"\(step)\">\(label)</button>\n"
    }

    /// - Parameter isBrief: as wide as a day or a number.
    func line(_ name: String, _ label: String, hint: String = "", isBrief: Bool = false) -> HTML {
        let style: HTML = isBrief ? " class=\"brief\"" : ""
        return labelled(name, label, hint, "<input type=\"text\" \(attributes(name)) value=\"\(data[name])\"\(style)>")
    }

    /// A line for a record's text, such as a name, which the browser must not suggest to its next user.
    func privateLine(_ name: String, _ label: String, hint: String = "") -> HTML {
        labelled(
            name, label, hint, "<input type=\"text\" \(attributes(name)) value=\"\(data[name])\" autocomplete=\"off\">")
    }

    func select(_ name: String, _ label: String, _ choices: [Choice]) -> HTML {
        let chosen = data[name]
        let options: [HTML] = choices.map { choice -> HTML in
            let state: HTML = choice.value == chosen ? " selected" : ""
            return "<option value=\"\(choice.value)\"\(state)>\(choice.label)</option>"
        }
        return labelled(name, label, "", "<select \(attributes(name)) autocomplete=\"off\">\(options)</select>")
    }

    func file(_ name: String, _ label: String, hint: String) -> HTML {
        labelled(name, label, hint, "<input type=\"file\" \(attributes(name)) required>")
    }

    func day(_ name: String, _ label: String, hint: String = "") -> HTML {
        line(name, label, hint: words.say("Day/month/year, such as 31/12/2027.") + " " + hint, isBrief: true)
    }

    func paragraph(_ name: String, _ label: String, hint: String = "") -> HTML {
        labelled(name, label, hint, "<textarea \(attributes(name)) rows=\"3\">\(data[name])</textarea>")
    }

    /// Related inputs below one heading.
    func group(_ name: String, _ legend: String, hint: String = "", _ content: HTML) -> HTML {
        """
        <div class="\(style(name))"><fieldset id="\(name)" tabindex="-1" aria-describedby="\(name)-notes">
        <legend>\(legend)</legend>\(notes(name, hint))\(content)</fieldset></div>

        """
    }

    /// - Parameter type: `checkbox` or `radio`.
    func choices(_ name: String, _ choices: [Choice], type: String = "checkbox") -> HTML {
        let ticked = Set<String>(data[all: name])
        let rows: [HTML] = choices.map { choice -> HTML in
            let state: HTML = ticked.contains(choice.value) ? " checked" : ""
            return """
                <label class="choice"><input type="\(type)" name="\(name)" value="\(choice.value)"\(state)> \
                <span>\(choice.label)</span></label>

                """
        }
        return "\(rows)"
    }

    /// A box for each field, below that of the key, which cannot be unticked.
    func fields(_ legend: String, hint: String, key: SeenField, _ fields: [SeenField], actions: [String] = []) -> HTML {
        func label(_ field: SeenField) -> HTML {
            "\(isolated: field.title) \(words.tag(sensitivity: field.sensitivity))"
        }
        let boxes: HTML = choices("field", fields.map { Choice(value: $0.name, label: label($0)) })
        let content: HTML = """
            <label class="choice"><input type="checkbox" checked disabled> \
            <span>\(label(key)) <small>\(words.keyNote(actions))</small></span></label>
            \(boxes)
            """
        return group("field", legend, hint: hint, content)
    }

    func actions(_ legend: String, hint: String = "", _ names: [String]) -> HTML {
        let boxes: [Choice] = names.map { name in
            Choice(value: name, label: "\(words.action(name).capitalisedFirst) <small>\(meaning(of: name))</small>")
        }
        return group("action", legend, hint: hint, choices("action", boxes))
    }

    /// The box by which an agreement requires a case number.
    func caseRule() -> HTML {
        let label = words.say("Require a case number for personal data and questions")
        let box = choices("caseRequired", [Choice(value: "yes", label: "\(label)")])
        return group("caseRequired", words.say("Case number"), box)
    }

    private func meaning(of action: String) -> String {
        switch action {
        case "get": words.say("one record at a time, by what identifies it")
        case "scan": words.say("search, and keep a copy of all records")
        case "count": words.say("how many records meet a filter; this can reveal the value of every ticked field")
        case "match": words.say("the system gives all these values, and learns only whether they fit")
        case "watch": words.say("keep a copy up to date")
        case "write": words.say("overwrite the owner's data")
        case "add": words.say("with these fields alone; the others stay empty")
        case "probe": words.say("needed to write a unique field; the values of all communes can then be tested")
        default: ""
        }
    }

    private func labelled(_ name: String, _ label: String, _ hint: String, _ input: HTML) -> HTML {
        "<div class=\"\(style(name))\"><label for=\"\(name)\">\(label)</label>\(notes(name, hint))\(input)</div>\n"
    }

    private func attributes(_ name: String) -> HTML {
        let state: HTML = fault(name) == nil ? "" : " aria-invalid=\"true\""
        return "id=\"\(name)\" name=\"\(name)\" aria-describedby=\"\(name)-notes\"\(state)"
    }

    private func notes(_ name: String, _ hint: String) -> HTML {
        var lines: [HTML] = hint.isEmpty ? [] : ["<p class=\"soft\">\(hint)</p>"]
        if let text = fault(name) { lines.append("<p class=\"fault\">\(text)</p>") }
        return "\n<div class=\"notes\" id=\"\(name)-notes\">\(lines)</div>\n"
    }

    private func style(_ name: String) -> String { fault(name) == nil ? "question" : "question faulty" }
    private func fault(_ name: String) -> String? { faults.first { $0.input == name }?.text }
}

extension Words {
    /// The box above a form that links to each faulty input; nothing without faults.
    func summary(of faults: [Fault]) -> HTML {
        let items: [HTML] = faults.map { fault -> HTML in
            guard let input = fault.input else { return "<li>\(fault.text)</li>" }
            return "<li><a href=\"#\(input)\">\(fault.text)</a></li>"
        }
        return faults.isEmpty ? "" : Markup.alert(say("There is a problem"), "<ul>\(items)</ul>")
    }
}

extension Markup {
    static func alert(_ heading: String, _ content: HTML) -> HTML {
        "<div class=\"faults\" role=\"alert\" tabindex=\"-1\" autofocus><h2>\(heading)</h2>\n\(content)</div>\n"
    }

    static func warning(_ text: String) -> HTML { "<p class=\"notice\">\(text)</p>\n" }

    /// A quotation below its heading; nothing for nil.
    static func quotation(_ text: String?, headed heading: String) -> HTML {
        text == nil ? "" : "<h2>\(heading)</h2>\(quotation(text))\n"
    }
}
