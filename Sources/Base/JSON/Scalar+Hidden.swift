extension Unicode.Scalar {
    /// Whether a terminal does something else with the character than show it.
    package var isHidden: Bool {
        if value < 0x7F { return value < 0x20 }
        // Latin letters, Vietnamese ones among them, and the marks that are set on them.
        if (0xC0...0x24F).contains(value) || (0x300...0x36F).contains(value) || (0x1E00...0x1EFF).contains(value) {
            return false
        }
        // The marks that join and separate in Indic and Arabic text and emoji are controls too: no name here depends on
        // them.
        return switch properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator, .surrogate, .privateUse, .unassigned: true
        default: false
        }
    }
}
