extension NodeStatus {
    /// A node's disclosure log.
    package struct Disclosures: AdminObject {
        package var folder = ""
        /// Why lines cannot be written, and what to do.
        package var trouble: String?
        /// Whether files are missing, or were found changed in the last 24 hours.
        package var wasBroken = false
        /// How many marked files are absent or cut short, and the name of the first; nil if none is.
        package var missingFiles: Int64?
        package var firstMissingFile: String?
        /// The free and total bytes of the folder's disk; nil if the system does not tell.
        package var diskFreeBytes: Int64?
        package var diskBytes: Int64?
        /// For how long lines have had no mark in the cluster; nil if all have one.
        package var unmarkedSeconds: Int64?

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("folder", &folder)
            coder.required("trouble", &trouble)
            coder.required("broken", &wasBroken)
            coder.required("diskFreeBytes", &diskFreeBytes)
            coder.required("diskBytes", &diskBytes)
            coder.required("unmarkedSeconds", &unmarkedSeconds)
            coder.optional("missingFiles", &missingFiles)
            coder.optional("firstMissingFile", &firstMissingFile)
        }
    }
}
