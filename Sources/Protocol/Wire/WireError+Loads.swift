extension WireError {
    /// `ERASED`, 3012: an import has a row whose record was erased. Only the owner is told so. Its `code` is
    /// `invalidRequest`.
    package static let erased: WireError = .init(
        3012, .invalidRequest, "the record was erased, and an import does not bring it back",
        "bản ghi đã bị xóa hẳn, và việc nhập tệp không đưa nó trở lại")

    /// `LOAD_OUTDATED`, 3013: the load has changed nothing, and must begin again. Its `code` is `conflict`.
    package static let loadOutdated: WireError = .init(
        3013, .conflict, "the load is outdated, and has changed nothing",
        "lần nạp dữ liệu đã lỗi thời và chưa thay đổi gì")

    /// `MOMENT_LOST`, 3014: the node does not have the snapshot that a scan reads. Its `code` is `conflict`.
    package static let momentLost: WireError = .init(
        3014, .conflict, "the snapshot of the export is no longer available",
        "bản chụp dữ liệu của lần xuất không còn nữa")

    /// The refusal of a load that would remove codes from their list which these datasets still have.
    package static func codesInUse(_ uses: String) -> WireError {
        WireError(
            .refused, path: "successors",
            detail: "records still have codes that the file lacks (\(uses)); keep them in the file, or first give each "
                + "its successor in the code list's successors, by kho apply")
    }

    /// `LOADING`, 4003: nothing was done, since a load of the dataset is being applied. Its `code` is `throttled`.
    package static let loading: WireError = {
        var error = WireError(4003, .throttled, "the dataset is being loaded", "tập dữ liệu đang được nạp")
        error.retryAfterMilliseconds = 200
        return error
    }()

    init(_ number: UInt16, _ general: ErrorCode, _ english: String, _ vietnamese: String) {
        self.init(general)
        self.number = number
        self.english = english
        self.vietnamese = vietnamese
    }
}
