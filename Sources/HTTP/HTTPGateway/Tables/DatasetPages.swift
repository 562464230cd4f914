import Localization
import Reports

/// The pages of one dataset in one language.
struct DatasetPages<Host: TableSite> {
    let site: Host
    let dataset: BrowsedDataset
    let language: Language

    var words: Words { Words.of(language) }
    var name: String { dataset.published.name(in: language) }
    /// The address of the dataset's own page.
    var address: String { site.address(of: dataset.published, in: language) }

    func page(
        _ title: String, at path: String, _ parameters: LinkParameters, isIndexed: Bool = false, isWide: Bool = false,
        _ content: HTML
    ) -> HTML {
        let page = TablePage(
            title: "\(title) – \(name)", path: path, query: parameters.query, isIndexed: isIndexed, isWide: isWide,
            content: content)
        return site.frame(page, of: dataset.published, in: language)
    }

    /// The chosen records as files.
    func downloads(_ choice: RecordChoice) -> HTML {
        let links: [HTML] = Download.allCases.map { format in
            let hint =
                switch format {
                case .xlsx: words.say("opens in Excel and LibreOffice")
                case .csv: words.say("for programs that process data")
                case .ndjson: words.say("a record a line")
                }
            let path = "\(site.api(of: dataset.published) ?? address)/records.\(format.rawValue)"
            // With `download`, a browser would not show the page that explains a daily limit.
            let attributes: HTML = site.isPublic ? " rel=\"nofollow\" download" : ""
            let file = site.link(path, choice.apiParameters, style: "button", attributes, "\(format.title)")
            return "<li>\(file) <span class=\"soft\">\(hint)</span></li>\n"
        }
        return "<ul class=\"downloads\">\(links)</ul>"
    }
}
