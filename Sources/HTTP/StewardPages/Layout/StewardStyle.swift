import HTTPGateway

/// The stylesheet of the open data pages, and what these pages add to it.
enum StewardStyle {
    static let css: String = [Stylesheet.text, frame, content, tables, FormStyle.css].joined(separator: "\n")

    private static let frame: String = """
        :root { --bad: #a3170f; --bad-back: #fde7e5; --good: #0d5c2a; --good-back: #ddf3e3 }
        @media screen and (prefers-color-scheme: dark) {
          :root { --bad: #ffb0a8; --bad-back: #45201d; --good: #9fe0b3; --good-back: #17361f } }
        body { position: relative; max-width: 64rem; margin: 0 auto }
        header { align-items: baseline } header:has(.menu) { padding-bottom: 0 } .home { margin-right: 6rem }
        .account { margin: 0 6rem 0 0; font-size: .9rem; color: var(--soft) } .account a { white-space: nowrap }
        .language { position: absolute; top: .75rem; right: 1rem; padding: .25rem 0; border: 0; background: none;
          color: var(--link); font-weight: normal; text-decoration: underline }
        .menu { flex-basis: 100%; display: flex; flex-wrap: wrap; gap: 0 1.5rem }
        .menu a { padding: .4rem 0; text-decoration: none; border-bottom: .2rem solid transparent }
        .menu a:hover { border-color: var(--line) }
        .menu a[aria-current] { color: inherit; font-weight: 600; border-color: var(--link) }
        @media (max-width: 40rem) { .account { margin: 0; flex-basis: 100% } .menu { column-gap: 1rem } }
        @media print { .menu, .language, .buttons, .verbs { display: none } #form { display: block } }
        """

    /// Buttons that stand for links, where a table has personal data.
    private static let tables: String = """
        body.full { max-width: 100rem } #main [hidden] { display: none } .sample td { white-space: nowrap }
        button:where([name=query]:not(.button)) { font-weight: inherit; padding: 0; border: 0; background: none;
          color: var(--link); text-align: inherit; text-decoration: underline; user-select: text }
        .bars button { width: calc(100% + .8rem) }
        .agreements :is(th, td) { min-width: 7rem } :is(.agreements, .members) small { display: block }
        :is(.sample, .changes) small, .cell { display: block } .changes td { overflow-wrap: anywhere }
        del { color: var(--bad) } ins { color: var(--good); font-weight: 600; text-decoration: none }
        @media screen and (min-width: 60rem) { .full h1 { margin: .25rem 0 } .full main > p { max-width: none }
          .full form { margin: .35rem 0; padding-block: .35rem } .full .pager { margin: .35rem 0 } }
        @media screen and (max-width: 30rem) { .cards .changes td { padding-left: 0 }
          .cards .changes td::before { display: block; float: none; width: auto; margin: 0 } }
        input[type=file] { width: 100%; height: auto }
        """

    private static let content: String = """
        .tag { display: inline-block; padding: 0 .45rem; border-radius: .25rem; font-size: .85rem; font-weight: 600;
          color: var(--text); background: #7f9fbf33 }
        .tag.good { color: var(--good); background: var(--good-back) } .tag.warn { background: var(--notice) }
        .tag.bad { color: var(--bad); background: var(--bad-back) }
        .buttons { display: flex; flex-wrap: wrap; align-items: center; gap: .5rem .75rem; margin: 1rem 0 }
        .days { margin: 1rem 0 } .days svg { display: block; width: 100%; height: 8rem; margin-top: .5rem;
          fill: var(--link); border-bottom: 1px solid var(--line) }
        .days p { display: flex; justify-content: space-between; max-width: none; margin: 0; font-size: .85rem }
        .secondary { color: var(--link); background: none; border-color: currentColor }
        .danger { background: var(--bad) } .secondary.danger { color: var(--bad); background: none }
        blockquote { margin: .5rem 0; padding: .25rem .75rem; border-left: .25rem solid var(--line); max-width: 44rem;
          font-style: italic; overflow: hidden; overflow-wrap: anywhere }
        .verbs li { display: grid; grid-template-columns: 17rem 1fr; align-items: center; gap: .25rem 1rem;
          margin: .75rem 0 }
        .verbs .button { text-align: center } .verbs p { margin: 0 }
        .field-list { max-width: 44rem; font-size: 1rem } .field-list tbody th { overflow-wrap: anywhere }
        .field-list small, .choice small { display: block } .field-list :is(.tag, thead th) { white-space: nowrap }
        #main #form dl div { display: grid; row-gap: 0; margin: 0 } .notice + button { margin-top: .5rem }
        @media (max-width: 40rem) { .verbs li { grid-template-columns: 1fr; justify-items: start } }
        """
}
