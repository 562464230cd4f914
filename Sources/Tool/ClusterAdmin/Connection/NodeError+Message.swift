import Localization
import NodeFiles

extension NodeError: MessageError {
    package var sentence: Message {
        switch self {
        case .file(let error): error.sentence
        case .damaged(let path, _), .foreignDirectory(let path, _, _), .inUse(let path), .noDirectory(let path),
            .networkFileSystem(let path, _), .wrongCertificate(let path, _, _):
            .relayed(description, beginningWith: path)
        default: .relayed(description)
        }
    }
}
