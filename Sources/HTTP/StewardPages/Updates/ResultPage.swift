import HTTPGateway
import Imports
import KhoClient
import Reports

/// Says what an update has done, and where that differs from its check page.
struct ResultPage {
    private let pages: UpdatePages
    private let result: UpdateResult

    init(_ pages: UpdatePages, _ result: UpdateResult) {
        self.pages = pages
        self.result = result
    }

    private var words: Words { pages.words }
    private var progress: ImportProgress { result.outcome.progress }

    var response: WebResponse {
        let rejects = RejectList(pages, result.outcome)
        // The counts of a load that goes on by itself are not known yet.
        let isOpen = result.problem != nil && (progress.effect == .committed || progress.effect == .unknown)
        var parts =
            result.isFile ? warnings.map(Markup.warning) + (isOpen ? [] : [facts]) + [rejects.html] : rejects.sentences
        if let problem = result.problem {
            let look = words.say("Open the record again later, to see whether it has changed.")
            parts.insert(Markup.warning("\(words.cause(problem)) \(result.isFile ? advice : look)"), at: 0)
        }
        if result.isFile, progress.written > 0, pages.dataset.actions.contains(.scan) {
            let advice = words.say(
                """
                For further edits, download the list again. The old workbook cannot take an edit back, and its new \
                rows have no versions.
                """)
            let download = Markup.button(words.say("Download for Excel"), link: pages.link("records.xlsx"))
            parts.append("<p>\(advice)</p>\n<p>\(download)</p>")
        }
        if let undo { parts.append("<h2>\(words.say("If this was a mistake"))</h2>\n<p>\(undo)</p>") }
        let label = result.isFile ? words.say("Open the records") : words.say("Back to the records")
        let open = pages.way(to: "records", result.back, result.purpose, label)
        let other: HTML =
            result.isFile ? pages.anotherFile : result.unfinished?.typed(for: pages.dataset)?.wayBack(words) ?? ""
        return pages.page(title, isForm: true, "\(parts)<div class=\"buttons\">\(open)\(other)</div>")
    }

    /// Nil if nothing was written.
    private var undo: String? {
        if let load = progress.load?.rawValue.description, progress.effect != .none {
            return words.say(
                """
                The data centre can undo this update. Note what it needs, since this page is kept for 30 minutes: \
                dataset \(pages.dataset.code), load \(load).
                """)
        }
        guard let first = progress.firstIndex else { return nil }
        let last = result.problem == nil ? String(progress.index) : "…"
        return words.say(
            """
            The data centre can undo this update. Note what it needs, since this page is kept for 30 minutes: \
            dataset \(pages.dataset.code), log indexes \(first) to \(last).
            """)
    }

    /// What a stopped update has done.
    private var advice: String {
        switch progress.effect {
        case .none: words.say("Nothing was written. Send the same file again later.")
        case .committed: words.say("The file was accepted, and will be written without you. Check the records later.")
        case .unknown:
            words.say("All of it is written, or nothing. Send the same file again later: that doubles nothing.")
        case .batches:
            words.say(
                """
                Only a part of it may be done, and more than is counted below. Send the same file again later: that \
                completes the update, and doubles nothing.
                """)
        }
    }

    private var title: String {
        guard result.problem == nil else { return words.say("The update has stopped") }
        guard progress.written + result.outcome.removed > 0 else { return words.say("No row was written") }
        guard result.isFile else {
            guard result.leftOut == 0 else { return words.say("The record is written in part") }
            return result.outcome.removed > 0 ? words.say("The record is deleted") : words.say("The record is written")
        }
        return progress.rejected > 0
            ? words.say("The records are updated in part") : words.say("The records are updated")
    }

    private var warnings: [String] {
        var all: [String] = []
        if result.refused > 0 {
            let count = pages.number(result.refused)
            all.append(
                words.say("Rows that passed the check, and were rejected afterwards: \(count). They are listed first."))
        }
        guard result.problem == nil else { return all }
        if progress.rejected > 0 {
            all.append(
                words.say("The rejected rows have changed nothing. Correct them in your file, and send it again."))
            if result.omitsDeletions { all.append(words.noDeletions) }
        }
        if !result.outcome.spared.isEmpty {
            let keys = result.outcome.spared.prefix(ImportPlan.keysMax).joined(separator: ", ")
            all.append(words.say("Some records were not deleted, since they changed after the check.") + " " + keys)
        }
        return all
    }

    private var facts: HTML {
        Markup.facts([
            (words.say("Written"), pages.number(progress.written)),
            (words.say("Unchanged"), pages.number(progress.unchanged)),
            (words.say("Not ticked, so not written"), result.leftOut > 0 ? pages.number(result.leftOut) : nil),
            (words.say("Rejected"), pages.number(progress.rejected)),
            (words.say("Deleted"), pages.number(result.outcome.removed)),
        ])
    }
}
