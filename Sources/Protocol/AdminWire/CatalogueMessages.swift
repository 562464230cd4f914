import Core

/// The request of `catalogue.list`.
package struct ListRequest: AdminRequestBody {
    package var kind = ""
    /// Whether objects come with their stamps and pauses, in the member `meta`.
    package var meta = false

    /// Whether the answer may be an `ObjectPage`.
    package var isPaged: Bool = false
    /// Whether the node is to hold the catalogue also if one page has all objects.
    package var holds: Bool = false
    /// `held` of an earlier page, of any kind: the objects are of the same catalogue.
    package var held: Int64?
    /// `next` of the previous page.
    package var after: Int64?
    /// Only the agreements about this dataset, of this agency or `agency/system`, and of this term.
    package var dataset: String?, consumer: String?, term: String?
    /// Asks for the deleted agencies whose names the catalogue remembers, in place of the others.
    package var isOfDeleted: Bool = false

    package init() {}
    package init(kind: String, meta: Bool = false) { (self.kind, self.meta) = (kind, meta) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("kind", &kind)
        coder.flag("meta", &meta)
        coder.flag("paged", &isPaged)
        coder.flag("hold", &holds)
        coder.optional("held", &held)
        coder.optional("after", &after)
        coder.optional("dataset", &dataset)
        coder.optional("consumer", &consumer)
        coder.optional("term", &term)
        coder.flag("deleted", &isOfDeleted)
    }
}

/// The answer of `catalogue.list`. Without `held` it has all objects, and travels as their bare list.
package struct ObjectPage: AdminValue {
    package var objects: [Document] = []
    /// The number under which the node holds the catalogue that the objects are from.
    package var held: Int64?
    /// Where the list goes on; nil on its last page.
    package var next: Int64?

    package init() {}

    package init(document: Document) throws(MalformedDocument) {
        objects = try [Document](document: document["objects"] ?? document)
        held = try Int64?(document: document["held"] ?? .null)
        next = try Int64?(document: document["next"] ?? .null)
    }

    package var document: Document {
        guard let held else { return .array(objects) }
        let members: [Document.Member] = [.init("objects", .array(objects)), .init("held", .int(held))]
        return .object(members + (next.map { [.init("next", .int($0))] } ?? []))
    }
}

/// The request of `catalogue.show`.
package struct ShowRequest: AdminRequestBody {
    package var kind = ""
    /// The object's code; `agency/system` for a principal.
    package var code = ""
    /// Whether the object comes with its stamps and pauses, as in `ListRequest`.
    package var meta = false

    package init() {}
    package init(kind: String, code: String, meta: Bool = false) {
        (self.kind, self.code, self.meta) = (kind, code, meta)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("kind", &kind)
        coder.text("code", &code)
        coder.flag("meta", &meta)
    }
}

/// A change of one object: the request of `catalogue.apply`, and an element of `ChangeRequest`.
package struct ApplyRequest: AdminRequestBody {
    package var kind = ""
    /// What to do with the object; nil means `apply`.
    package var verb: String?
    /// The object as a file has it; for other verbs than `apply`, its code.
    package var object = Document.null
    /// The sentences of `ChangedObject.risks` to which somebody has agreed. Any other risk refuses the request.
    package var consent: [String]?
    /// Consent to whatever the change does.
    package var isForced: Bool = false

    package init() {}
    package init(kind: String, verb: String? = nil, object: Document, isForced: Bool = false) {
        (self.kind, self.verb, self.object, self.isForced) = (kind, verb, object, isForced)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("kind", &kind)
        coder.optional("verb", &verb)
        coder.required("document", &object)
        coder.optional("consent", &consent)
        coder.flag("yes", &isForced)
    }
}

/// The answer of `catalogue.apply`.
package struct ApplyAnswer: AdminObject {
    package var object = ChangedObject()
    package var lines: [ChangeLine] = []
    /// The index of the log entry; nil if no entry was written.
    package var index: Int64?

    package init() {}
    package init(object: ChangedObject, lines: [ChangeLine], index: Int64?) {
        (self.object, self.lines, self.index) = (object, lines, index)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        object.codeMembers(&coder)
        coder.required("lines", &lines)
        coder.optional("index", &index)
    }
}

/// The request of `catalogue.change`: all changes take effect, or none does.
package struct ChangeRequest: AdminRequestBody {
    package var changes: [ApplyRequest] = []
    package var isDryRun = false
    /// Whether the node is to hold a dry run's result for the next one.
    package var holds: Bool = false
    /// `held` of the previous dry run, whose result this one changes further.
    package var held: Int64?
    /// The only version of the catalogue that it may change; nil for any.
    package var policyIndex: Int64?

    package init() {}
    package init(changes: [ApplyRequest], isDryRun: Bool = false) {
        (self.changes, self.isDryRun) = (changes, isDryRun)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("changes", &changes)
        coder.flag("dryRun", &isDryRun)
        coder.flag("hold", &holds)
        coder.optional("held", &held)
        coder.optional("policyIndex", &policyIndex)
    }

    package var isReadOnly: Bool { isDryRun }
}

/// The answer of `catalogue.change`.
package struct ChangeAnswer: AdminObject {
    /// One object for each change, in the order of the request.
    package var objects: [ChangedObject] = []
    package var lines: [ChangeLine] = []
    /// The index of the log entry; nil if no entry was written.
    package var index: Int64?
    /// The cluster's level.
    package var level: Int64 = 0
    /// The number under which the node holds a dry run's result; without `holds`, the request's `held`.
    package var held: Int64?
    /// The version of the catalogue after the request. Nodes of release 0.8.0 name neither this nor any risks.
    package var policyIndex: Int64?

    package init() {}
    package init(objects: [ChangedObject], lines: [ChangeLine], index: Int64?, level: Int64) {
        (self.objects, self.lines, self.index, self.level) = (objects, lines, index, level)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("objects", &objects)
        coder.required("lines", &lines)
        coder.optional("index", &index)
        coder.required("level", &level)
        coder.optional("held", &held)
        coder.optional("policyIndex", &policyIndex)
    }
}

/// What a change did to an object, or would do.
package struct ChangedObject: AdminObject {
    package var kind = ""
    package var code = ""
    /// `created`, `updated`, `unchanged` or `deleted`.
    package var effect = ""
    package var warnings: [String]?
    /// What the change does only with consent, as sentences.
    package var risks: [String]?

    package init() {}
    package init(kind: String, code: String, effect: String, warnings: [String]?) {
        (self.kind, self.code, self.effect, self.warnings) = (kind, code, effect, warnings)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("kind", &kind)
        coder.required("code", &code)
        coder.required("effect", &effect)
        coder.optional("warnings", &warnings)
        coder.optional("risks", &risks)
    }

    /// Whether the object differs from what it was.
    package var isChanged: Bool { effect != "unchanged" }
}

/// One difference within an object.
package struct ChangeLine: AdminObject {
    package var kind = ""
    package var code = ""
    /// The text of the difference, which begins with `+`, `-` or `~`; with `=` for what stays although the request says
    /// otherwise.
    package var change = ""
    /// A consequence such as `LOSES DATA`; empty if there is none.
    package var effect = ""
    package var detail = ""
    /// The line only explains: the object is as the request says.
    package var isRemark = false

    package init() {}
    package init(kind: String, code: String, change: String, effect: String, detail: String, isRemark: Bool = false) {
        (self.kind, self.code, self.change, self.effect, self.detail) = (kind, code, change, effect, detail)
        self.isRemark = isRemark
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("kind", &kind)
        coder.required("code", &code)
        coder.required("change", &change)
        coder.required("effect", &effect)
        coder.required("detail", &detail)
        coder.flag("remark", &isRemark)
    }

    /// Whether it tells of something that stays as it is.
    package var isKept: Bool { change.utf8.first == UInt8(ascii: "=") }
}

/// How many objects of a kind the catalogue has, and may have.
package struct CatalogueCount: AdminObject {
    /// The name of a kind, or `deletion` for the deleted objects that the catalogue remembers.
    package var kind: String = ""
    package var count: Int64 = 0
    package var limit: Int64 = 0

    package init() {}

    package init(kind: String, count: Int, limit: Int) {
        self.kind = kind
        self.count = Int64(count)
        self.limit = Int64(limit)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("kind", &kind)
        coder.required("count", &count)
        coder.required("limit", &limit)
    }
}
