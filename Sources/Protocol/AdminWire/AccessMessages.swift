/// The request of `access.explain`.
package struct ExplainRequest: AdminRequestBody {
    /// The principal, as `agency/system`.
    package var principal = ""
    package var dataset = ""
    /// The key of one record; nil explains the dataset as a whole.
    package var key: String?
    /// The action to explain; nil explains what is visible.
    package var action: String?

    package init() {}
    package init(principal: String, dataset: String, key: String? = nil, action: String? = nil) {
        (self.principal, self.dataset, self.key, self.action) = (principal, dataset, key, action)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("as", &principal)
        coder.text("dataset", &dataset)
        coder.optional("key", &key)
        coder.text("action", &action)
    }
}

/// The answer of `access.explain`. It tells of rights, never of values.
package struct AccessExplanation: AdminObject {
    package var dataset = ""
    package var policyIndex: Int64 = 0
    package var actions: [String] = []
    /// `visible`, `hidden` or `absent`; nil if the request names no key.
    package var record: String?
    package var fields: [Field] = []
    /// Agreements that grant nothing now, and why.
    package var notInForce: [String] = []
    package var warnings: [String] = []
    /// The request's action.
    package var action: String?
    /// For the action `write`: whether records may be put and deleted.
    package var allowsWholeRecords: Bool?

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("dataset", &dataset)
        coder.required("policyIndex", &policyIndex)
        coder.required("actions", &actions)
        coder.required("record", &record)
        coder.required("fields", &fields)
        coder.required("notInForce", &notInForce)
        coder.required("warnings", &warnings)
        coder.optional("action", &action)
        coder.optional("wholeRecords", &allowsWholeRecords)
    }

    /// The access to one field, and its reason.
    package struct Field: AdminObject {
        package var name = ""
        package var sensitivity = ""
        package var access = ""
        package var because = ""

        package init() {}
        package init(name: String, sensitivity: String, access: String, because: String) {
            (self.name, self.sensitivity, self.access, self.because) = (name, sensitivity, access, because)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("field", &name)
            coder.required("sensitivity", &sensitivity)
            coder.required("access", &access)
            coder.required("because", &because)
        }
    }
}

/// The request of `token.check`.
package struct TokenCheckRequest: AdminRequestBody {
    package var token = ""
    /// The issuer's code.
    package var issuer = ""
    /// The gateway, as `agency/system`; nil stands for one that the issuer lists.
    package var gateway: String?

    package init() {}
    package init(token: String, issuer: String, gateway: String? = nil) {
        (self.token, self.issuer, self.gateway) = (token, issuer, gateway)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("token", &token)
        coder.text("issuer", &issuer)
        coder.text("gateway", &gateway)
    }
}

/// The answer of `token.check`.
package struct TokenCheckAnswer: AdminObject {
    package var issuer = ""
    /// When it was checked, as RFC 3339.
    package var time = ""
    /// Whom the token stands for, if that is known.
    package var principal: String?
    package var rules: [Finding] = []

    package init() {}
    package init(issuer: String, time: String, principal: String?, rules: [Finding]) {
        (self.issuer, self.time, self.principal, self.rules) = (issuer, time, principal, rules)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("issuer", &issuer)
        coder.required("time", &time)
        coder.required("principal", &principal)
        coder.required("rules", &rules)
    }

    /// What one rule makes of the token.
    package struct Finding: AdminObject {
        package var rule: Int64 = 0
        package var name = ""
        /// `passed`, `refused` or `notChecked`.
        package var outcome = ""
        package var finding = ""
        package var remedy: String?

        package init() {}
        package init(rule: Int64, name: String, outcome: String, finding: String, remedy: String?) {
            (self.rule, self.name, self.outcome, self.finding, self.remedy) = (rule, name, outcome, finding, remedy)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("rule", &rule)
            coder.required("name", &name)
            coder.required("outcome", &outcome)
            coder.required("finding", &finding)
            coder.required("remedy", &remedy)
        }
    }
}
