import Core
import Localization
import Records

/// The open catalogue as portals harvest it: DCAT-AP 3, the profile of the W3C's Data Catalog Vocabulary that CKAN
/// reads.
struct DCAT {
    /// The pages' URL, without a slash at the end.
    let url: String
    let site: Site

    /// Every statement about the catalogue, its publishers, datasets and downloads.
    func triples(of catalogue: OpenCatalogue) -> [Triple] {
        var out: [Triple] = []
        let home = url + "/"
        func say(_ subject: String, _ predicate: String, _ object: Triple.Object) {
            out.append(Triple(subject: subject, predicate: predicate, object: object))
        }
        say(home, "rdf:type", .term("dcat:Catalog"))
        for language in Language.allCases {
            say(home, "dct:title", .text(site.name(in: language), language))
            say(home, "dct:description", .text(site.description(in: language), language))
        }
        say(home, "dct:publisher", .resource(url + "/#publisher"))
        say(home, "foaf:homepage", .resource(home))
        for language in ["VIE", "ENG"] {
            say(
                home, "dct:language", .resource("http://publications.europa.eu/resource/authority/language/" + language)
            )
        }
        if let changed = catalogue.datasets.compactMap(\.renewedAt).max() {
            say(home, "dct:modified", .literal(TimestampText.write(changed), type: "xsd:dateTime"))
        }
        for dataset in catalogue.datasets { say(home, "dcat:dataset", .resource(address(dataset))) }

        say(url + "/#publisher", "rdf:type", .term("foaf:Agent"))
        say(url + "/#publisher", "foaf:name", .text(site.publisher, .vietnamese))
        var publishers: Set<String> = []
        for dataset in catalogue.datasets where publishers.insert(dataset.publisher.code).inserted {
            let address = url + "/agencies/" + dataset.publisher.code
            say(address, "rdf:type", .term("foaf:Agent"))
            say(address, "foaf:name", .text(dataset.publisher.name, .vietnamese))
        }
        for dataset in catalogue.datasets { out += triples(of: dataset) }
        // CKAN shows the label of a file's type if it is said here.
        for format in Download.allCases {
            say(Self.fileTypes + format.fileType, "rdf:type", .term("dct:IMT"))
            say(Self.fileTypes + format.fileType, "rdfs:label", .text(format.fileType, nil))
        }
        return out + Self.classes(ofObjectsIn: out)
    }

    /// The classes that DCAT-AP's shapes demand of the values of properties. Validators infer none.
    private static let ranges = [
        "foaf:homepage": "foaf:Document", "dcat:landingPage": "foaf:Document", "dcat:contactPoint": "vcard:Kind",
        "dct:language": "dct:LinguisticSystem", "dct:accrualPeriodicity": "dct:Frequency",
        "dct:license": "dct:LicenseDocument", "dct:format": "dct:MediaTypeOrExtent", "dcat:mediaType": "dct:MediaType",
        "dcat:accessURL": "rdfs:Resource", "dcat:downloadURL": "rdfs:Resource",
    ]

    /// States each of these classes once. They come after a thing's own class, since CKAN reads only the first.
    private static func classes(ofObjectsIn triples: [Triple]) -> [Triple] {
        var said: Set<[String]> = []
        return triples.compactMap { triple in
            guard case let .resource(name) = triple.object, let range = ranges[triple.predicate],
                said.insert([name, range]).inserted
            else { return nil }
            return Triple(subject: name, predicate: "rdf:type", object: .term(range))
        }
    }

    private func address(_ dataset: PublishedDataset) -> String { url + "/datasets/" + dataset.code }

    private func triples(of dataset: PublishedDataset) -> [Triple] {
        var out: [Triple] = []
        let address = address(dataset)
        func say(_ subject: String, _ predicate: String, _ object: Triple.Object?) {
            if let object { out.append(Triple(subject: subject, predicate: predicate, object: object)) }
        }
        say(address, "rdf:type", .term("dcat:Dataset"))
        say(address, "dct:identifier", .text(dataset.code, nil))
        say(address, "dct:title", .text(dataset.name, .vietnamese))
        say(address, "dct:title", dataset.about.nameEnglish.map { .text($0, .english) })
        // A dataset must have a description; its name is one.
        say(address, "dct:description", .text(dataset.about.description ?? dataset.name, .vietnamese))
        say(address, "dct:description", dataset.about.descriptionEnglish.map { .text($0, .english) })
        say(address, "dct:publisher", .resource(url + "/agencies/" + dataset.publisher.code))
        for keyword in dataset.about.keywords { say(address, "dcat:keyword", .text(keyword, .vietnamese)) }
        say(address, "dcat:landingPage", .resource(address))
        let changed: Triple.Object? =
            dataset.figures?.changedAt.map { .literal(TimestampText.write($0), type: "xsd:dateTime") }
            ?? dataset.confirmedOn.map { .literal(CalendarDate(day: $0.rawValue).text, type: "xsd:date") }
        say(address, "dct:modified", changed)
        say(address, "dct:accrualPeriodicity", dataset.about.frequency.map { .resource(Self.term($0)) })
        if let contact = dataset.about.contact {
            say(address, "dcat:contactPoint", .resource(address + "#contact"))
            say(address + "#contact", "rdf:type", .term("vcard:Organization"))
            say(address + "#contact", "vcard:fn", .text(dataset.publisher.name, .vietnamese))
            say(address + "#contact", "vcard:hasEmail", .resource("mailto:" + contact))
        }
        for format in Download.allCases {
            // A portal identifies a download by its address.
            let file = "\(address)#\(format.rawValue)"
            say(address, "dcat:distribution", .resource(file))
            say(file, "rdf:type", .term("dcat:Distribution"))
            say(file, "dct:title", .text("\(dataset.name) (\(format.title))", .vietnamese))
            say(file, "dct:title", dataset.about.nameEnglish.map { .text("\($0) (\(format.title))", .english) })
            say(file, "dcat:accessURL", .resource(url + format.path(of: dataset.code)))
            say(file, "dcat:downloadURL", .resource(url + format.path(of: dataset.code)))
            say(file, "dct:license", dataset.about.licence.map { .resource($0) })
            say(file, "dct:format", .resource(Self.fileTypes + format.fileType))
            say(file, "dcat:mediaType", .resource(Self.mediaTypes + format.mediaType))
            say(file, "dct:modified", changed)
        }
        return out
    }

    private static let fileTypes = "http://publications.europa.eu/resource/authority/file-type/"
    private static let mediaTypes = "https://www.iana.org/assignments/media-types/"

    /// The term of the EU's list of frequencies.
    private static func term(_ frequency: AboutDataset.Frequency) -> String {
        let name =
            switch frequency {
            case .continuous: "CONT"
            case .daily: "DAILY"
            case .weekly: "WEEKLY"
            case .monthly: "MONTHLY"
            case .quarterly: "QUARTERLY"
            case .semiannual: "ANNUAL_2"
            case .annual: "ANNUAL"
            case .irregular: "IRREG"
            case .never: "NEVER"
            }
        return "http://publications.europa.eu/resource/authority/frequency/" + name
    }
}

/// The files in which a whole dataset can be had.
package enum Download: String, Sendable, CaseIterable {
    // The first is what most people want.
    case xlsx, csv, ndjson

    package var title: String {
        switch self {
        case .xlsx: "Excel"
        case .csv: "CSV"
        case .ndjson: "JSON"
        }
    }

    package var mediaType: String {
        switch self {
        case .xlsx: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
        case .csv: "text/csv"
        case .ndjson: "application/x-ndjson"
        }
    }

    /// The format's name in the EU's list of file types.
    fileprivate var fileType: String {
        switch self {
        case .xlsx: "XLSX"
        case .csv: "CSV"
        case .ndjson: "JSON"
        }
    }

    package func path(of dataset: String) -> String { "/v1/datasets/\(dataset)/records.\(rawValue)" }
}
