import HTTPGateway

extension Problem {
    static let unreadableForm: Problem = Problem(.invalidRequest).saying("The form cannot be read. Open it again.")
}
