/// The certificates with which a principal has connected to a node since the node's start.
///
/// Times are RFC 3339 in UTC.
package struct ClientCertificate: AdminObject {
    package var role = ""
    /// The principal, as `agency/system`.
    package var principal = ""
    /// When the newest certificate expires.
    package var end = ""
    /// When the newest certificate begins.
    package var start: String?
    /// When the principal connected last.
    package var lastSeen: String?
    /// The fingerprint of the authority that issued the certificate of that connection; nil if the node trusts it no
    /// longer.
    package var lastIssuedBy: String?
    /// The principal is unknown or deactivated, or its newest certificate is revoked.
    package var isLockedOut = false

    package init() {}
    package init(role: String, principal: String, end: String) {
        (self.role, self.principal, self.end) = (role, principal, end)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("role", &role)
        coder.required("principal", &principal)
        coder.required("end", &end)
        coder.optional("start", &start)
        coder.optional("lastSeen", &lastSeen)
        coder.optional("lastIssuedBy", &lastIssuedBy)
        coder.flag("lockedOut", &isLockedOut)
    }
}
