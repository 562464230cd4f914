import Core
import HTTPGateway
import JSON
import NIOHTTP1
import Reports
import Wire

/// The pages that say why there is no other, and what to do.
struct ErrorPages {
    let frame: Frame

    private var words: Words { frame.words }

    var otherSite: WebResponse {
        page(
            .forbidden, words.say("This form came from another site"),
            words.say("Nothing was changed. To make a change, begin at the home page."))
    }

    var noSteward: WebResponse {
        page(
            .forbidden, words.say("These pages are for stewards"),
            words.say("Ask the data centre to register your account as a steward of your agency."))
    }

    var noName: WebResponse {
        page(
            .forbidden, words.say("The sign-in does not say who you are"),
            words.say("Every decision is recorded with a name. Ask the data centre to check endUser of the issuer."))
    }

    /// The page for a token that is also good where records are read and written.
    func sharedIssuer(with gateway: String) -> WebResponse {
        let text: String = words.say(
            """
            Your sign-in could also change records, through the gateway \(gateway). Ask the data centre to give \
            these pages an issuer and a gateway of their own.
            """)
        return page(.forbidden, words.say("These pages are not set up safely"), text)
    }

    /// - Parameter token: the one that came with the request.
    func page(_ problem: Problem, token: String? = nil) -> WebResponse {
        var response: WebResponse = explain(problem, token: token)
        for header in problem.headers { response.headers.add(name: header.name, value: header.value) }
        if let seconds = problem.retryAfter { response.headers.add(name: "Retry-After", value: "\(seconds)") }
        response.closes = problem.closes
        return response
    }

    /// The likely cause if a refused token claims to last longer than an issuer allows by default. A node gives none.
    private func lifetime(of token: String?) -> String {
        let digits = Array(token?.utf8.split(separator: UInt8(ascii: ".")).dropFirst().first ?? ""[...].utf8)
        guard let claims = Base64.decode(digits.span),
            let end = (try? JSONReader.document(claims, file: ""))?["exp"]?.int,
            end > WallClock.now() / 1_000 + 3_600 + Limits.tokenLeewaySeconds
        else { return "" }
        let seconds = end - WallClock.now() / 1_000
        return " "
            + words.say(
                """
                For the data centre: this token lasts another \(seconds) s, and is refused unless the issuer's \
                maxLifetime allows that.
                """)
    }

    private func explain(_ problem: Problem, token: String?) -> WebResponse {
        let status: HTTPResponseStatus = problem.status
        switch status {
        case .unauthorized where frame.settings.hasTokenInPath:
            return page(
                status, words.say("You are not signed in"),
                words.say("The link is incomplete or has expired. kho start --stewards prints a new one."))
        case .unauthorized:
            return page(
                status, words.say("You are not signed in"),
                words.say("Sign out and sign in again. If that fails, ask the data centre to register your account.")
                    + lifetime(of: token))
        case .forbidden where problem.number == WireError.paused.number:
            return page(status, words.say("Sharing is paused"), words.cause(problem))
        case .forbidden where problem.isLapse:
            return page(status, words.say("The agreement is not in force"), words.cause(problem))
        case .notFound, .forbidden:
            return page(
                .notFound, words.say("Page not found"),
                words.say("The address is wrong, or the page is not for your agency."))
        default:
            let advice: String =
                problem.retryAfter != nil
                ? words.say("Please try again in some minutes.")
                : words.say("Go back and try again. If that fails, give the data centre this message.")
            return page(
                status, words.say("This did not work"), "\(words.cause(problem)) \(advice)")
        }
    }

    func page(_ status: HTTPResponseStatus, _ title: String, _ text: String) -> WebResponse {
        let home: HTML = "<p><a href=\"\(frame.address.link("/"))\">\(words.say("Home"))</a></p>"
        let typed: HTML = frame.typed?.rescue(words) ?? ""
        return frame.page(title, status: status, "<h1>\(title)</h1>\n<p>\(text)</p>\n\(typed)\(home)")
    }
}

extension Words {
    /// The problem as a sentence, with its number for the data centre.
    func cause(_ problem: Problem) -> String {
        let text =
            language == .english ? problem.detail ?? problem.title : problem.detailVietnamese ?? problem.titleVietnamese
        return "\(text.capitalisedFirst) (KHO-\(problem.number))."
    }
}
