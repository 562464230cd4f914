/// Two datasets with personal data and the three systems that read them. Record `n` follows from its number, so a
/// check knows which agreements show it.
enum PersonalRegisters {
    /// A dataset whose keys are public, and in which a field names the person.
    static let households = "ho-kinh-doanh"
    /// A dataset whose keys are the persons' numbers.
    static let citizens = "cong-dan"
    static let datasets = [households, citizens]
    /// The number of records: more than one batch of a scan.
    static let records = 600
    static let personalFields = ["holder", "personal_id", "health"]

    /// The systems of `Register.agency`, which owns the datasets, and of `PartnerRight.agency`.
    static let owner = Register.system
    static let callers = [owner, "thue", "xa"]
    /// The system of `kho-http`.
    static let gateway = "http"
    /// How long its callers' tokens last: longer than any run.
    static let tokenSeconds = 30 * 86_400

    private struct Agreement {
        let code: String
        let caller: String
        let fields: [String]
        /// The commune of the row condition; nil for all records.
        let commune: String?
    }

    /// Each agreement is made for both datasets.
    private static let agreements = [
        Agreement(code: "thue", caller: "thue", fields: ["name", "commune", "holder"], commune: nil),
        Agreement(code: "thue-kin", caller: "thue", fields: ["health"], commune: "c0"),
        Agreement(code: "xa", caller: "xa", fields: ["name", "commune", "holder", "personal_id"], commune: "c1"),
    ]

    static func agency(of caller: String) -> String { caller == owner ? Register.agency : PartnerRight.agency }
    static func principal(_ caller: String) -> String { "consumer/\(agency(of: caller))/\(caller)" }

    static func person(_ number: Int) -> String { "02400000\(1_000 + number)" }
    static func key(_ number: Int, in dataset: String) -> String {
        dataset == citizens ? person(number) : "h\(1_000 + number)"
    }
    static func number(ofKey key: String) -> Int { (Int(key.suffix(4)) ?? 0) - 1_000 }
    private static func commune(_ number: Int) -> String { "c\(number % 3)" }

    /// What `right` must say of a record in which the caller was shown these personal fields.
    static func rights(of caller: String, to key: String, in dataset: String, fields: Set<String>) -> Set<String> {
        guard caller != owner else { return ["owner"] }
        let commune = commune(number(ofKey: key))
        let showing = agreements.filter {
            $0.caller == caller && ($0.commune ?? commune) == commune
                && (dataset == citizens || !fields.isDisjoint(with: $0.fields))
        }
        return Set(showing.map { "\($0.code)-\(dataset)" })
    }

    static func csv(_ dataset: String) -> String {
        (0..<records).reduce(into: "key,name,commune,holder,personal_id,health\n") { text, n in
            text += "\(key(n, in: dataset)),name \(n),\(commune(n)),holder \(n % 2),\(person(n)),health \(n)\n"
        }
    }

    /// What is added to the catalogue of `Register`, as YAML.
    ///
    /// - Parameter issuerKey: the public key that signs the tokens for `kho-http`, as PEM.
    static func catalogue(issuerKey: String) -> String {
        var objects = callers.map {
            "{kind: principal, agency: \(agency(of: $0)), code: \($0), role: consumer, identities: {bus: \($0)}}"
        }
        objects.append("{kind: principal, agency: \(Register.agency), code: \(gateway), role: gateway}")
        objects.append(
            """
            {kind: issuer, code: bus, issuer: bus, gateways: [\(Register.agency)/\(gateway)], consumer: sub,
             maxLifetime: \(tokenSeconds),
             require: {aud: kho}, keys: [{until: 2099-12-31, pem: "\(issuerKey.replacing("\n", with: "\\n"))"}]}
            """)
        for dataset in datasets {
            let person = dataset == citizens ? "keySensitivity: personal, person: key" : "person: personal_id"
            objects.append(
                """
                {kind: dataset, code: \(dataset), name: \(dataset), owner: \(Register.agency), class: sharedOnRequest,
                 \(person), fields: [
                  {name: name, kind: string, sensitivity: public},
                  {name: commune, kind: string, sensitivity: internal},
                  {name: holder, kind: string, sensitivity: personal},
                  {name: personal_id, kind: string, sensitivity: personal},
                  {name: health, kind: string, sensitivity: sensitive}]}
                """)
            objects += agreements.map { agreement in
                let condition = agreement.commune.map { ", where: \"commune = '\($0)'\"" } ?? ""
                return """
                    {kind: agreement, code: \(agreement.code)-\(dataset), dataset: \(dataset), purpose: test,
                     consumer: \(PartnerRight.agency)/\(agreement.caller), actions: [get, scan],
                     fields: [\(agreement.fields.joined(separator: ", "))]\(condition)}
                    """
            }
        }
        return objects.joined(separator: "\n---\n") + "\n"
    }
}
