import KhoClient
import NIOHTTP1

/// A URL below `/v1` that stands for methods of stewardship.
package enum StewardRoute: Equatable, Sendable {
    case catalogue
    /// Lists them, and takes a proposal.
    case agreements
    case agreement(String)
    /// A verb on the agreement of this code.
    case agreementVerb(String, StewardMethod)
    case datasetVerb(String, StewardMethod)
    case due
    case usage

    /// From the parts of the path after `v1`; nil where there is nothing.
    init?(_ parts: [String]) {
        guard !parts.contains("") else { return nil }
        switch (parts.first ?? "", parts.count) {
        case ("catalogue", 1): self = .catalogue
        case ("due", 1): self = .due
        case ("usage", 1): self = .usage
        case ("agreements", 1): self = .agreements
        case ("agreements", 2): self = .agreement(parts[1])
        case ("agreements", 3):
            guard let method = StewardMethod(rawValue: "agreement." + parts[2]), method != .propose else { return nil }
            self = .agreementVerb(parts[1], method)
        case ("datasets", 3):
            guard let method = StewardMethod(rawValue: "dataset." + parts[2]) else { return nil }
            self = .datasetVerb(parts[1], method)
        default: return nil
        }
    }

    var methods: [HTTPMethod] {
        switch self {
        case .catalogue, .agreement, .due, .usage: [.GET]
        case .agreements: [.GET, .POST]
        case .agreementVerb, .datasetVerb: [.POST]
        }
    }

    /// The dataset's code, if the URL names one.
    var dataset: String { if case .datasetVerb(let code, _) = self { code } else { "" } }
}

extension StewardMethod {
    /// What the body of a POST may have. The code is in the URL.
    var bodyMembers: [String] {
        switch self {
        case .propose:
            [
                "dataset", "consumer", "consumerAgency", "actions", "fields", "where", "purpose", "from", "until",
                "recordsADay", "reference",
            ]
        case .approve: ["fields", "where", "until", "recordsADay", "reason"]
        case .pauseAgreement, .pauseDataset: ["from", "until", "reason", "urgent", "cancel"]
        case .withdraw, .refuse, .suspend, .revoke, .review, .confirm: ["reason"]
        case .catalogue, .agreements, .due, .usage, .annex, .sharing, .published: []
        }
    }
}
