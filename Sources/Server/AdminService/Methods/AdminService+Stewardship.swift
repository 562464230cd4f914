import AdminWire
import Catalogue
import Core
import Stewardship
import Store
import Wire

extension AdminService {
    /// A steward method, for every agency.
    func steward(_ request: StewardshipRequest, _ caller: AdminCaller, terms: inout [Document]) async throws(Failure)
        -> Document
    {
        guard let method = StewardMethod(rawValue: request.method) else {
            throw Failure(.unsupported, "no such method: \(request.method)")
        }
        let stack = try stack()
        try await barrier(stack, for: caller)
        let catalogue = try view(stack) { view throws(StoreError) in view.catalogue }
        let actor = StewardCaller(administrator: try administrator(caller, catalogue).id)
        switch await stack.stewards.answer(method, request.body, from: actor, terms: &terms) {
        case .success(let answer): return answer
        case .failure(.refused(let error)): throw Failure(error)
        case .failure(.store(let error)):
            if error.isDamage { stack.replica.reportDamage("\(error)") }
            throw Failure(.internal, "\(error)")
        }
    }
}
