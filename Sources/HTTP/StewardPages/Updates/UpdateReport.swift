import HTTPGateway
import Imports
import Inference
import Records
import Reports

/// The pages of an update that report: what a file would do, and what it has done.
struct UpdateReport {
    private static let shownDeletions: Int = 20

    private let pages: UpdatePages

    init(_ pages: UpdatePages) { self.pages = pages }

    private var words: Words { pages.words }
    private func number(_ count: Int) -> String { words.number(UInt64(clamping: count)) }

    // MARK: Before

    func check(_ check: FileCheck, of file: SentFile, _ fault: Fault?) -> WebResponse {
        let progress = check.dryRun.progress
        let figures = check.dataset.summary?.figures
        let faults = [fault].compactMap { $0 }
        var parts: [HTML] = [
            "<p class=\"effect\">\(words.say("Nothing has been changed yet."))</p>",
            laterChange(check),
            Markup.facts([
                (words.say("Records at present"), figures.map { words.number($0.records) }),
                (words.say("Last change"), figures?.changedAt.map(words.time)),
                (words.say("Rows in the file"), number(progress.read)),
                (words.say("To be written"), number(check.goodRows)),
                (words.say("Rejected"), number(progress.rejected)),
                (words.say("To be deleted"), number(check.deletions)),
                (
                    words.say("Not in the file, so unchanged"),
                    check.kept.isEmpty ? nil : check.kept.map(\.label).joined(separator: ", ")
                ),
            ]),
            Controls.hidden("check", check.id),
        ]
        parts += check.answers.map { Controls.hidden("answer", $0) }
        if file.removesOthers, progress.rejected > 0 { parts.append(noDeletions) }
        parts += [RejectList(pages, check.dryRun).html, sample(check)]
        var button: HTML = ""
        if check.goodRows > 0 {
            let label = check.deletions > 0 ? words.say("Write and delete the records") : words.say("Write the records")
            button = Controls.button(label, step: "commit", style: check.deletions > 0 ? "danger" : "primary")
            let rest = words.say(
                """
                A row replaces the record with the same \(pages.dataset.key.title), and an empty cell clears its \
                value. Codes and unique values are checked in the next step, which may reject further rows.
                """)
            parts += [reading(check), "<p>\(rest)</p>", deletions(check, faults)]
        } else {
            parts.append(Markup.warning(words.say("The file has no row that can be written.")))
        }
        // Enter in a field presses the first button, which must not be one that reads the file another way.
        let enter: HTML = check.deletions > 0 ? "<button name=\"step\" value=\"commit\" hidden></button>" : ""
        return pages.page(
            words.say("Check before you confirm"), status: fault == nil ? .ok : .unprocessableEntity, faults: faults,
            isForm: true,
            "\(enter)\(parts)<div class=\"buttons\">\(button)\(pages.anotherFile)</div>")
    }

    private func laterChange(_ check: FileCheck) -> HTML {
        guard let (downloaded, changed) = check.laterChange else { return "" }
        let (then, later) = (words.time(downloaded), words.time(changed))
        return Markup.warning(
            words.say(
                """
                This workbook was downloaded on \(then), and records were changed on \(later). Unless all changes \
                since are your own, it would undo a colleague's work: download it again, and correct the new one.
                """))
    }

    private var noDeletions: HTML {
        Markup.warning(words.say("No record is deleted as long as any row is rejected."))
    }

    private func sample(_ check: FileCheck) -> HTML {
        guard let records = check.dryRun.summary?.sample, !records.isEmpty else { return "" }
        let fields = check.dataset.schema.fields.filter { !check.kept.contains($0) }
        let rows = records.map { record -> [HTML] in
            let values = fields.map { field in
                Readable.value(record.values.first { $0.0 == field.id }?.1, in: words.language)
            }
            return ([String(decoding: record.key, as: UTF8.self)] + values).map { "\(isolated: $0)" }
        }
        let heading = words.say("The first records, as they would be stored")
        return
            "<h2>\(heading)</h2>\n\(Markup.table("sample", label: heading, [pages.dataset.key.title] + fields.map(\.label), rows))"
    }

    private func reading(_ check: FileCheck) -> HTML {
        let question = FileQuestion(words: words)
        var items: [HTML] = check.answers.map { "<p>\(isolated: question.label(of: $0))</p>" }
        for assumption in check.assumptions {
            let others: [HTML] = FileAnswers.offered(by: assumption).map {
                "<br><button class=\"secondary\" name=\"answer\" value=\"\($0)\">\(words.say("Instead:")) \(question.label(of: $0))</button>"
            }
            items.append("<p>\(isolated: question.sentence(assumption).capitalisedFirst)\(others)</p>")
        }
        if items.isEmpty { items = ["<p>\(words.say("Exactly as it is written."))</p>"] }
        return "<h2>\(words.say("How the file was read"))</h2>\n\(items)"
    }

    private func deletions(_ check: FileCheck, _ faults: [Fault]) -> HTML {
        guard let mirror = check.mirror, check.deletions > 0 else { return "" }
        let (count, all) = (number(check.deletions), number(mirror.records))
        let keys =
            mirror.surplus.prefix(Self.shownDeletions).map(\.text)
            + (check.deletions > Self.shownDeletions ? ["…"] : [])
        let input = Controls(data: FormData(), faults: faults, words: words)
            .line("deletions", words.say("To confirm, type how many records will be deleted"), isBrief: true)
        let isPart = check.answers.contains { $0.hasPrefix("sheet=") || $0.hasPrefix("header=") }
        let unread = words.say("You chose a part of the file. Records that stand elsewhere in it are deleted too.")
        return """
            \(isPart ? Markup.warning(unread) : "")<div class="notice"><p><b>\(words.say("The file lacks \(count) of \(all) records. These will be deleted:"))</b></p>
            <p>\(isolated: keys.joined(separator: ", "))</p></div>\(input)
            """
    }

    // MARK: Afterwards

    func result(_ result: UpdateResult) -> WebResponse {
        let progress = result.outcome?.progress ?? ImportProgress()
        let removed = result.outcome?.removed ?? 0
        var title = words.say("The records are updated")
        var parts: [HTML] = []
        if let problem = result.problem {
            title = words.say("The update has stopped")
            let advice = words.say(
                """
                Only a part of it may be done, and more than is counted below. Send the same file again later: that \
                completes the update, and doubles nothing.
                """)
            parts.append(Markup.warning("\(words.cause(problem)) \(advice)"))
        } else if progress.rejected > 0 {
            title =
                progress.written > 0 ? words.say("The records are updated in part") : words.say("No row was written")
            parts.append(
                Markup.warning(
                    words.say("The rejected rows have changed nothing. Correct them in your file, and send it again.")))
            if result.removesOthers { parts.append(noDeletions) }
        } else if removed < result.plannedDeletions {
            parts.append(
                Markup.warning(words.say("Some records were not deleted, since they changed after the check.")))
        }
        parts += [
            Markup.facts([
                (words.say("Written"), number(progress.written)),
                (words.say("Of these, unchanged"), progress.unchanged > 0 ? number(progress.unchanged) : nil),
                (words.say("Rejected"), number(progress.rejected)),
                (words.say("Deleted"), number(removed)),
            ]),
            RejectList(pages, result.outcome).html,
        ]
        if let first = progress.firstIndex {
            let last = result.problem == nil ? String(progress.index) : "…"
            let undo = words.say(
                """
                The data centre can undo this update. Note what it needs, since this page is kept for 30 minutes: \
                dataset \(pages.dataset.code), log indexes \(first) to \(last).
                """)
            parts.append("<h2>\(words.say("If this was a mistake"))</h2>\n<p>\(undo)</p>")
        }
        let open = Markup.button(words.say("Open the records"), link: pages.link("records"))
        return pages.page(title, "\(parts)<p class=\"buttons\">\(open)\(pages.anotherFile)</p>")
    }
}
