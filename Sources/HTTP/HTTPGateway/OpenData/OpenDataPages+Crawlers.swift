import AdminWire
import Core
import Localization
import Records
import Reports

/// What search engines read.
extension OpenDataPages {
    /// `robots.txt` (RFC 9309). Crawlers may read all records page by page, but no search, filter or order: their
    /// combinations have no end. Of two rules that match, the longer one holds.
    ///
    /// Crawlers read this file only at the root of a host. Its rules include the path of `url`, so they can be copied
    /// into the host's own file.
    var robots: String {
        let pages = Language.allCases.map(root).flatMap { root in
            [
                "Allow: \(root)/datasets/*/records?after=", "Disallow: \(root)/datasets/*/records?",
                "Disallow: \(root)/datasets/*/values/", "Disallow: \(root)/?",
            ]
        }
        let api = ["Disallow: \(base.text)/v1/*?", "Disallow: \(base.text)/v1/datasets/*/count"]
        return (["User-agent: *"] + pages + api + ["", "Sitemap: \(url)/sitemap.xml", ""]).joined(separator: "\n")
    }

    /// `sitemap.xml`: the pages of all reports, agencies and datasets in both languages. Records are found by links.
    func sitemap(_ catalogue: OpenCatalogue, _ publication: Publication = Publication()) -> String {
        var pages: [(path: String, changedAt: Int64?)] = [("/", nil)]
        if publication.hasCatalogue { pages.append(("/catalogue", nil)) }
        pages += publication.months.map { ("/statistics/\($0)", nil) }
        pages += catalogue.publishers.map { ("/agencies/\($0.code)", nil) }
        for page in ["", "/records", "/api"] {
            pages += catalogue.datasets.map { ("/datasets/\($0.code)\(page)", $0.figures?.changedAt) }
        }
        let entries: [HTML] = pages.flatMap { page in
            let changed: HTML = page.changedAt.map { "<lastmod>\(TimestampText.write($0))</lastmod>" } ?? ""
            return Language.allCases.map { language -> HTML in
                "<url><loc>\(url)\(language.path)\(page.path)</loc>\(changed)</url>\n"
            }
        }
        let document: HTML = """
            <?xml version="1.0" encoding="UTF-8"?>
            <urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">
            \(Array(entries.prefix(Limits.webSitemapAddresses)))</urlset>

            """
        return document.text
    }
}
