import Wire

extension StewardMethod {
    /// What `DENIED` means for a caller on the client port. A node does not say which of the causes it is.
    package var denial: String {
        switch self {
        case .catalogue, .published: "only a registered system may search the catalogue"
        case .annex, .sharing: "only an administrator may ask for this report"
        case .agreements, .due, .usage, .agency, .preview, .readers, .reads:
            "only a steward may ask this, and only about its own agency"
        case .codesUsed: "only a system that may replace the code list may ask this"
        case .erasure: WireError.onlyOwnerErases.detail
        case .undo: "only a system of the dataset's owner may undo its writes"
        case .change(.propose):
            "no such dataset is listed, or you are not a steward of the agency that is to get the access"
        case .change(.withdraw): "there is no such proposal, or you are not a steward of the agency that it is for"
        case .change(let verb) where verb.subject == .agreement:
            "there is no such agreement, or you are not a steward of the agency that owns its dataset"
        case .change: "there is no such dataset, or you are not a steward of the agency that owns it"
        }
    }
}
