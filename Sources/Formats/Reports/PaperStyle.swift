/// The CSS of reports.
package enum PaperStyle {
    /// What `ReportDocument.content` needs in any frame. It touches only the classes `report` and `totals`.
    package static let tables = """
        .totals { display: flex; flex-wrap: wrap; gap: .5em; margin: 1em 0; padding: 0; list-style: none }
        .totals li { flex: 1 1 9em; display: flex; flex-direction: column; justify-content: space-between;
          padding: .5em .75em; border-radius: .3em; font-size: .9em; background: #7f9fbf24 }
        .totals b { font-size: 1.6em; line-height: 1.25 }
        .report td { white-space: pre-line } .report td.number, .report td.short { white-space: nowrap }
        .report .unbroken, .report .crowded td, .report .crowded th { overflow-wrap: anywhere }
        .report .unbroken { min-width: 9em }
        .report .group th { background: #7f9fbf1f; text-align: left }
        .report .group th, .report .remark td { max-width: none; overflow-wrap: anywhere }
        .report .total td { font-weight: bold }
        .report .total td::first-letter { text-transform: uppercase } .report td:has(+ .bar) { width: 1% }
        .report td.bar { width: 18%; min-width: 4em; vertical-align: middle }
        .report .bar svg { display: block; width: 100%; height: .75em; fill: #4a86c5 }
        @media print { .report thead { display: table-header-group } .report tr { break-inside: avoid }
          .report h2, .report h2 ~ p, .report .group, .report .remark { break-after: avoid }
          .report .total { break-before: avoid } .report .crowded { font-size: 7pt } }

        """

    /// The frame of a report that is a file.
    static func page(isLandscape: Bool) -> String {
        """
        @page { size: A4 \(isLandscape ? "landscape" : "portrait"); margin: 15mm 15mm 18mm;
          @bottom-center { content: counter(page) " / " counter(pages); font: 9pt "Times New Roman", serif } }
        body { margin: 1.5rem auto; padding: 0 1rem; max-width: \(isLandscape ? "267mm" : "180mm"); color: #000;
          background: #fff; font: 11pt/1.35 "Times New Roman", "Liberation Serif", "Noto Serif", serif }
        h1 { font-size: 16pt; margin: 0; text-align: center } h2 { font-size: 12.5pt; margin: 1.4em 0 .4em }
        h1, h2, p { overflow-wrap: anywhere } p { margin: .35em 0 } a { color: inherit }
        .facts { text-align: center; font-style: italic; margin-bottom: 1.2em }
        .wide { overflow-x: auto; margin-top: .5em; padding-right: 1px }
        table { border-collapse: collapse; width: 100%; font-size: 10pt }
        th, td { border: 1px solid #999; padding: .2em .4em; text-align: left; vertical-align: top }
        thead th { background: #d9e2ec } th { print-color-adjust: exact }
        .number { text-align: right } td.bar { border-left-style: hidden } strong { color: #a61b1b }
        @media print { body { margin: 0; padding: 0; max-width: none } .wide { overflow: visible } }

        """
    }
}
