import Messages

/// `Wire` has a protocol of the same name, which commands do not use.
typealias Message = Messages.Message
