import Tabular

extension Reading {
    /// Whether the `Apostrophe` with which this text begins is no part of it.
    func dropsApostrophe(of text: UnsafeRawBufferPointer) -> Bool {
        dropsApostrophes || dropsEscapes && Apostrophe.couldRun(text)
    }

    /// The cell's text, without the apostrophe that keeps it from being a `WithheldWord`. Nil for a withheld value:
    /// taken for a text, it would replace what the file's writer was not shown.
    func unlessWithheld(_ kind: FileCell.Kind, _ text: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard WithheldWord.resembles(text) else { return Words.isWithheldObject(text) ? nil : text }
        // Exports for programs have a mark of their own, and write a true text unchanged.
        if isJSON || kind == .quoted && !hasIdleQuotes && !dropsApostrophes { return text }
        return text.first == Apostrophe.byte ? UnsafeRawBufferPointer(rebasing: text[1...]) : nil
    }
}
