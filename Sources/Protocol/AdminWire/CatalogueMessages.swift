import Core

/// The request of `catalogue.list`.
package struct ListRequest: AdminRequestBody {
    package var kind = ""
    /// Whether objects come with their stamps and pauses, in the member `meta`. Older nodes ignore it.
    package var meta = false

    package init() {}
    package init(kind: String, meta: Bool = false) { (self.kind, self.meta) = (kind, meta) }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("kind", &kind)
        coder.flag("meta", &meta)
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

    package init() {}
    package init(kind: String, verb: String? = nil, object: Document) {
        (self.kind, self.verb, self.object) = (kind, verb, object)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("kind", &kind)
        coder.optional("verb", &verb)
        coder.required("document", &object)
    }
}

/// The answer of `catalogue.apply`.
package struct ApplyAnswer: AdminObject {
    package var object = ChangedObject()
    /// Release 0.1.0 does not send them.
    package var lines: [ChangeLine]?
    /// The index of the log entry; nil if no entry was written.
    package var index: Int64?

    package init() {}
    package init(object: ChangedObject, lines: [ChangeLine]?, index: Int64?) {
        (self.object, self.lines, self.index) = (object, lines, index)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        object.codeMembers(&coder)
        coder.optional("lines", &lines)
        coder.optional("index", &index)
    }
}

/// The request of `catalogue.change`: all changes take effect, or none does.
package struct ChangeRequest: AdminRequestBody {
    package var changes: [ApplyRequest] = []
    package var isDryRun = false

    package init() {}
    package init(changes: [ApplyRequest], isDryRun: Bool = false) {
        (self.changes, self.isDryRun) = (changes, isDryRun)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("changes", &changes)
        coder.flag("dryRun", &isDryRun)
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

    package init() {}
    package init(objects: [ChangedObject], lines: [ChangeLine], index: Int64?, level: Int64) {
        (self.objects, self.lines, self.index, self.level) = (objects, lines, index, level)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("objects", &objects)
        coder.required("lines", &lines)
        coder.optional("index", &index)
        coder.required("level", &level)
    }
}

/// What a change did to an object, or would do.
package struct ChangedObject: AdminObject {
    package var kind = ""
    package var code = ""
    /// `created`, `updated`, `unchanged` or `deleted`.
    package var effect = ""
    package var warnings: [String]?

    package init() {}
    package init(kind: String, code: String, effect: String, warnings: [String]?) {
        (self.kind, self.code, self.effect, self.warnings) = (kind, code, effect, warnings)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("kind", &kind)
        coder.required("code", &code)
        coder.required("effect", &effect)
        coder.optional("warnings", &warnings)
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
