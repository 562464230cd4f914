import Core
import NIOHTTP1

/// A URL below `/v1` that stands for methods of stewardship.
package enum StewardRoute: Equatable, Sendable {
    case catalogue
    /// Lists agreements, and takes a proposal.
    case agreements
    case agreement(String)
    /// A verb on the agreement of this code.
    case agreementVerb(String, StewardVerb)
    case datasetVerb(String, StewardVerb)
    case due
    case usage
    case agency
    case preview

    /// Parses the parts of the path after `v1`; nil for an unknown URL.
    init?(_ parts: [String]) {
        guard !parts.contains("") else { return nil }
        switch (parts.first ?? "", parts.count) {
        case ("catalogue", 1): self = .catalogue
        case ("due", 1): self = .due
        case ("usage", 1): self = .usage
        case ("agency", 1): self = .agency
        case ("preview", 1): self = .preview
        case ("agreements", 1): self = .agreements
        case ("agreements", 2): self = .agreement(parts[1])
        case ("agreements", 3):
            guard let verb = StewardVerb(.agreement, word: parts[2]), verb.takesCode else { return nil }
            self = .agreementVerb(parts[1], verb)
        case ("datasets", 3):
            guard let verb = StewardVerb(.dataset, word: parts[2]) else { return nil }
            self = .datasetVerb(parts[1], verb)
        default: return nil
        }
    }

    var methods: [HTTPMethod] {
        switch self {
        case .catalogue, .agreement, .due, .usage, .agency: [.GET]
        case .agreements: [.GET, .POST]
        case .agreementVerb, .datasetVerb, .preview: [.POST]
        }
    }

    /// The dataset's code, if the URL names one.
    var dataset: String { if case .datasetVerb(let code, _) = self { code } else { "" } }
}
