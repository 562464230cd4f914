import Localization
import Reports
import Wire

/// What an error means and what to do about it, for people who follow the `type` of an answer.
enum ErrorPage {
    /// The page of this number; nil if there is no such error.
    static func page(_ number: String) -> WebResponse? {
        let later: [WireError] = [
            .paused, .limitReached, .noChanges, .noIndex, .duplicate, .catalogueChanged, .closed, .caseRequired,
            .keyStopped,
        ]
        let errors = ErrorCode.allCases.map { WireError($0) } + later
        guard let error = errors.first(where: { "\($0.number)" == number }),
            let advice = ErrorGuide.entry(error.number)?.overHTTP
        else { return nil }
        let html: HTML = """
            <!doctype html>
            <html lang="vi"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <title>KHO-\(number)</title>
            <style>body{font:1rem/1.5 sans-serif;max-width:40rem;margin:2rem auto;padding:0 1rem}</style></head>
            <body><main><h1>KHO-\(number)</h1>
            <h2>\(error.vietnamese.capitalisedFirst)</h2><p>\(Localization(.vietnamese).sentence(advice))</p>
            <section lang="en"><h2>\(error.english.capitalisedFirst)</h2><p>\(advice)</p></section>
            <p>HTTP \("\(error.webStatus.code)")</p></main></body></html>

            """
        var response = WebResponse(type: "text/html; charset=utf-8", bytes: Array(html.text.utf8))
        response.headers.add(name: "Cache-Control", value: "public, max-age=86400")
        response.headers.add(
            name: "Content-Security-Policy",
            value: "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'")
        response.headers.add(name: "X-Content-Type-Options", value: "nosniff")
        return response
    }
}
