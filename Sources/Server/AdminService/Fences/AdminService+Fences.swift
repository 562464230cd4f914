import AdminWire
import Admission
import Core
import NodeFiles

extension AdminService {
    /// Takes a fence, or the statement that lifts one. Works without a quorum, which a fenced cluster does not have.
    func fence(_ request: FenceRequest, _ caller: AdminCaller) async throws(Failure) -> FenceAnswer {
        let stack = try stack()
        if !stack.fences.isFenced { await barrierIfPossible(stack) }
        try authorise(caller, stack)
        guard let statement = Fence(request) else { throw Failure(.invalidRequest, "the fence is malformed") }
        if let refusal = await stack.fences.take(statement) { throw Failure(.refused, refusal) }
        var answer = FenceAnswer()
        answer.name = runtime.identity.name
        answer.isFenced = stack.fences.isFenced
        return answer
    }

    /// A single voter has a quorum even while it is fenced, but what an administrator changes there would be lost.
    func expectUnfenced(_ stack: any AdministeredStack) throws(Failure) {
        guard let successor = stack.fences.successor else { return }
        throw Failure(.refused, "this node is fenced by cluster \(successor.description); use that cluster's addresses")
    }
}
