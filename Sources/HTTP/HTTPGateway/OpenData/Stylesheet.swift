import Reports

/// The one stylesheet. Text has a contrast of 4.5 : 1 at the least, light and dark (WCAG 2.2, 1.4.3).
package enum Stylesheet {
    package static let text = [frame, controls, lists, tables, cards, filters, paper, PaperStyle.tables]
        .joined(separator: "\n")

    private static let frame = """
        :root { color-scheme: light dark; --text: #1b1b1b; --soft: #565656; --back: #fff; --line: #c9c9c9;
          --link: #0b57a4; --mark: #f1f5f9; --on-link: #fff; --bar: #4a86c5; --notice: #fff4d6; --shade: #0005 }
        @media screen and (prefers-color-scheme: dark) { :root { --text: #ececec; --soft: #b5b5b5; --back: #161616;
          --line: #4b4b4b; --link: #8ec2ff; --mark: #232a31; --on-link: #10151a; --notice: #3a3010; --shade: #fff7 } }
        * { box-sizing: border-box }
        body { margin: 0; color: var(--text); background: var(--back);
          font: 1rem/1.55 system-ui, "Segoe UI", Roboto, "Noto Sans", "Liberation Sans", sans-serif }
        header, main, footer { max-width: 64rem; margin: 0 auto; padding: 0 1rem }
        .full header, .full main, .full footer { max-width: 100rem }
        header { display: flex; flex-wrap: wrap; justify-content: space-between; gap: .25rem 1rem;
          padding-block: .75rem; border-bottom: 1px solid var(--line) }
        header a { padding: .25rem 0 }
        footer { border-top: 1px solid var(--line); margin-top: 3rem; padding-block: 1rem; color: var(--soft) }
        .home { display: flex; align-items: center; gap: .6rem; font-weight: 600; text-decoration: none }
        .home img { height: 2.75rem; max-width: 8rem; object-fit: contain }
        a { color: var(--link) }
        :focus-visible { outline: 3px solid var(--link); outline-offset: 2px }
        .skip, .unseen { position: absolute; left: -100vw }
        .skip:focus { left: 1rem; background: var(--back); padding: .5rem }
        .trail ol { margin: .75rem 0 0; padding: 0; font-size: .9rem; overflow-wrap: anywhere }
        .trail li { display: inline } .trail li + li::before { content: " › "; color: var(--soft) }
        h1 { font-size: 1.7rem; line-height: 1.25; margin: 1.25rem 0 .5rem; overflow-wrap: anywhere }
        h1 small { font-size: 1.1rem; display: inline-block }
        h2 { font-size: 1.25rem; margin: 2rem 0 .5rem } h3 { font-size: 1.05rem; margin: 1.5rem 0 .25rem }
        p { margin: .5rem 0; max-width: 44rem; overflow-wrap: anywhere }
        small, .facts, .soft { color: var(--soft); font-weight: normal }
        .kind { display: block; color: var(--soft); font-size: .8rem; font-weight: 600; letter-spacing: .06em;
          text-transform: uppercase }
        p.kind { margin: 1.25rem 0 0 } p.kind + h1 { margin-top: .1rem }
        .notice { background: var(--notice); border-left: .25rem solid #b98500; padding: .5rem .75rem; max-width: none }
        """

    private static let controls = """
        form { background: var(--mark); padding: .75rem 1rem; border-radius: .4rem; margin: 1rem 0 }
        form div { display: flex; gap: .5rem; margin: .25rem 0 }
        #hint, #value-hint { margin: 0; font-size: .9rem; width: 100%; max-width: none }
        input, select { flex: 1; min-width: 0; height: 2.6rem; font: inherit; padding: .4rem .5rem; color: inherit;
          border: 1px solid var(--soft); border-radius: .3rem; background: var(--back) }
        .fields { display: flex; flex-wrap: wrap; align-items: end; gap: .5rem }
        .fields p { margin: 0; max-width: none }
        .fields p:first-child { flex: 0 1 14rem } .fields .text { flex: 1 1 9rem }
        .fields label { display: block; font-size: .9rem } .fields input, .fields select { width: 100% }
        button, .button { font: inherit; font-weight: 600; padding: .5rem 1rem; border: 1px solid transparent;
          border-radius: .3rem; color: var(--on-link); background: var(--link); text-decoration: none;
          display: inline-block; cursor: pointer }
        @media (max-width: 40rem) { .fields p:first-child { flex-basis: 100% } }
        """

    private static let lists = """
        ul { padding: 0; list-style: none }
        .agency h3 { margin-top: 2rem; font-size: 1.2rem } .agency h3 a { color: inherit }
        .agency h3 a:not(:hover) { text-decoration: none } .agency h3 small { font-size: .9rem; margin-left: .4rem }
        .datasets { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(24rem, 100%), 1fr));
          gap: .75rem; margin: .5rem 0 }
        .datasets li { padding: .75rem 1rem; border: 1px solid var(--line); border-left: .25rem solid var(--bar);
          border-radius: .3rem; overflow-wrap: anywhere }
        .datasets li > a { font-weight: 600 } .datasets p { margin: .15rem 0 }
        .renewed { margin: .5rem 0 } .renewed li { display: flex; flex-wrap: wrap; justify-content: space-between;
          align-items: baseline; gap: 0 1rem; padding: .35rem 0; border-top: 1px solid var(--line);
          overflow-wrap: anywhere }
        .facts { font-size: .9rem } .facts span { display: inline-block }
        .downloads { display: flex; flex-wrap: wrap; gap: .5rem 2rem; margin: .75rem 0 }
        .downloads li { display: flex; align-items: center; gap: .75rem }
        .downloads .button { flex: none; min-width: 5.5rem; text-align: center; color: var(--link); background: none;
          border-color: var(--link) }
        dl div { display: grid; grid-template-columns: 12rem 1fr; column-gap: 1rem; padding: .35rem 0;
          border-top: 1px solid var(--line) }
        dt { color: var(--soft) } dd { margin: 0 } dt, dd { overflow-wrap: anywhere }
        .record dd { white-space: pre-wrap } .record dd > small { display: inline-block }
        @media (max-width: 40rem) { dl div { grid-template-columns: 1fr } }
        """

    /// A table that is wider than the window has a shadow on each side where it goes on. At its ends a cover, which
    /// scrolls with the table, hides the shadow.
    private static let tables = """
        .wide, pre { overflow-x: auto; border: 1px solid var(--line); border-radius: .3rem }
        .wide { background: linear-gradient(to right, var(--back) 50%, transparent) left / 4rem 100% no-repeat local,
          linear-gradient(to left, var(--back) 50%, transparent) right / 4rem 100% no-repeat local,
          linear-gradient(to right, var(--shade), transparent) left / 1.25rem 100% no-repeat,
          linear-gradient(to left, var(--shade), transparent) right / 1.25rem 100% no-repeat }
        pre { padding: .75rem; background: var(--mark); white-space: pre-wrap; overflow-wrap: anywhere }
        table { border-collapse: collapse; width: 100%; font-size: .9rem }
        th, td { text-align: left; vertical-align: top; padding: .35rem .6rem; border-bottom: 1px solid var(--line);
          max-width: 24rem; overflow-wrap: break-word }
        .long { min-width: 9.5rem } .short { white-space: nowrap }
        thead th { background: #7f9fbf24 } tbody th { font-weight: 600 } tbody tr:hover { background: #7f9fbf14 }
        tbody tr:last-child > * { border-bottom: 0 }
        .number { text-align: right; font-variant-numeric: tabular-nums }
        @media screen { .report td:not([class], :empty) { min-width: 11rem } }
        .rows { font-weight: 600 }
        .pager { display: flex; flex-wrap: wrap; align-items: center; gap: .5rem 1rem; margin: .75rem 0 }
        .pager p { margin: 0 }
        """

    /// A `CardTable` on a phone. Headings that sort become buttons above the cards, and the others stay for screen
    /// readers. These skip a card's labels, whose alternative text is empty.
    private static let cards: String = """
        @media screen and (max-width: 30rem) { .cards { border: 0; background: none; overflow: visible }
          .cards :is(table, thead, tbody, tr) { display: block }
          .cards thead tr { display: flex; flex-wrap: wrap; align-items: center; gap: .4rem }
          .cards thead tr:has(a, button)::before { content: attr(data-label) ":" / ""; color: var(--soft) }
          .cards thead th { display: block; max-width: 100%; padding: 0; border: 0; background: none }
          .cards thead th:not(:has(a, button)) { position: absolute; left: -100vw; width: 1px; overflow: hidden }
          .cards thead :is(a, button) { display: block; padding: .25rem .7rem; border: 1px solid var(--link);
            border-radius: 1rem; font-weight: normal; text-align: left; text-decoration: none; overflow-wrap: anywhere }
          .cards thead [aria-sort] > :is(a, button) { color: var(--on-link); background: var(--link) }
          .cards tbody tr { margin: .6rem 0; padding: .4rem .75rem; border: 1px solid var(--line);
            border-radius: .3rem }
          .cards tbody :is(th, td) { display: flow-root; min-width: 0; max-width: none; padding: .15rem 0 .15rem 7rem;
            border: 0; text-align: left; white-space: normal; overflow-wrap: anywhere }
          .cards tbody :is(th, td)::before { content: attr(data-label); content: attr(data-label) / ""; float: left;
            width: 6.5rem; margin-left: -7rem; color: var(--soft); font-weight: normal } }
        """

    private static let filters = """
        .conditions { display: flex; flex-wrap: wrap; align-items: center; gap: .5rem; margin: .75rem 0 }
        .chip { display: block; padding: .2rem .75rem; border: 1px solid var(--link); border-radius: 1rem;
          text-decoration: none; overflow-wrap: anywhere }
        summary { color: var(--link); cursor: pointer; width: fit-content; padding: .25rem 0 }
        details .fields { margin-top: .25rem }
        .counted { margin: 0; font-size: .9rem; overflow-wrap: anywhere } .counted li { padding: .2rem 0 }
        .jump { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem } .jump [href^="#"]::after { content: " ↓" }
        .found { min-width: 0 } aside h3 { margin-top: 1rem; font-size: 1rem } aside p { font-size: .9rem }
        .bars { margin: 0; font-size: .9rem } .bars li { break-inside: avoid }
        .values .bars { columns: 17rem; gap: 2rem }
        .bars li > * { display: grid; grid-template-columns: 1fr auto; gap: .1rem .5rem; padding: .25rem .4rem .35rem;
          margin-inline: -.4rem; border-radius: .3rem; text-decoration: none; overflow-wrap: anywhere }
        .bars li > :hover, .bars [aria-current] { background: var(--mark) }
        .bars li > :hover span { text-decoration: underline }
        .bars [aria-current] { font-weight: 600 } .bars [aria-current] span::before { content: "✓ " }
        .bars b { color: var(--text); font-weight: inherit; font-variant-numeric: tabular-nums }
        .bars svg { grid-column: 1 / -1; fill: var(--bar) }
        @media screen and (min-width: 60rem) { .browse { display: flex; gap: 2rem }
          .jump [href="#filters"] { display: none }
          .found { flex: 1 } aside { flex: 0 0 15rem } aside h2 { margin: .5rem 0; font-size: 1rem } }
        """

    private static let paper = """
        @media print {
          .skip, .screen, .jump, .trail, .pager a, form, .fields, aside, header a + a, footer p + p { display: none }
          body { font-size: 10pt } header, main, footer { max-width: none; padding-inline: 0 }
          a { color: inherit; text-decoration: none } .wide { overflow: visible; border: 0; background: none }
          table { font-size: 8pt } th, td { padding: .2rem .3rem } .long { min-width: 0; overflow-wrap: anywhere }
          tr { break-inside: avoid } }
        """
}
