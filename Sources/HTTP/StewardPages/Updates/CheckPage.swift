import HTTPGateway
import Imports
import Inference
import KhoClient
import Records
import Reports

/// Says what a file or a form would change, above the button that does it.
struct CheckPage {
    private let pages: UpdatePages
    private let check: UpdateCheck
    private let sent: Submission
    /// What she has ticked so far.
    private let data: FormData
    private let plan: ImportPlan
    private let list: ChangeList

    init(_ pages: UpdatePages, _ check: UpdateCheck, of sent: Submission, _ data: FormData) {
        self.pages = pages
        self.check = check
        self.sent = sent
        self.data = data
        plan = check.plan
        list = ChangeList(pages, check)
    }

    private var words: Words { pages.words }
    private var rejected: Int { check.outcome.progress.rejected }
    private var hasChanges: Bool { plan.count(.new, .changed, .removed, .conflict, .gone) + check.deletions > 0 }

    func response(_ fault: Fault?) -> WebResponse {
        let faults = [fault].compactMap { $0 }
        var parts: [HTML] = [Controls.hidden("check", check.id)] + check.answers.map { Controls.hidden("answer", $0) }
        let effect =
            hasChanges
            ? words.say("The changes below are not saved until you confirm them.")
            : words.say("This would change nothing.")
        parts.append("<p class=\"effect\">\(effect)</p>")
        parts +=
            sent.isFile
            ? ofFile(faults) : RejectList(pages, check.outcome).sentences + [list.conflicts(data), list.single]
        // Enter in a field presses the first button, which must not be one that reads the file another way.
        let enter: HTML =
            check.deletions + plan.count(.conflict, .gone) > 0 && sent.isFile
            ? "<button name=\"step\" value=\"commit\" hidden></button>" : ""
        let other =
            sent.isFile ? pages.anotherFile : pages.way(to: "records", sent.back, sent.purpose, words.say("Cancel"))
        let back: HTML = sent.typed(for: pages.dataset)?.wayBack(words) ?? ""
        return pages.page(
            words.say("Check before you confirm"), status: fault == nil ? .ok : .unprocessableEntity, faults: faults,
            isForm: true, "\(enter)\(parts)<div class=\"buttons\">\(button)\(back)\(other)</div>")
    }

    private var button: HTML {
        guard check.outcome.progress.read > rejected else { return "" }
        guard hasChanges else { return Controls.button(words.say("Finish"), step: "commit") }
        if plan.count(.removed) > 0 {
            return Controls.button(words.say("Delete the record"), step: "commit", style: "danger")
        }
        guard check.deletions == 0 else {
            return Controls.button(words.say("Write and delete the records"), step: "commit", style: "danger")
        }
        let label = sent.isFile ? words.say("Write the records") : words.say("Write the record")
        return Controls.button(label, step: "commit", style: "primary")
    }

    private func ofFile(_ faults: [Fault]) -> [HTML] {
        var parts = [origin.map(Markup.warning) ?? "", facts]
        if check.knowsEditedCells {
            parts.append("<p>\(words.say("Only the cells that you have edited since your download are written."))</p>")
        }
        if sent.removesOthers, rejected > 0 { parts.append(Markup.warning(words.noDeletions)) }
        parts.append(RejectList(pages, check.outcome).html)
        guard check.outcome.progress.read > rejected else {
            return parts + [Markup.warning(words.say("The file has no row that can be written."))]
        }
        parts += [list.conflicts(data), list.new, list.changed, list.spared, hasChanges ? list.link : "", reading]
        return parts + [deletions(faults)]
    }

    private var facts: HTML {
        func some(_ count: Int) -> String? { count > 0 ? pages.number(count) : nil }
        return Markup.facts([
            (words.say("Records at present"), check.dataset.summary?.figures.map { words.number($0.records) }),
            (words.say("Rows in the file"), pages.number(check.outcome.progress.read)),
            (words.say("New"), pages.number(plan.count(.new))),
            (words.say("Changed"), pages.number(plan.count(.changed))),
            (words.say("Unchanged"), pages.number(plan.unchanged)),
            (words.say("For you to decide"), some(plan.count(.conflict, .gone))),
            (words.say("Rejected"), pages.number(rejected)),
            (words.say("To be deleted"), pages.number(check.deletions)),
            (
                words.say("Not in the file, so unchanged"),
                check.kept.isEmpty ? nil : check.kept.map(\.label).joined(separator: ", ")
            ),
        ])
    }

    private var origin: String? {
        switch check.origin {
        case nil: return nil
        case .otherDataset(let name)?:
            return words.say("This workbook was downloaded from another list, “\(name)”. Is it the right file?")
        case .foreign?:
            return words.say(
                """
                This workbook was downloaded with other rights than you have now, or from an older release, so you \
                decide on each row that differs.
                """)
        case .unversioned(let time)?:
            let then = words.time(time)
            let last = check.dataset.summary?.figures?.changedAt
            if let changed = last ?? plan.changedAt, changed >= time {
                let later = words.time(changed)
                return words.say(
                    """
                    This workbook was downloaded on \(then), and records were changed on \(later). Unless all changes \
                    since are your own, it would undo a colleague's work: download it again, and correct the new one.
                    """)
            }
            guard last == nil, plan.count(.new) > 0 || plan.changedAt == nil && hasChanges else { return nil }
            return words.say(
                """
                This workbook was downloaded on \(then), and has no column of versions. Check that each change below \
                is yours: it could undo a colleague's correction or deletion.
                """)
        }
    }

    private var reading: HTML {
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

    private func deletions(_ faults: [Fault]) -> HTML {
        guard let mirror = check.mirror, check.deletions > 0 else { return "" }
        let (count, all) = (pages.number(check.deletions), pages.number(mirror.records))
        let keys = list.keys(mirror.surplus.prefix(ImportPlan.keysMax).map(\.text), of: check.deletions)
        let input = Controls(data: FormData(), faults: faults, words: words)
            .line("deletions", words.say("To confirm, type how many records will be deleted"), isBrief: true)
        let isPart = check.answers.contains { $0.hasPrefix("sheet=") || $0.hasPrefix("header=") }
        let unread = words.say("You chose a part of the file. Records that stand elsewhere in it are deleted too.")
        return """
            \(isPart ? Markup.warning(unread) : "")<div class="notice"><p><b>\(words.say("The file lacks \(count) of \(all) records. These will be deleted:"))</b></p>
            \(keys)</div>\(input)
            """
    }
}

extension Words {
    var noDeletions: String { say("No record is deleted as long as any row is rejected.") }
}
