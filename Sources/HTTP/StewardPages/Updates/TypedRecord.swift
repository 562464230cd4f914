import HTTPGateway
import Reports

/// The inputs of a record's form, as a clerk has sent them.
///
/// Every page between the form and a complete write carries them in hidden inputs. So its button leads back to the filled
/// form, also when the server has forgotten the check.
struct TypedRecord: Sendable {
    private(set) var data: FormData

    /// Nil unless the answers come from a record's form.
    init?(_ data: FormData) {
        guard data["page"] == "edit" else { return nil }
        self.data = data
        // These belong to the page that has sent them.
        for name in ["step", "check", "mine", "all"] { self.data[name] = "" }
    }

    /// The name of the input for the field with this number.
    static func input(_ field: UInt16) -> String { "f\(field)" }
    /// The name of the hidden input with the text that `input` had at first.
    static func original(of input: String) -> String { "was" + input.dropFirst() }

    /// The inputs that she has changed.
    private var edited: [String] {
        data.items.map(\.name).filter { Self.isValue($0) && data[$0] != data[Self.original(of: $0)] }
    }

    private static func isValue(_ name: String) -> Bool { name == "key" || name.hasPrefix("f") }

    /// Without any stored value, for when the record may have been erased.
    var withOnlyEdits: TypedRecord {
        var typed = self
        let edited = Set(edited)
        for name in data.items.map(\.name) where Self.isValue(name) && name != "key" {
            // An input that she has cleared must still differ from its original.
            typed.data[Self.original(of: name)] = edited.contains(name) && data[name].isEmpty ? "?" : ""
            if !edited.contains(name) { typed.data[name] = "" }
        }
        return typed
    }

    /// The hidden inputs, and the button that leads back to the form. The page must be beside `edit`.
    func wayBack(_ words: Words) -> HTML {
        let inputs = data.items.map { Controls.hidden($0.name, $0.value) }
        let label = words.say("Back to the form")
        return
            "\(inputs)<button class=\"secondary\" name=\"step\" value=\"back\" formaction=\"edit\">\(label)</button>\n"
    }

    /// For an error page. It shows her texts too, since an expired link cannot lead back.
    func rescue(_ words: Words) -> HTML {
        let items: [HTML] = edited.filter { !data[$0].isEmpty }.map { "<li>\(isolated: data[$0])</li>" }
        let list: HTML = items.isEmpty ? "" : "<h2>\(words.say("What you have typed"))</h2>\n<ul>\(items)</ul>"
        return "\(list)<form id=\"form\" method=\"post\">\(wayBack(words))</form>\n"
    }
}
