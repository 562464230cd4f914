import AdminWire
import Core
import HTTPGateway
import Localization
import Records
import Reports

/// An office's words for the terms of the catalogue. A term of a newer release is shown as it is.
extension Words {
    /// The title and path of a section.
    func crumb(_ section: Section) -> Crumb {
        let title: String =
            switch section {
            case .home: say("To do")
            case .catalogue: say("Find data")
            case .agreements: say("Agreements")
            case .datasets: say("Our datasets")
            case .usage: say("Usage")
            case .readers: say("Readers")
            }
        return Crumb(title: title, path: "/" + section.rawValue)
    }

    func action(_ name: String) -> String {
        switch name {
        case "get": say("look up")
        case "scan": say("list and download")
        case "count": say("count")
        case "match": say("ask yes or no")
        case "watch": say("follow changes")
        case "write": say("change")
        case "add": say("add records")
        case "probe": say("learn whether a unique value is taken")
        case "export": say("see the names of the fields")
        default: name
        }
    }

    func actions(_ names: [String]) -> String { names.map(action).joined(separator: ", ") }

    /// The first ten names, and how many others there are.
    func list(_ names: [String]) -> String {
        let first = names.prefix(10).joined(separator: ", ")
        let others = names.count - 10
        return others > 0 ? say("\(first) and \(others) more") : first
    }

    func sensitivity(_ name: String) -> String {
        switch Sensitivity(name: name) {
        case .public?: say("public")
        case .internal?: say("internal")
        case .personal?: say("personal")
        case .sensitive?: say("sensitive")
        case nil: name
        }
    }

    /// What the dataset's class gives without an agreement.
    func sharing(_ dataset: Dataset) -> String {
        switch dataset.sharingClass {
        case "open": say("Open data: everybody can read the public fields")
        case "sharedByDefault": say("Shared by default: every agency can read the public and internal fields")
        default: say("Shared on request")
        }
    }

    func standing(_ agreement: SeenAgreement) -> String { standing(agreement.standing) }

    func standing(_ standing: SeenAgreement.Standing) -> String {
        switch standing {
        case .waiting: say("waiting for an answer")
        case .notBegun: say("approved, not yet begun")
        case .inForce: say("in force")
        case .paused: say("paused")
        case .suspended: say("suspended")
        case .refused: say("refused")
        case .withdrawn: say("withdrawn")
        case .revoked: say("revoked")
        case .ended: say("ended")
        }
    }

    /// The agency that gets the data, and its system if only one does.
    func consumer(_ agreement: SeenAgreement) -> String {
        agreement.systemName.map { "\(agreement.consumerAgencyName) (\($0))" } ?? agreement.consumerAgencyName
    }

    /// What was done, by whom and when. The node names a person only to that person's agency.
    func stamp(_ stamp: SeenStamp) -> String { self.stamp(stamp, agency: say("the providing agency")) }

    func stamp(_ stamp: SeenStamp, agency: String) -> String {
        let post: String = stamp.isBySteward ? say("the steward of \(agency)") : say("the data centre")
        let (who, when): (String, String) = (stamp.person ?? post, time(stamp.time))
        return switch stamp.act {
        case "propose": say("Requested by \(who) on \(when)")
        case "withdraw": say("Withdrawn by \(who) on \(when)")
        case "approve": say("Approved by \(who) on \(when)")
        case "refuse": say("Refused by \(who) on \(when)")
        case "suspend": say("Suspended by \(who) on \(when)")
        case "revoke": say("Revoked by \(who) on \(when)")
        case "extend": say("Extended by \(who) on \(when)")
        case "pause": say("Announced by \(who) on \(when)")
        default: say("Confirmed by \(who) on \(when)")
        }
    }

    func period(of pause: SeenPause) -> String {
        let (first, last): (String, String) = (start(pause.from), end(pause.until))
        return say("Pause from \(first) until \(last)")
    }

    /// `31/12/2027` in both languages, as the forms take it.
    func day(_ day: LocalDay) -> String { Readable.date(CalendarDate(day: day.rawValue), in: .vietnamese) }

    /// The day and the time in Vietnam.
    func time(_ milliseconds: Int64) -> String { Readable.time(milliseconds, in: .vietnamese) }

    /// The first day of a period, with the time unless it begins at midnight.
    func start(_ from: Int64) -> String { LocalDay(at: from).start == from ? day(LocalDay(at: from)) : time(from) }

    /// The last day of a period, with the time unless it ends at midnight.
    func end(_ until: Int64) -> String {
        LocalDay(at: until).start == until ? day(LocalDay(at: until - 1)) : time(until)
    }
}
