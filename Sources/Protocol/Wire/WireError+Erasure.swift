extension WireError {
    /// The answer to anybody but the owner, whether or not the dataset exists.
    package static var onlyOwnerErases: WireError {
        WireError(.denied, detail: "only a system of the dataset's owner may erase; nothing was deleted")
    }
}
