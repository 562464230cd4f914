import Core
import Localization
import Reports

/// What the front page says of the whole catalogue. It comes from the descriptions, so the node gets no further query.
extension OpenDataPages {
    /// The numbers of datasets, publishers and records. A dataset with a private field has no figures, and adds none.
    func totals(_ catalogue: OpenCatalogue, in language: Language) -> HTML {
        let words = Words.of(language)
        guard !catalogue.datasets.isEmpty else { return "" }
        let counts = catalogue.datasets.compactMap { $0.figures?.records }
        let records = RecordCount(records: counts.reduce(0, +), isComplete: counts.count == catalogue.datasets.count)
        var totals = [
            (words.say("Open datasets"), words.number(UInt64(catalogue.datasets.count))),
            (words.say("Publishers"), words.number(UInt64(catalogue.publishers.count))),
        ]
        if records.isComplete || records.records > 0 { totals.append((words.say("Records"), words.count(records))) }
        return HTML.totals(totals)
    }

    /// The datasets that were changed or confirmed last, with their days.
    func renewals(_ catalogue: OpenCatalogue, in language: Language) -> HTML {
        var newest: [(time: Int64, dataset: PublishedDataset)] = []
        for dataset in catalogue.datasets {
            guard let time = dataset.renewedAt else { continue }
            newest.insert((time, dataset), at: newest.firstIndex { $0.time < time } ?? newest.count)
            if newest.count > Limits.webRenewedDatasets { newest.removeLast() }
        }
        guard !newest.isEmpty else { return "" }
        let items: [HTML] = newest.map { time, dataset in
            """
            <li><a href="\(address(of: dataset, in: language))">\(isolated: dataset.name(in: language))</a> \
            <small>\(isolated: dataset.publisher.name) · \(Readable.day(LocalDay(at: time), in: language))</small></li>

            """
        }
        return "<h2>\(Words.of(language).say("Recently renewed"))</h2>\n<ul class=\"renewed\">\(items)</ul>\n"
    }
}
